package io.matriarch.simulator.fault;

import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Draws plans in which only Matriarch's own processes and etcd fail, so that no postmaster may end. */
final class ControlPlanePlans {

    private static final List<FaultKind> SHORT = List.of(
            FaultKind.AGENT_FROZEN,
            FaultKind.AGENT_BROKEN,
            FaultKind.AGENT_KILLED,
            FaultKind.ETCD_FROZEN,
            FaultKind.ETCD_QUORUM_LOST,
            FaultKind.CUT_FROM_ETCD);

    static final List<FaultKind> KINDS = Stream.concat(
                    SHORT.stream(),
                    Stream.of(FaultKind.PAUSE, FaultKind.ORCHESTRATORS_DOWN, FaultKind.ORCHESTRATORS_FROZEN))
            .toList();

    /** By then the synchronous standbys of a new cluster are settled. */
    private static final Duration FROM = Duration.ofSeconds(5);

    private static final Duration LONGEST = Duration.ofSeconds(15);

    private ControlPlanePlans() {}

    static List<PlannedFault> draw(RandomSource randomSource, Duration window, boolean quorum) {
        var draw = new FaultRandom(randomSource.of("plan harm"), false, window);
        var at = draw.moment(FROM, FROM.plusSeconds(2));
        var rest = window.minus(at);
        if (rest.compareTo(LONGEST) < 0) {
            return List.of(new PlannedFault(Duration.ZERO, window, new Fault.AgentFrozen(Target.LEADER)));
        }
        var orchestrators = draw.coin() ? new Fault.OrchestratorsDown() : new Fault.OrchestratorsFrozen();
        if (quorum && draw.index(3) == 0) {
            var agents = draw.coin() ? new Fault.AgentBroken(Target.ALL) : new Fault.AgentFrozen(Target.ALL);
            return Stream.<Fault>of(orchestrators, agents, new Fault.EtcdFrozen())
                    .map(fault -> new PlannedFault(at, draw.moment(rest.dividedBy(2), rest), fault))
                    .toList();
        }
        var faults = new ArrayList<PlannedFault>();
        if (draw.index(4) == 0) {
            faults.add(new PlannedFault(FROM.dividedBy(2), rest, new Fault.Pause()));
        }
        if (draw.coin()) {
            faults.add(new PlannedFault(at, draw.moment(FROM, rest), orchestrators));
        }
        for (var left = 1 + draw.index(3); left > 0; left--) {
            var kind = SHORT.get(draw.index(SHORT.size()));
            var later = left == 1 ? Duration.ZERO : draw.moment(Duration.ZERO, LONGEST.minusSeconds(1));
            var most = LONGEST.minus(later);
            faults.add(new PlannedFault(
                    at.plus(later),
                    kind.lasts() ? draw.moment(most.dividedBy(2), most) : Duration.ZERO,
                    kind.draw(draw)));
        }
        return List.copyOf(faults);
    }
}
