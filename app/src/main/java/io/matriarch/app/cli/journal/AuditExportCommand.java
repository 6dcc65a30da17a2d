package io.matriarch.app.cli.journal;

import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.persistence.audit.AuditChain;
import io.matriarch.persistence.audit.AuditCheck;
import io.matriarch.persistence.backup.PrivateFile;
import io.matriarch.persistence.backup.Progress;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "export",
        description =
                "Write the events of all clusters and tokens as hash-chained JSON Lines, and print the head hash.",
        footer = {
            "",
            "Examples:",
            "  matriarch audit export audit.jsonl",
            "  matriarch audit export audit.jsonl --overwrite --output json",
            "  matriarch audit export | jq 'select(.event.caller == \"alice\")'",
            "",
            "Keep the head where those who can write to the journal cannot change it.",
            "JSON output is {file, records, head}."
        })
final class AuditExportCommand extends JournalSubcommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "File to write (default: stdout, with the head on stderr).")
    private @Nullable Path file;

    @Option(names = "--overwrite", description = "Replace FILE once the new export is complete.")
    private boolean overwrite;

    @Mixin
    private final AuditSource source = new AuditSource();

    private AuditChain chain = new AuditChain();

    AuditExportCommand(Shell shell) {
        super(shell);
    }

    @Override
    boolean usesStdout() {
        return file == null || file.toString().equals("-");
    }

    @Override
    Result run(Progress progress) {
        var json = WireJson.lenient().createObjectNode();
        if (file == null || usesStdout()) {
            toStdout(progress);
        } else {
            new PrivateFile(file, "export").write(out -> copy(out, progress), overwrite, part -> part);
            json.put("file", file.toString());
        }
        return new Result(
                List.of(
                        "exported %d records%s".formatted(chain.records(), usesStdout() ? "" : " to " + file),
                        "head " + chain.head()),
                json.put("records", chain.records()).put("head", chain.head()));
    }

    private void toStdout(Progress progress) {
        try {
            copy(OutputStream.nullOutputStream(), progress);
        } catch (IOException failed) {
            throw CliFailure.failed("the export is incomplete: " + failed.getMessage());
        }
        if (shell().out().checkError()) {
            throw CliFailure.failed("the export is incomplete: cannot write to stdout");
        }
    }

    /** The head is computed here, from what is written. */
    private void copy(OutputStream out, Progress progress) throws IOException {
        var buffered = new BufferedOutputStream(out);
        var check = new AuditCheck((soFar, line) -> {
            if (usesStdout()) {
                shell().out().print(new String(line, StandardCharsets.UTF_8) + "\n");
            }
            buffered.write(line);
            buffered.write('\n');
            progress.at("records exported", soFar.records(), 0);
        });
        source.writeTo(check, true, this);
        chain = check.finish();
        buffered.flush();
    }
}
