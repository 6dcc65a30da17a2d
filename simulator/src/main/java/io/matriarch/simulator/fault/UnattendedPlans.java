package io.matriarch.simulator.fault;

import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Adds the loss of all orchestrators to the faults of a plan, so that the agents have to decide. */
final class UnattendedPlans {

    private static final List<FaultKind> LOSSES = List.of(
            FaultKind.ORCHESTRATORS_DOWN,
            FaultKind.ORCHESTRATORS_DOWN,
            FaultKind.ORCHESTRATORS_FROZEN,
            FaultKind.ORCHESTRATORS_CUT_FROM_HOSTS,
            FaultKind.ORCHESTRATORS_CUT_FROM_ETCD,
            FaultKind.ORCHESTRATORS_WITHOUT_JOURNAL);

    private static final List<Moment> STEPS = Moment.range(Moment.DECIDED, Moment.DECIDER_ACQUIRED);
    private static final int MOST_INTERRUPTIONS = 3;
    private static final int OLD_AGENT_IN = 5;

    /** A plan begins when all standbys stream. The cluster is complete this much later, when the orchestrator has recorded that. */
    private static final Duration JOINS_RECORDED = Duration.ofMillis(1_500);

    private UnattendedPlans() {}

    /** The orchestrators are lost before the first fault or together with it, and stay away for as long as faults last. */
    static List<PlannedFault> throughout(List<PlannedFault> faults, RandomSource randomSource, Duration window) {
        var draw = new FaultRandom(randomSource.of("plan orchestrators"), true, window);
        var first = faults.stream()
                .map(PlannedFault::at)
                .min(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        // Plans of several faults also cover the time before that.
        var earliest = faults.size() == 1 ? JOINS_RECORDED : Duration.ZERO;
        var at = draw.coin() ? first : Collections.min(List.of(first, earliest));
        return Stream.concat(Stream.of(new PlannedFault(at, window.minus(at), loss(draw))), faults.stream())
                .toList();
    }

    /** The decider changes in the middle of a leader change: it is lost, stalls, or an orchestrator comes back. Some agents may be old. */
    static List<PlannedFault> interrupted(PlannedFault failure, RandomSource randomSource, Duration window) {
        var draw = new FaultRandom(randomSource.of("plan orchestrators"), true, window);
        var lasts = window.minus(failure.at());
        var faults = new ArrayList<PlannedFault>();
        if (draw.index(OLD_AGENT_IN) == 0) {
            faults.add(new PlannedFault(Duration.ZERO, window, FaultKind.OLD_AGENT.draw(draw)));
        }
        var lost = new PlannedFault(failure.at(), lasts, loss(draw));
        faults.add(draw.index(3) == 0 ? lost.upon(step(draw)) : lost);
        faults.add(failure);
        for (var left = 1 + draw.index(MOST_INTERRUPTIONS); left > 0; left--) {
            var fault = interruption(draw);
            var length = Collections.min(List.of(fault.kind().drawLength(draw), lasts));
            faults.add(new PlannedFault(failure.at(), length, fault).upon(step(draw)));
        }
        return faults;
    }

    private static Fault loss(FaultRandom draw) {
        return LOSSES.get(draw.index(LOSSES.size())).draw(draw);
    }

    private static Fault interruption(FaultRandom draw) {
        return switch (draw.index(8)) {
            case 0 -> new Fault.AgentKilled(Target.DECIDER);
            case 1, 2 -> new Fault.AgentFrozen(Target.DECIDER);
            case 3 -> new Fault.CutFromEtcd(Target.DECIDER);
            case 4 -> new Fault.PowerLost(Target.DECIDER);
            case 5 -> FaultKind.ETCD_AMBIGUOUS.draw(draw);
            default -> new Fault.OrchestratorsBack();
        };
    }

    private static FaultTrigger step(FaultRandom draw) {
        return new FaultTrigger(
                STEPS.get(draw.index(STEPS.size())), draw.trigger().after());
    }
}
