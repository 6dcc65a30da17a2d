package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.fault.internal.OperatorCommand;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Faults of agents, orchestrators and etcd end no postmaster if they are over within half of {@code pg_rto}. In quorum mode they may last for
 * any time while no agent runs at all, and so they may in a pause and with a single member. The bound is stated for the default {@code pg_rto} and longer ones.
 */
public record PostmastersOutliveOurFaults(Scene scene, Verdicts verdicts, Duration rto) implements Checker {

    private static final Duration DEFAULT_RTO = Duration.ofSeconds(30);
    private static final Duration COMMAND_KNOWN = Duration.ofSeconds(3);
    private static final Fault REMOVAL = new Fault.Command(OperatorCommand.REMOVE_INSTANCE);

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof Happening.ServerEnded(var instance, var why)
                && !isDrained(instance)
                && isPromised(instance, atNanos)) {
            verdicts.violated(
                    Invariant.POSTMASTERS_OUTLIVE_OUR_FAULTS,
                    atNanos,
                    "PostgreSQL of %s has ended (%s), although only Matriarch or etcd had failed"
                            .formatted(instance, why));
        }
    }

    /** A drain is no fault of a plan, and stops its member on purpose. */
    private boolean isDrained(InstanceId instance) {
        return scene.journal()
                .map(state -> state.instances().get(instance))
                .filter(member -> member.hostOrNone().phase().isOutOfService())
                .isPresent();
    }

    private boolean isPromised(InstanceId instance, long atNanos) {
        var isOnlyMember = scene.journal()
                .filter(state -> state.instances().keySet().equals(Set.of(instance)))
                .isPresent();
        var faults = scene.troubles().all().stream()
                .filter(trouble -> !(trouble.fault() instanceof Fault.Pause))
                // A simulated cluster gets to one member by a removal.
                .dropWhile(trouble -> isOnlyMember && trouble.fault().equals(REMOVAL))
                .toList();
        if (faults.isEmpty()
                || rto.compareTo(DEFAULT_RTO) < 0
                || faults.getFirst().beganNanos() < scene.builtNanos()
                || !faults.stream().allMatch(trouble -> isOurs(trouble.fault(), faults.size() == 1))) {
            return false;
        }
        // Agents do without an orchestrator for any time.
        var timed = faults.stream()
                .filter(trouble -> trouble.fault().kind().area() != FaultArea.ORCHESTRATOR)
                .toList();
        return timed.stream()
                        .allMatch(trouble -> Math.min(atNanos, trouble.endedNanos())
                                        - timed.getFirst().beganNanos()
                                <= rto.toNanos() / 2)
                || isQuorumWithoutAgents(timed)
                || ((isOnlyMember
                                || scene.journal().filter(ClusterState::paused).isPresent())
                        && followsCommands(faults));
    }

    /** The agents need a moment to hear of a pause or a removal. */
    private boolean followsCommands(List<Trouble> faults) {
        return scene.troubles().all().stream()
                .filter(trouble -> !faults.contains(trouble))
                .allMatch(command -> faults.getFirst().beganNanos() - command.beganNanos() >= COMMAND_KNOWN.toNanos());
    }

    private boolean isQuorumWithoutAgents(List<Trouble> faults) {
        return scene.journal().filter(ClusterState::isQuorum).isPresent()
                && faults.stream()
                        .allMatch(trouble ->
                                !(trouble.fault() instanceof Fault.OnNodes fault) || fault.target() == Target.ALL)
                && faults.stream()
                        .anyMatch(trouble -> trouble.fault() instanceof Fault.AgentBroken
                                || trouble.fault() instanceof Fault.AgentFrozen)
                && faults.stream()
                        .allMatch(trouble ->
                                trouble.beganNanos() == faults.getFirst().beganNanos());
    }

    /** Without a watchdog process nothing can freeze the server, so its loss counts only as a single fault. */
    private static boolean isOurs(Fault fault, boolean isOnlyFault) {
        return fault instanceof Fault.AgentKilled
                || fault instanceof Fault.AgentFrozen
                || fault instanceof Fault.AgentBroken
                || fault instanceof Fault.CutFromEtcd
                || fault instanceof Fault.EtcdFrozen
                || fault instanceof Fault.EtcdQuorumLost
                || fault instanceof Fault.EtcdLeaderChanged
                || fault.kind().area() == FaultArea.ORCHESTRATOR
                || (fault instanceof Fault.DeadmanKilled && isOnlyFault);
    }
}
