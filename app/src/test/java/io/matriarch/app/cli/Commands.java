package io.matriarch.app.cli;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The commands that {@link Main} offers, including those that it finds as services. */
final class Commands {

    private Commands() {}

    /** {@code matriarch} itself, then its subcommands in the order of its help. */
    static List<CommandLine> all() {
        var nowhere = new PrintWriter(Writer.nullWriter());
        var shell = new Shell(nowhere, nowhere, Map.of(), Ticker.system(), Pause.real());
        return withSubcommands(Main.allCommands(shell)).toList();
    }

    /** What {@code --help} prints, without colours. */
    static String help(CommandLine command) {
        return command.getUsageMessage(CommandLine.Help.Ansi.OFF);
    }

    private static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream().distinct().flatMap(Commands::withSubcommands));
    }
}
