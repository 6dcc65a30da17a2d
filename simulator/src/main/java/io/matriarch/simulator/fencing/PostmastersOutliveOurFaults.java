package io.matriarch.simulator.fencing;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.fault.OperatorCommand;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Faults of agents, orchestrators and etcd end no postmaster if they are over within half of {@code pg_rto}. In quorum mode they may last for
 * any time while no agent runs at all, and so they may in a pause and with a single member. The bound is stated for the default {@code pg_rto} and longer ones.
 */
public record PostmastersOutliveOurFaults(ObservedState observed, Findings findings, Duration rto) implements Checker {

    private static final Duration DEFAULT_RTO = Duration.ofSeconds(30);
    private static final Duration COMMAND_KNOWN = Duration.ofSeconds(3);
    private static final Fault REMOVAL = new Fault.Command(OperatorCommand.REMOVE_INSTANCE);

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.ServerEnded(var instance, var why)
                && !isDrained(instance)
                && isPromised(instance, atNanos)) {
            findings.violated(
                    Invariant.POSTMASTERS_OUTLIVE_OUR_FAULTS,
                    atNanos,
                    "PostgreSQL of %s has ended (%s), although only Matriarch or etcd had failed"
                            .formatted(instance, why));
        }
    }

    /** A drain is no fault of a plan, and stops its member on purpose. */
    private boolean isDrained(InstanceId instance) {
        return observed.journal()
                .map(state -> state.instances().get(instance))
                .filter(member -> member.hostOrNone().phase().isOutOfService())
                .isPresent();
    }

    private boolean isPromised(InstanceId instance, long atNanos) {
        var isOnlyMember = observed.journal()
                .filter(state -> state.instances().keySet().equals(Set.of(instance)))
                .isPresent();
        var faults = observed.faults().all().stream()
                .filter(injected -> !(injected.fault() instanceof Fault.Pause))
                // A simulated cluster gets to one member by a removal.
                .dropWhile(injected -> isOnlyMember && injected.fault().equals(REMOVAL))
                .toList();
        if (faults.isEmpty()
                || rto.compareTo(DEFAULT_RTO) < 0
                || faults.getFirst().beganNanos() < observed.builtNanos()
                || !faults.stream().allMatch(injected -> isOurs(injected.fault(), faults.size() == 1))) {
            return false;
        }
        // Agents do without an orchestrator for any time.
        var timed = faults.stream()
                .filter(injected -> injected.fault().kind().area() != FaultArea.ORCHESTRATOR)
                .toList();
        return timed.stream()
                        .allMatch(injected -> Math.min(atNanos, injected.endedNanos())
                                        - timed.getFirst().beganNanos()
                                <= rto.toNanos() / 2)
                || isQuorumWithoutAgents(timed)
                || ((isOnlyMember
                                || observed.journal()
                                        .filter(ClusterState::paused)
                                        .isPresent())
                        && followsCommands(faults));
    }

    /** The agents need a moment to hear of a pause or a removal. */
    private boolean followsCommands(List<InjectedFault> faults) {
        return observed.faults().all().stream()
                .filter(injected -> !faults.contains(injected))
                .allMatch(command -> faults.getFirst().beganNanos() - command.beganNanos() >= COMMAND_KNOWN.toNanos());
    }

    private boolean isQuorumWithoutAgents(List<InjectedFault> faults) {
        return observed.journal().filter(ClusterState::isQuorum).isPresent()
                && faults.stream()
                        .allMatch(injected ->
                                !(injected.fault() instanceof Fault.OnNodes fault) || fault.target() == Target.ALL)
                && faults.stream()
                        .anyMatch(injected -> injected.fault() instanceof Fault.AgentBroken
                                || injected.fault() instanceof Fault.AgentFrozen)
                && faults.stream()
                        .allMatch(injected ->
                                injected.beganNanos() == faults.getFirst().beganNanos());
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
