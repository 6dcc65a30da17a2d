package io.matriarch.simulator.trial;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Draws the delays of a loaded machine: a slow fsync, or no CPU for PostgreSQL, an agent, both, or the orchestrator. Their lengths are
 * Pareto-distributed from 10 ms: one in ten exceeds 100 ms, one in a hundred 1 s, and none {@link PlannedFault#LONGEST_STALL}. They
 * follow one another and keep clear of planned stalls, so that two never add up to a longer one.
 */
final class HeavyTails {

    private static final double SHORTEST_MILLIS = 10;
    private static final long MOST_GAP_NANOS = 500_000_000;

    /** A replication connection resumes up to as long after a stall as that lasted, and at most this much later. */
    private static final Duration LONGEST_CATCH_UP = Duration.ofSeconds(3);

    private static final List<Target> TARGETS = List.of(Target.LEADER, Target.LEADER, Target.CANDIDATE, Target.STANDBY);

    private HeavyTails() {}

    /** The delays within {@code span}, by time, counted from the same moment as {@code planned}. */
    static List<PlannedFault> draw(RandomGenerator random, Duration span, List<PlannedFault> planned) {
        var stalls = planned.stream().filter(PlannedFault::isStall).toList();
        var delays = new ArrayList<PlannedFault>();
        var free = Duration.ZERO;
        while (true) {
            var at = free.plusNanos(1 + random.nextLong(MOST_GAP_NANOS));
            var lasts = length(random);
            if (at.plus(lasts).compareTo(span) > 0) {
                return delays;
            }
            var end = caughtUp(at, lasts);
            var isClear = stalls.stream()
                    .allMatch(stall -> end.compareTo(stall.at()) <= 0
                            || caughtUp(stall.at(), stall.lasts()).compareTo(at) <= 0);
            if (isClear) {
                faults(random).forEach(fault -> delays.add(new PlannedFault(at, lasts, fault)));
            }
            free = isClear ? end : at;
        }
    }

    private static Duration length(RandomGenerator random) {
        var millis = (long) (SHORTEST_MILLIS / (1 - random.nextDouble()));
        return Duration.ofMillis(Math.min(millis, PlannedFault.LONGEST_STALL.toMillis()));
    }

    private static Duration caughtUp(Duration at, Duration lasts) {
        return at.plus(lasts).plus(lasts.compareTo(LONGEST_CATCH_UP) < 0 ? lasts : LONGEST_CATCH_UP);
    }

    private static List<Fault> faults(RandomGenerator random) {
        var target = TARGETS.get(random.nextInt(TARGETS.size()));
        return switch (random.nextInt(6)) {
            case 0, 1 -> List.of(new Fault.FsyncStalled(target));
            case 2 -> List.of(new Fault.PostmasterHung(target));
            case 3 -> List.of(new Fault.AgentFrozen(target));
            case 4 -> List.of(new Fault.PostmasterHung(target), new Fault.AgentFrozen(target));
            default -> List.of(new Fault.OrchestratorPaused());
        };
    }
}
