package io.matriarch.simulator.invariant.internal.wal;

import io.matriarch.agent.WorkResult;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.Heard;
import io.matriarch.simulator.history.Happening.WorkEnded;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The end of WAL that an agent reports for a stopped server is the one that it found on disk. Candidates are compared
 * with it, so too low a value would lose commits.
 */
public final class EndOfWalIsWhatWasFound implements Checker {

    private final Verdicts verdicts;

    /** All that was ever found: a report may come late. */
    private final Map<InstanceId, Set<Lsn>> found = new HashMap<>();

    public EndOfWalIsWhatWasFound(Verdicts verdicts) {
        this.verdicts = verdicts;
    }

    @Override
    public boolean hearsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof WorkEnded(var instance, var _, WorkResult.EndOfWal(var position))) {
            position.ifPresent(
                    end -> found.computeIfAbsent(instance, _ -> new HashSet<>()).add(end));
        } else if (happening instanceof Heard(var _, var report)
                && report.postgres().isStopped()) {
            report.postgres()
                    .position()
                    .filter(end ->
                            !found.getOrDefault(report.instance(), Set.of()).contains(end))
                    .ifPresent(end -> verdicts.violated(
                            Invariant.LOSS_WITHIN_RPO,
                            atNanos,
                            "%s reports that its WAL ends at %s, which differs from the WAL on its disk"
                                    .formatted(report.instance(), end)));
        }
    }
}
