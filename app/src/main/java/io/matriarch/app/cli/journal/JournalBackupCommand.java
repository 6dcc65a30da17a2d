package io.matriarch.app.cli.journal;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.persistence.backup.BackupFile;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = "Write a consistent backup of the journal to one file, while the orchestrator runs.",
        footer = {
            "",
            "Examples:",
            "  matriarch journal backup journal.bak",
            "  matriarch journal backup journal.bak --overwrite --output json",
            "  matriarch journal backup journal.bak --config /etc/matriarch/matriarch.conf",
            "",
            "The file gets mode 0600. It does not hold the key of its secrets (matriarch.journal.key-file): keep that too.",
            "JSON output is {file, bytes, rows, keyId}; rows is the number of rows by table."
        })
final class JournalBackupCommand extends JournalSubcommand {

    private static final int BUFFER_BYTES = 64 << 10;

    @Parameters(index = "0", paramLabel = "FILE", description = "File to write.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private Path file;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Read the database that this server configuration names, instead of asking the server at MATRIARCH_URL. An H2 journal must not be in use.")
    private @Nullable Path config;

    @Option(names = "--overwrite", description = "Replace FILE once the new backup is complete.")
    private boolean overwrite;

    JournalBackupCommand(Shell shell) {
        super(shell);
    }

    @Override
    Result run(Progress progress) {
        var contents = new BackupFile(file).create(source(progress), overwrite, progress);
        var rows = contents.rows();
        var bytes = file.toFile().length();
        var json = json(rows).put("file", file.toString()).put("bytes", bytes);
        contents.keyId().ifPresent(id -> json.put("keyId", id));
        var key = contents.keyId()
                .map(this::keepKey)
                .orElse("warning: the secrets in this file are not encrypted; set matriarch.journal.key-file");
        return new Result(
                List.of(
                        "wrote %s, %d bytes".formatted(file, bytes),
                        sentence(rows),
                        key,
                        "also keep: the server's configuration file, the SSH key and certificates that it names, and the inventory"),
                json);
    }

    private String keepKey(String id) {
        var where = config == null
                ? "matriarch.journal.key-file on the orchestrator, by default journal.key beside the journal"
                : journalOf(config).keyFile().path().toString();
        return "keep the key file apart from this backup: its secrets cannot be read without key %s (%s)"
                .formatted(id, where);
    }

    private BackupFile.Source source(Progress progress) {
        if (config != null) {
            var journal = journalOf(config);
            return out -> JournalCopy.backup(journal, out, progress);
        }
        var server = ServerClient.of(shell());
        return out -> {
            try (var in = server.stream(Paths.JOURNAL_BACKUP)) {
                var buffer = new byte[BUFFER_BYTES];
                var received = 0L;
                for (var read = receive(in, buffer); read >= 0; read = receive(in, buffer)) {
                    out.write(buffer, 0, read);
                    received += read;
                    progress.at("KiB received", received >> 10, 0);
                }
            }
        };
    }

    private int receive(InputStream in, byte[] buffer) {
        try {
            return in.read(buffer);
        } catch (IOException broken) {
            throw CliFailure.unreachable(
                    "%s: no backup was written: the server ended the transfer; see its log".formatted(file));
        }
    }
}
