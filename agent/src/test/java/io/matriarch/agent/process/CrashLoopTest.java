package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrashLoopTest {

    @Test
    void onlyASecondFailureInARowDelaysTheNextStart(@TempDir Path directory) throws IOException {
        at(directory, 0).recordFailure();
        at(directory, 1).checkStart();
        at(directory, 100).recordFailure();
        at(directory, 101).checkStart();
        at(directory, 105).recordFailure();

        assertThatIOException().isThrownBy(at(directory, 134)::checkStart);
        at(directory, 135).checkStart();
    }

    private static CrashLoop at(Path directory, int second) {
        return new CrashLoop(
                directory,
                Duration.ofSeconds(30),
                InstantSource.fixed(Instant.parse("2026-01-01T00:00:00Z").plusSeconds(second)));
    }
}
