package io.matriarch.packaging.manuals;

import static java.util.Objects.requireNonNull;

import io.matriarch.app.cli.shell.BashCompletion;
import io.matriarch.app.cli.shell.Subcommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/**
 * Writes an AsciiDoc man page for each command, and the bash completion. As a subcommand it sees the same commands as a
 * user, including those found by the service loader. The generators skip it because it is hidden.
 */
@Command(name = "write-manuals", hidden = true)
public final class WriteManuals implements Subcommand, Callable<Integer> {

    @Parameters(paramLabel = "DIRECTORY")
    private Path directory = Path.of(".");

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        var product = requireNonNull(spec).root();
        Files.createDirectories(directory);
        var exitCode = ManPageGenerator.generateManPage(directory.toFile(), null, new boolean[0], true, product);
        appendFooters(product);
        // Last, because it reorders the arguments.
        Files.writeString(directory.resolve("completion.bash"), BashCompletion.of(product.commandLine()));
        return exitCode;
    }

    /** The generator leaves out a footer that has no heading, and with it the examples and exit codes. */
    private void appendFooters(CommandSpec command) throws IOException {
        var footer = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF))
                .footer()
                .strip();
        var notes = footer.isEmpty() ? "" : "\n== Notes\n\n....\n" + footer + "\n....\n";
        var related = command.parent() == null ? "_/usr/share/doc/matriarch/README.md_" : "*matriarch*(1)";
        Files.writeString(
                directory.resolve(command.qualifiedName("-") + ".adoc"),
                notes + "\n== See also\n\n" + related + "\n",
                StandardOpenOption.APPEND);
        // An alias maps to the same subcommand.
        for (var subcommand : Set.copyOf(command.subcommands().values())) {
            if (!subcommand.getCommandSpec().usageMessage().hidden()) {
                appendFooters(subcommand.getCommandSpec());
            }
        }
    }
}
