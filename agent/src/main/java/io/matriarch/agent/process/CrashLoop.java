package io.matriarch.agent.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Each new agent resumes the lease, so agents that fail again and again would keep it for ever. After the second internal error in a row,
 * none starts for as long as a failover may take. The files are empty, so that they fit on a full disk.
 *
 * @param directory the agent's
 */
public record CrashLoop(Path directory, Duration rto, InstantSource clock) {

    private static final String ONCE = "failed";
    private static final String AGAIN = "failed-again";

    public void recordFailure() throws IOException {
        if (isYoungerThan(ONCE, rto.plusMinutes(1))) {
            touch(AGAIN);
        }
        touch(ONCE);
    }

    /** Throws while no agent may start. */
    public void checkStart() throws IOException {
        if (isYoungerThan(AGAIN, rto)) {
            throw new IOException(
                    "two agents in a row exited with an internal error; the next starts %d s (pg_rto) after the last"
                            .formatted(rto.toSeconds()));
        }
    }

    private void touch(String name) throws IOException {
        Files.setLastModifiedTime(Files.writeString(directory.resolve(name), ""), FileTime.from(clock.instant()));
    }

    private boolean isYoungerThan(String name, Duration age) {
        return Math.abs(clock.millis() - directory.resolve(name).toFile().lastModified()) < age.toMillis();
    }
}
