package io.matriarch.packaging;

import static java.util.Objects.requireNonNull;

import io.matriarch.cli.Subcommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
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
        Files.writeString(
                directory.resolve("completion.bash"), AutoComplete.bash(product.name(), product.commandLine()));
        return ManPageGenerator.generateManPage(directory.toFile(), null, new boolean[0], true, product);
    }
}
