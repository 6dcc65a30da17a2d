package io.matriarch.app.cli.journal;

import io.matriarch.app.cli.shell.CommandGroup;
import io.matriarch.app.cli.shell.Shell;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "journal",
        description = "Back up, restore or migrate the orchestrator's journal database.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  matriarch journal backup journal.bak",
            "  matriarch journal restore journal.bak --config matriarch.conf",
            "  matriarch journal migrate --from h2.conf --to postgresql.conf"
        })
public final class JournalCommand extends CommandGroup {

    private JournalCommand() {}

    public static CommandLine withSubcommands(Shell shell) {
        return new CommandLine(new JournalCommand())
                .addSubcommand(new JournalBackupCommand(shell))
                .addSubcommand(new JournalRestoreCommand(shell))
                .addSubcommand(new JournalMigrateCommand(shell));
    }
}
