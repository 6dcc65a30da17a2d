package io.matriarch.cli;

import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import java.nio.file.Path;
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
            "JSON output is {journal, rows, clusters}; clusters is the number of events by cluster."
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

    JournalMigrateCommand(Shell shell) {
        super(shell);
    }

    @Override
    Result run(Progress progress) {
        var source = journalOf(from);
        var target = journalOf(to);
        return copied(
                "migrated " + source.url(),
                target,
                JournalCopy.migrate(source, target, progress),
                "next: start the orchestrator with " + to);
    }
}
