package io.matriarch.simulator.fault;

import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Draws the plans of the busy profiles: stalls of a disk, a standby, an agent or the orchestrator, one after the other. */
final class StallPlans {

    static final List<FaultKind> KINDS = List.of(
            FaultKind.FSYNC_STALLED, FaultKind.POSTMASTER_HUNG, FaultKind.AGENT_FROZEN, FaultKind.ORCHESTRATOR_PAUSED);

    private static final Duration SHORTEST = Duration.ofMillis(500);

    /** Replication catches up between two stalls: otherwise they would add up to one that is longer than the bound. */
    private static final Duration LEAST_GAP = Duration.ofSeconds(4);

    private static final Duration MOST_GAP = Duration.ofSeconds(12);

    private StallPlans() {}

    /** As many as fit into the fault window. */
    static List<PlannedFault> draw(List<FaultKind> kinds, RandomSource randomSource, Duration window) {
        var stalls = new ArrayList<PlannedFault>();
        var free = Duration.ZERO;
        while (true) {
            var draw = new FaultRandom(randomSource.of("plan stall " + stalls.size()), false, window);
            var at = free.plus(draw.moment(LEAST_GAP, MOST_GAP));
            var lasts = draw.moment(SHORTEST, PlannedFault.LONGEST_STALL.plusMillis(1));
            free = at.plus(lasts);
            if (free.compareTo(window) > 0) {
                return stalls;
            }
            stalls.add(new PlannedFault(at, lasts, fault(kinds.get(draw.index(kinds.size())), draw)));
        }
    }

    private static Fault fault(FaultKind kind, FaultRandom draw) {
        return kind == FaultKind.POSTMASTER_HUNG
                ? new Fault.PostmasterHung(draw.coin() ? Target.CANDIDATE : Target.STANDBY)
                : kind.draw(draw);
    }
}
