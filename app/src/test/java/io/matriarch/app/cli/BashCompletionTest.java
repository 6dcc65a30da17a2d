package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.cli.shell.BashCompletion;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script in a real bash, with a stand-in for {@code matriarch list}. */
@Timeout(60)
final class BashCompletionTest {

    private static final String SCRIPT = BashCompletion.of(Commands.all().getFirst());

    private static final String LIST = """
        echo '[ { "cluster" : "pg-a", "instance" : "pg-a-1" }, { "cluster" : "pg-a" }, {"cluster":"shop"} ]'""";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit fills it in
    private Path directory;

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "switchover '', pg-a shop",
                "restart --timeout 5s sh, shop",
                "site status p, pg-a",
                "host maintain --cluster '', pg-a shop",
                "restart pg-a '', \"\"",
                "apply --dr, --dry-run",
                "list --output j, json"
            })
    void completesClustersWhereOneIsExpected(String words, String expected) throws Exception {
        assertThat(completions(words, LIST)).isEqualToIgnoringCase(expected);
    }

    @Test
    void offersAndPrintsNothingWithoutAServer() throws Exception {
        assertThat(completions("switchover ''", "echo unreachable >&2; exit 3")).isEmpty();
    }

    private String completions(String words, String list) throws Exception {
        var program = Files.writeString(directory.resolve("matriarch"), "#!/bin/sh\n" + list + "\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        Files.writeString(directory.resolve("completion"), SCRIPT);
        var bash = new ProcessBuilder("bash", "-c", """
                        . ./completion
                        PATH=$PWD:$PATH
                        COMP_WORDS=(matriarch %s)
                        COMP_CWORD=$((${#COMP_WORDS[@]} - 1)) COMP_LINE=${COMP_WORDS[*]}
                        compopt() { :; } # the builtin works only in an interactive completion
                        _complete_matriarch
                        echo ${COMPREPLY[@]}
                        """.formatted(words))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        return new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }
}
