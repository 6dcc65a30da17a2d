package io.matriarch.app.cli.journal;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.runtime.WallClock;
import io.matriarch.etcd.runtime.SecureRandoms;
import io.matriarch.persistence.backup.BackupFile;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import io.matriarch.persistence.secret.KeyTransfer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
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
            "Named API tokens are revoked, because the backup cannot know which of them were revoked after it.",
            "JSON output is {journal, rows, clusters, keyId, keyFile, keyMissing, revokedTokens}; clusters is the number of events by cluster."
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

    @Option(
            names = "--keep-tokens",
            description = "Keep the named API tokens valid, also those that were revoked after the backup.")
    private boolean keepTokens;

    JournalRestoreCommand(Shell shell) {
        super(shell);
    }

    @Override
    Result run(Progress progress) {
        var target = journalOf(config);
        var key = new KeyTransfer(existingKeyFile(keyFile), target.keyFile().path(), SecureRandoms.system());
        var revokeTokensAt = keepTokens
                ? Optional.<Instant>empty()
                : Optional.of(WallClock.system().instant());
        return copied(
                "restored " + file,
                target,
                JournalCopy.restore(new BackupFile(file), target, key, revokeTokensAt, progress),
                "next: start the orchestrator, then apply the current inventory");
    }
}
