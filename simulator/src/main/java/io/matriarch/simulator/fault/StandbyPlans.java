package io.matriarch.simulator.fault;

import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Draws plans in which standbys are lost, hung, slow or flapping. In some the primary is lost afterwards. */
final class StandbyPlans {

    static final List<FaultKind> KINDS = List.of(
            FaultKind.HOST_CRASHED,
            FaultKind.NODE_CUT_OFF,
            FaultKind.MACHINE_STALLED,
            FaultKind.POSTMASTER_HUNG,
            FaultKind.FSYNC_STALLED,
            FaultKind.REPLICATION_BROKEN,
            FaultKind.REPLICATION_SLOW,
            FaultKind.WAL_SENDER_HUNG);

    private static final List<Target> TARGETS = List.of(Target.STANDBYS, Target.CANDIDATE, Target.STANDBY);

    /** By then the synchronous standbys of a new cluster are settled. */
    private static final Duration FROM = Duration.ofSeconds(4);

    private static final Duration SHORTEST = Duration.ofMillis(500);
    private static final Duration LONGEST_FLAP = Duration.ofSeconds(8);

    private StandbyPlans() {}

    static List<PlannedFault> draw(List<FaultKind> kinds, RandomSource randomSource, Duration window) {
        var draw = new FaultRandom(randomSource.of("plan standbys"), true, window);
        if (window.compareTo(FROM.multipliedBy(4)) < 0) {
            return List.of(new PlannedFault(Duration.ZERO, window, fault(kinds.getFirst(), draw)));
        }
        var faults = new ArrayList<PlannedFault>();
        var from = draw.moment(FROM, FROM.plusSeconds(2));
        for (var left = 1 + draw.index(2); left > 0; left--) {
            var at = left == 1 ? from : draw.moment(from, window.dividedBy(2));
            var fault = fault(kinds.get(draw.index(kinds.size())), draw);
            var flaps = draw.index(3) == 0;
            var lasts = draw.moment(SHORTEST, flaps ? LONGEST_FLAP : window.minus(at));
            var every = flaps ? lasts.plus(draw.moment(SHORTEST, LONGEST_FLAP)) : window;
            for (; at.plus(lasts).compareTo(window) <= 0; at = at.plus(every)) {
                faults.add(new PlannedFault(at, lasts, fault));
            }
        }
        var rest = window.minus(from);
        switch (draw.index(6)) {
            case 0 -> faults.add(new PlannedFault(FROM.dividedBy(2), rest, new Fault.Pause()));
            case 1 -> faults.add(new PlannedFault(FROM.dividedBy(2), rest, new Fault.OrchestratorsDown()));
            case 2, 3 -> {
                var at = draw.moment(from, window.minus(SHORTEST));
                faults.add(new PlannedFault(at, window.minus(at), new Fault.PowerLost(Target.LEADER)));
            }
            default -> {}
        }
        return List.copyOf(faults);
    }

    private static Fault fault(FaultKind kind, FaultRandom draw) {
        var target = TARGETS.get(draw.index(TARGETS.size()));
        return FaultParts.build(
                kind, kind == FaultKind.REPLICATION_SLOW ? List.of(target, draw.between(0.2, 10)) : List.of(target));
    }
}
