package io.matriarch.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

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
final class JournalCommand implements Runnable {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli looks at it
    private boolean help;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private CommandSpec spec;

    private JournalCommand() {}

    static CommandLine withSubcommands(Shell shell) {
        return new CommandLine(new JournalCommand())
                .addSubcommand(new JournalBackupCommand(shell))
                .addSubcommand(new JournalRestoreCommand(shell))
                .addSubcommand(new JournalMigrateCommand(shell));
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "Missing required subcommand: backup, restore or migrate");
    }
}
