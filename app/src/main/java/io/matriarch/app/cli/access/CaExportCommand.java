package io.matriarch.app.cli.access;

import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.wire.CaBody;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "export",
        description = "Print the root certificates that clients need for sslmode=verify-full and for HTTPS, in PEM.",
        footer = {
            "",
            "Examples:",
            "  matriarch ca export > ~/.postgresql/root.crt",
            "  matriarch ca export --out ca.crt",
            "  psql 'host=10.10.10.11 port=5433 sslmode=verify-full sslrootcert=ca.crt'",
            "",
            "The server also keeps them in ca.crt in its data directory. No private key is exported."
        })
final class CaExportCommand extends ClientCommand {

    @Option(names = "--out", paramLabel = "FILE", description = "Write them to this file.")
    private @Nullable Path out;

    CaExportCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var ca = server.get(Paths.CA, CaBody.class);
        if (out == null) {
            shell().say(ca.pem().strip());
            return ExitCode.DONE;
        }
        try {
            Files.writeString(out, ca.pem());
        } catch (IOException unwritable) {
            throw CliFailure.failed("cannot write %s: %s".formatted(out, unwritable));
        }
        shell().say("wrote %s; the CA is valid until %s".formatted(out, ca.notAfter()));
        return ExitCode.DONE;
    }
}
