package io.matriarch.agent.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsualPriorityTest {

    @Test
    void undoesWhatTheUnitGaveTheAgent(@TempDir Path process) throws IOException {
        Files.writeString(process.resolve("oom_score_adj"), "-1000\n");
        Files.writeString(process.resolve("stat"), "7 (a b) S 1 7 7 0 -1 4194304 90 0 0 0 0 0 0 0 5 -15 1 0");

        assertThat(UsualPriority.prefix(process))
                .containsExactly(
                        "/bin/sh", "-c", "echo 0 >/proc/self/oom_score_adj; exec \"$@\"", "sh", "nice", "-n", "15");
    }

    @Test
    void leavesALowerPriorityAlone(@TempDir Path process) throws IOException {
        Files.writeString(process.resolve("oom_score_adj"), "200\n");
        Files.writeString(process.resolve("stat"), "7 (java) S 1 7 7 0 -1 4194304 90 0 0 0 0 0 0 0 25 5 1 0");

        assertThat(UsualPriority.prefix(process)).isEmpty();
    }
}
