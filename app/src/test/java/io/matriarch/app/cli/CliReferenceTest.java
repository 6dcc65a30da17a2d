package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.testing.GeneratedPage;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class CliReferenceTest {

    private static final int WIDTH = 140;

    private final List<CommandLine> commands = Commands.all().stream()
            .filter(command -> !command.getCommandSpec().usageMessage().hidden())
            .toList();

    @Test
    void theReferenceIsCurrent() throws IOException {
        var links = commands.stream()
                .skip(1)
                .map(command -> "[%s](#%s)"
                        .formatted(command.getCommandName(), name(command).replace(' ', '-')))
                .collect(Collectors.joining(", "));
        var sections = commands.stream().map(CliReferenceTest::section).collect(Collectors.joining());

        GeneratedPage.assertCurrent(
                "cli.md",
                "the picocli annotations of the commands",
                "# Command line\n\nThe `--help` of every command: %s.\n%s".formatted(links, sections));
    }

    @Test
    void everyCommandHasAnExampleAndDescribesItsArguments() {
        assertThat(commands).allSatisfy(command -> {
            var spec = command.getCommandSpec();
            assertThat(spec.usageMessage().footer())
                    .as("the examples of %s", name(command))
                    .anyMatch(line -> line.startsWith("  ") && line.contains(name(command)));
            assertThat(spec.args())
                    .as("the arguments of %s", name(command))
                    .allMatch(argument -> argument.hidden() || argument.description().length > 0, "has a description");
        });
    }

    private static String section(CommandLine command) {
        command.getCommandSpec().usageMessage().autoWidth(false).width(WIDTH);
        var help = Commands.help(command).lines().map(String::stripTrailing).collect(Collectors.joining("\n"));
        return "\n## %s\n\n```text\n%s\n```\n".formatted(name(command), help);
    }

    private static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName();
    }
}
