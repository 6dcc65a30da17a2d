package io.matriarch.app.cli.journal;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.etcd.runtime.SecureRandoms;
import io.matriarch.persistence.backup.BackupFile;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import io.matriarch.persistence.secret.KeyTransfer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = "Load a journal backup into an empty H2 or PostgreSQL journal. Stop all orchestrators first.",
        footer = {
            "",
            "Examples:",
            "  matriarch journal restore journal.bak --config /etc/matriarch/matriarch.conf",
            "  matriarch journal restore journal.bak --config matriarch.conf --key-file journal.key",
            "",
            "A damaged file or a journal that has data is refused, and nothing is changed.",
            "Secrets are re-encrypted with the target's key; a target without a key file gets the source's key.",
            "JSON output is {journal, rows, clusters, keyId, keyFile, keyMissing}; clusters is the number of events by cluster."
        })
final class JournalRestoreCommand extends JournalSubcommand {

    @Parameters(index = "0", paramLabel = "FILE", description = "File written by matriarch journal backup.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private Path file;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            required = true,
            description = "Server configuration whose matriarch.journal is the target.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private Path config;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "Key file of the backed-up journal, if the target does not have that key.")
    private @Nullable Path keyFile;

    JournalRestoreCommand(Shell shell) {
        super(shell);
    }

    @Override
    Result run(Progress progress) {
        var target = journalOf(config);
        var key = new KeyTransfer(existingKeyFile(keyFile), target.keyFile().path(), SecureRandoms.system());
        return copied(
                "restored " + file,
                target,
                JournalCopy.restore(new BackupFile(file), target, key, progress),
                "next: start the orchestrator, then apply the current inventory");
    }
}
