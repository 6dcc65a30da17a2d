package io.matriarch.app.cli.logical;

import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.MaintenanceOutput;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.ImportRequests;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.logical.LinkSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code matriarch import start}. */
@Command(
        name = "start",
        description = "Copy a database into the empty one of the same name in this cluster, and follow it.",
        footer = {
            "",
            "The role has to own the database and its tables, and to have the right to replicate. Its password comes from PGPASSWORD or --password-file.",
            "With --dry-run it lists every obstacle with its SQL. That is recorded, and changes nothing in either database.",
            "",
            "Examples:",
            "  PGPASSWORD=... matriarch import start pg-test --from postgresql://app@db.example.com/shop --dry-run",
            "  matriarch import start pg-test --from 'postgresql://app@db.example.com/shop?sslmode=require' --password-file shop.password",
            "",
            MaintenanceOutput.JSON_HELP
        })
final class ImportStartCommand extends ImportCommand.Step {

    private static final int LONGEST_FILE_BYTES = 4_096;

    @Option(
            names = "--from",
            required = true,
            paramLabel = "URL",
            description =
                    "postgresql://USER@HOST[:PORT]/DATABASE, with the optional parameters sslmode and sslrootcert. The primary connects to it.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private String from;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "File whose first line is the password (default: PGPASSWORD).")
    private @Nullable Path passwordFile;

    @Option(
            names = {"-j", "--jobs"},
            paramLabel = "N",
            description = "How many tables are copied at once, from 1 to 32 (default: 4).")
    private @Nullable Integer jobs;

    @Option(
            names = "--trust",
            paramLabel = "ROLE",
            description = "Let this owner's code run as the superuser, where the schema needs one. Can be repeated.")
    private List<String> trusted = new ArrayList<>();

    @Option(
            names = "--skip-table",
            paramLabel = "SCHEMA.TABLE",
            description = "Let this table arrive empty. Can be repeated.")
    private List<String> skippedTables = new ArrayList<>();

    @Option(names = "--skip-schema", paramLabel = "SCHEMA", description = "Leave this schema out. Can be repeated.")
    private List<String> skippedSchemas = new ArrayList<>();

    @Option(names = "--accept-locale", description = "Accept that the two databases have different locales.")
    private boolean acceptsLocale;

    ImportStartCommand(Shell shell) {
        super(shell);
    }

    @Override
    public boolean previews(ServerClient server) {
        return false;
    }

    @Override
    public AnswerBody begin(ServerClient server) {
        try {
            var _ = LinkSource.parse(from);
        } catch (IllegalArgumentException invalid) {
            throw CliFailure.usage("--from: " + invalid.getMessage());
        }
        var request = new ImportRequests.Start(
                from,
                password(),
                Optional.ofNullable(jobs),
                Optional.of(trusted),
                Optional.of(skippedTables),
                Optional.of(skippedSchemas),
                Optional.of(acceptsLocale),
                Optional.of(isDryRun()));
        var path = ImportCommand.path(cluster());
        return isDryRun()
                ? server.post(path, request, AnswerBody.class)
                : post(server, path, request, AnswerBody.class);
    }

    private Optional<String> password() {
        if (passwordFile == null) {
            return shell().variable("PGPASSWORD");
        }
        try (var in = Files.newInputStream(passwordFile)) {
            var text =
                    new String(in.readNBytes(LONGEST_FILE_BYTES), StandardCharsets.UTF_8).replaceFirst("^\uFEFF", "");
            var line = text.lines().findFirst().orElse("");
            if (line.isEmpty() || line.matches("(?s).*[\\x00\uFFFD].*")) {
                throw CliFailure.failed(
                        "password file %s: expected the password on the first line, in UTF-8".formatted(passwordFile));
            }
            return Optional.of(line);
        } catch (IOException unreadable) {
            throw CliFailure.failed("password file %s: not found, or not a readable file".formatted(passwordFile));
        }
    }
}
