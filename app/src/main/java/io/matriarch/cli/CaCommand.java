package io.matriarch.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "ca",
        description = "Export the root certificate for clients.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Examples:", "  matriarch ca export > root.crt"})
final class CaCommand extends CommandGroup {

    private CaCommand() {}

    static CommandLine withSubcommands(Shell shell) {
        return new CommandLine(new CaCommand()).addSubcommand(new CaExportCommand(shell));
    }
}
