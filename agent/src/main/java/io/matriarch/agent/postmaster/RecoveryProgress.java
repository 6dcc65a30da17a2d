package io.matriarch.agent.postmaster;

import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Waiting;
import java.time.Duration;
import java.util.List;

/** Whether a server that accepts no connections yet makes progress in its recovery, judged by its processes. */
public final class RecoveryProgress {

    private static final Duration SAMPLING = Duration.ofMillis(200);
    private static final Duration BETWEEN_SAMPLES = Duration.ofMillis(10);

    private final Postmaster postmaster;
    private final ServerProcesses processes;
    private final Waiting waiting;
    private volatile List<String> last = List.of();

    public RecoveryProgress(Postmaster postmaster, ServerProcesses processes, Waiting waiting) {
        this.postmaster = postmaster;
        this.processes = processes;
        this.waiting = waiting;
    }

    /**
     * True when it applies or receives other WAL than at the last call, or its startup process never sleeps: syncing the data directory
     * or applying a single record can take minutes, while one that lacks WAL sleeps between its attempts.
     */
    public boolean hasAdvanced() {
        var before = last;
        var now = positions();
        last = now;
        return (!now.isEmpty() && !now.equals(before)) || isWorking();
    }

    /** Process titles end with the segment that is applied, and with the position that was received. */
    private List<String> positions() {
        return postmaster.running().map(processes::childrenOf).orElse(List.of()).stream()
                .map(child -> ServerProcesses.title(child.pid()))
                .filter(title -> title.matches(".*: (startup .*[0-9A-F]{24}|walreceiver +streaming .*)"))
                .map(title -> title.substring(title.lastIndexOf(' ') + 1))
                .sorted()
                .toList();
    }

    private boolean isWorking() {
        return postmaster
                .running()
                .flatMap(processes::startupProcess)
                .filter(startup -> !waiting.until(
                        waiting.deadline(SAMPLING),
                        BETWEEN_SAMPLES,
                        () -> Processes.alive(startup)
                                .filter(ServerProcesses::isBusy)
                                .isEmpty()))
                .isPresent();
    }
}
