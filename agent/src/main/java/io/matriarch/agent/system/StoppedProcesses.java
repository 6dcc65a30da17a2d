package io.matriarch.agent.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads from {@code /proc} whether SIGSTOP has reached a process. */
public final class StoppedProcesses {

    private static final String PENDING = "ShdPnd:";
    private static final long SIGSTOP_BIT = 1L << 18;

    private StoppedProcesses() {}

    /** A process that a debugger has attached to shows its stop as {@code t}. */
    public static boolean isStopped(Processes.Stat process) {
        return process.isStopped() || process.state() == 't';
    }

    /** A process that waits for a disk or a processor stops before it runs any more of its own code. */
    public static boolean mayRun(Processes.Stat process) {
        // The state is read again last, because the signal stops being pending when the process stops.
        return !isStopped(process)
                && !isStopPending(process.pid())
                && Processes.alive(process.pid()).filter(now -> !isStopped(now)).isPresent();
    }

    private static boolean isStopPending(long pid) {
        try {
            for (var line :
                    Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"), StandardCharsets.ISO_8859_1)) {
                if (line.startsWith(PENDING)) {
                    return (Long.parseUnsignedLong(
                                            line.substring(PENDING.length()).strip(), 16)
                                    & SIGSTOP_BIT)
                            != 0;
                }
            }
            return false;
        } catch (IOException gone) {
            return false;
        }
    }
}
