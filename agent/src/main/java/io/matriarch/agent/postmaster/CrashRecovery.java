package io.matriarch.agent.postmaster;

import io.matriarch.agent.system.ProgramRunner;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the transactions that a crashed primary left open, by a recovery in single-user mode as pg_rewind runs it. A standby without an upstream
 * never learns that they are over, and accepts no connection if one of them had more than 64 subtransactions.
 */
public final class CrashRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(CrashRecovery.class);
    private static final Duration LONGEST_IDLE = Duration.ofMinutes(10);

    private CrashRecovery() {}

    /** Appends a shutdown checkpoint to the WAL. After a failure the server can still be started as a standby. */
    public static void run(Path data, Programs programs, ProgramRunner commands) {
        var words = List.of(
                programs.of("postgres").toString(),
                "--single",
                "-D",
                data.toString(),
                "--session_preload_libraries=",
                "--local_preload_libraries=",
                "template0");
        var ran = commands.withShortOutput().runWhileActive(words, LONGEST_IDLE, _ -> {});
        if (!(ran instanceof ProgramRunner.Result.Exited exited && exited.succeeded())) {
            LOG.warn("the crash recovery in single-user mode has failed: {}", ran);
        }
    }
}
