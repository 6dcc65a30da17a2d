package io.matriarch.simulator.durability;

import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.Heard;
import io.matriarch.simulator.history.TraceEvent.WorkEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The end of WAL that an agent reports for a stopped server is the one that it found on disk. Candidates are compared
 * with it, so too low a value would lose commits.
 */
public final class EndOfWalMatchesDisk implements Checker {

    private final Findings findings;

    /** All that was ever found: a report may come late. */
    private final Map<InstanceId, Set<Lsn>> found = new HashMap<>();

    public EndOfWalMatchesDisk(Findings findings) {
        this.findings = findings;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof WorkEnded(var instance, var _, WorkResult.EndOfWal(var position))) {
            position.ifPresent(
                    end -> found.computeIfAbsent(instance, _ -> new HashSet<>()).add(end));
        } else if (traceEvent instanceof Heard(var _, var report)
                && report.postgres().isStopped()) {
            report.postgres()
                    .position()
                    .filter(end ->
                            !found.getOrDefault(report.instance(), Set.of()).contains(end))
                    .ifPresent(end -> findings.violated(
                            Invariant.LOSS_WITHIN_RPO,
                            atNanos,
                            "%s reports that its WAL ends at %s, which differs from the WAL on its disk"
                                    .formatted(report.instance(), end)));
        }
    }
}
