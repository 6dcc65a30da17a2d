package io.matriarch.cli.internal.access;

import io.matriarch.cli.internal.shell.CommandGroup;
import io.matriarch.cli.internal.shell.Shell;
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
