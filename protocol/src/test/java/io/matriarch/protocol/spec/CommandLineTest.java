package io.matriarch.protocol.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CommandLineTest {

    @Test
    void splitsLikeAShellAndExpandsNothing() {
        assertThat(CommandLine.words(" /bin/x  a\\ b 'c \"\\d' \"e \\\" \\f\" '' $HOME;*\n"))
                .contains(List.of("/bin/x", "a b", "c \"\\d", "e \" \\f", "", "$HOME;*"));
    }

    @Test
    void refusesWhatIsNoSingleCommand() {
        assertThat(List.of(
                        "",
                        "x",
                        "/bin/x 'a",
                        "/bin/x \"a",
                        "/bin/x a\\",
                        "/bin/x\n/bin/y",
                        "/bin/x a\0",
                        "/" + "x".repeat(4096)))
                .allSatisfy(text -> assertThat(CommandLine.words(text)).isEmpty());
    }
}
