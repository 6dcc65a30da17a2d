package io.matriarch.app.cli.journal;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.etcd.runtime.SecureRandoms;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import io.matriarch.persistence.secret.KeyTransfer;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "migrate",
        description =
                "Copy the journal into an empty one, such as from H2 to PostgreSQL, and verify it by replay. Stop all orchestrators first.",
        footer = {
            "",
            "Examples:",
            "  matriarch journal migrate --from matriarch.conf --to postgresql.conf",
            "",
            "The source is kept. A target that has data is refused, and nothing is changed.",
            "Secrets are re-encrypted with the target's key; a target without a key file gets the source's key.",
            "JSON output is {journal, rows, clusters, keyId, keyFile, keyMissing}; clusters is the number of events by cluster."
        })
final class JournalMigrateCommand extends JournalSubcommand {

    @Option(
            names = "--from",
            paramLabel = "FILE",
            required = true,
            description = "Server configuration whose matriarch.journal is the source.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private Path from;

    @Option(
            names = "--to",
            paramLabel = "FILE",
            required = true,
            description = "Server configuration whose matriarch.journal is the target.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private Path to;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "Key file of the source (default: the one that --from names).")
    private @Nullable Path keyFile;

    JournalMigrateCommand(Shell shell) {
        super(shell);
    }

    @Override
    Result run(Progress progress) {
        var source = journalOf(from);
        var target = journalOf(to);
        var sourceKey = existingKeyFile(keyFile).orElse(source.keyFile().path());
        var key = new KeyTransfer(Optional.of(sourceKey), target.keyFile().path(), SecureRandoms.system());
        return copied(
                "migrated " + source.url(),
                target,
                JournalCopy.migrate(source, target, key, progress),
                "next: start the orchestrator with " + to);
    }
}
