package io.matriarch.app.cli.access;

import io.matriarch.app.cli.shell.CommandGroup;
import io.matriarch.app.cli.shell.Shell;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "ca",
        description = "Export the root certificate for clients.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Examples:", "  matriarch ca export > root.crt"})
public final class CaCommand extends CommandGroup {

    private CaCommand() {}

    public static CommandLine withSubcommands(Shell shell) {
        return new CommandLine(new CaCommand()).addSubcommand(new CaExportCommand(shell));
    }
}
