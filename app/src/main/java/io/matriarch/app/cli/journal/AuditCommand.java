package io.matriarch.app.cli.journal;

import io.matriarch.app.cli.shell.CommandGroup;
import io.matriarch.app.cli.shell.Shell;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "audit",
        description = "Export the hash-chained log of all events, and verify a file or the journal against it.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  matriarch audit export audit.jsonl",
            "  matriarch audit verify audit.jsonl",
            "  matriarch audit verify --head \"$HEAD\""
        })
public final class AuditCommand extends CommandGroup {

    private AuditCommand() {}

    public static CommandLine withSubcommands(Shell shell) {
        return new CommandLine(new AuditCommand())
                .addSubcommand(new AuditExportCommand(shell))
                .addSubcommand(new AuditVerifyCommand(shell));
    }
}
