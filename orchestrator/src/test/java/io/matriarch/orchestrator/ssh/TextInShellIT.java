package io.matriarch.orchestrator.ssh;

import static io.matriarch.orchestrator.testing.SpecialText.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.ssh.ShellSession.Connection;
import io.matriarch.orchestrator.ssh.ShellSession.Outcome;
import io.matriarch.orchestrator.testing.SpecialText;
import io.matriarch.orchestrator.testing.TestSshd;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;

/** Every script on a host gets its text as arguments, through a real sshd and the login's shell. */
final class TextInShellIT {

    @Provide
    Arbitrary<List<String>> texts() {
        return SpecialText.batches(500);
    }

    @Property(seed = SEED, tries = 1, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    void argumentsOfScripts(@ForAll("texts") List<String> texts) {
        var arguments = texts.stream()
                .filter(text -> !text.contains("\0")
                        && StandardCharsets.UTF_8.newEncoder().canEncode(text))
                .toList();
        try (var sshd = TestSshd.start()) {
            var connection = ShellSession.open(
                    SshSettings.of(sshd.user(), sshd.port(), sshd.identityFile(), sshd.knownHostsFile()),
                    new ShellSession.Login(sshd.user(), "127.0.0.1", sshd.port()),
                    List.of(),
                    Duration.ofSeconds(30));
            try (var session = ((Connection.Opened) connection).session()) {
                assertThat(session.run("printf '<%s>' \"$@\"", arguments))
                        .isEqualTo(
                                new Outcome.Succeeded(arguments.stream().collect(Collectors.joining("><", "<", ">"))));
            }
        }
    }
}
