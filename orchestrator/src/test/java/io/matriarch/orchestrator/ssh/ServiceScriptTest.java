package io.matriarch.orchestrator.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceScriptTest {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int KILLED = 137;

    @ParameterizedTest
    @ValueSource(strings = {"trap '' INT; echo; kill -STOP $$", "trap 'kill -STOP $$' INT; echo"})
    void aShutdownKillsAServerThatIsFrozenOrFreezes(String freeze, @TempDir Path home) throws Exception {
        var data = Files.createDirectory(home.resolve("data"));
        // A build that runs in the background ignores SIGINT, and a shell cannot trap it then.
        var postmaster = new ProcessBuilder(
                        "env", "--default-signal=INT", "sh", "-c", freeze + "; while :; do sleep 0.1; done")
                .directory(data.toFile())
                .start();
        var backend = new ProcessBuilder("sleep", "60").directory(data.toFile()).start();
        try {
            assertThat(postmaster.getInputStream().read()).isNotNegative();
            Files.writeString(data.resolve("postmaster.pid"), postmaster.pid() + "\n");
            var script = "action=stop\nsystemctl() { echo stopping; }\n" + RemoteScript.SERVICE.text();

            var stop = new ProcessBuilder("sh", "-c", script, "sh", home.toString()).start();

            assertThat(stop.waitFor(LIMIT)).isTrue();
            assertThat(postmaster.onExit().thenApply(Process::exitValue))
                    .succeedsWithin(LIMIT)
                    .isEqualTo(KILLED);
            assertThat(backend.onExit().thenApply(Process::exitValue))
                    .succeedsWithin(LIMIT)
                    .isEqualTo(KILLED);
        } finally {
            postmaster.destroyForcibly();
            backend.destroyForcibly();
        }
    }
}
