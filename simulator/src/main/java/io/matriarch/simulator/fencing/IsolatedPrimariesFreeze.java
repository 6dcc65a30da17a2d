package io.matriarch.simulator.fencing;

import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DeadlineWaivers;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The promises of ADR 67. With a failover delay of 2 s or more, an isolated primary does not run beside its successor, and an isolation within
 * the delay ends nothing. No other primary is frozen early. A freeze under a waiver is an early one, because the write deadline ends the waiver.
 */
public final class IsolatedPrimariesFreeze implements Checker {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /** How long the effects of a fault may outlast it, as a connection backs off or a standby catches up. */
    private static final long AFTERMATH = 30 * SECOND;

    /** The agents need a moment to hear of a pause. */
    private static final long PAUSE_KNOWN = 3 * SECOND;

    /** Two cuts that are closer look like one to the decider. */
    private static final long CUTS_APART = 3 * SECOND / 2;

    /** For so long a standby can tell when it last heard the primary. */
    private static final long LAST_WAL_KNOWN = 7 * SECOND;

    private final ObservedState observed;
    private final DeadlineWaivers waivers;
    private final Findings findings;
    private final Duration rto;
    private final Map<InstanceId, Long> frozenEarly = new TreeMap<>();
    private long aloneSince = ObservedState.NEVER;
    private long lastInQuorumNanos = Long.MIN_VALUE;

    public IsolatedPrimariesFreeze(ObservedState observed, DeadlineWaivers waivers, Findings findings, Duration rto) {
        this.observed = observed;
        this.waivers = waivers;
        this.findings = findings;
        this.rto = rto;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (observed.journal().filter(ClusterState::isQuorum).isPresent()) {
            lastInQuorumNanos = atNanos;
        }
        switch (traceEvent) {
            case TraceEvent.BecameWritable became -> {
                if (frozenEarly.containsKey(became.instance()) && isKnownToBeReplaced(became.instance())) {
                    violated(atNanos, "%s is thawed although a member has a later epoch".formatted(became.instance()));
                }
                freezeEnded(atNanos, became.instance());
                observed.writable().stream()
                        .filter(other -> !other.equals(became.instance()))
                        .forEach(other -> {
                            runsBeside(atNanos, other, became.instance());
                            runsBeside(atNanos, became.instance(), other);
                        });
            }
            case TraceEvent.CeasedToBeWritable(var instance, var why)
            when why.equals(TraceEvent.CeasedToBeWritable.FROZEN) -> froze(atNanos, instance);
            case TraceEvent.StandbysRecorded(var record, var _) ->
                aloneSince = record.current().isEmpty() ? Math.min(aloneSince, atNanos) : ObservedState.NEVER;
            case TraceEvent.DeadlineWaived(var instance, var waived) -> {
                if (!waived) {
                    freezeEnded(atNanos, instance);
                }
            }
            case TraceEvent.ServerEnded(var instance, var _) -> {
                freezeEnded(atNanos, instance);
                requireNoBlip(atNanos, "PostgreSQL of %s has ended".formatted(instance));
            }
            case TraceEvent.EventPersisted(var _, var _, var _, RevocationStarted _) ->
                requireNoBlip(atNanos, "a failover has begun");
            default -> {}
        }
    }

    private void runsBeside(long atNanos, InstanceId isolated, InstanceId successor) {
        var cut = observed.faults().active(atNanos, 0).stream()
                .filter(injected -> injected.fault() instanceof Fault.NodeCutOff && injected.hits(isolated))
                .findFirst();
        if (cut.isPresent() && delayNanos() >= 2 * SECOND && isOnlyCause(cut.get(), isolated, atNanos)) {
            violated(atNanos, "%s is isolated and still answers, beside %s".formatted(isolated, successor));
        }
    }

    /** Whether its standbys heard it until the cut, and its agent and watchdog have run since. */
    private boolean isOnlyCause(InjectedFault cut, InstanceId isolated, long atNanos) {
        return cut.beganNanos() >= observed.builtNanos()
                && observed.faults().commands().stream().allMatch(order -> order.atNanos() < observed.builtNanos())
                && observed.agentSinceNanos(isolated)
                        .filter(since -> since < cut.beganNanos() - SECOND)
                        .isPresent()
                && observed.faults().active(atNanos, atNanos - cut.beganNanos() + AFTERMATH).stream()
                        .allMatch(injected -> injected.equals(cut) || sparesReplication(injected.fault()));
    }

    private static boolean sparesReplication(Fault fault) {
        return fault instanceof Fault.CutFromOrchestrators
                || fault instanceof Fault.CutFromEtcd
                || fault instanceof Fault.CutFromClients
                || fault.kind().area() == FaultArea.ORCHESTRATOR;
    }

    /** Where only the network has failed, and the primary regains all members at once. Some of them may still have its epoch. */
    private boolean isKnownToBeReplaced(InstanceId instance) {
        return !observed.writable().isEmpty()
                && observed.faults().all().stream()
                        .allMatch(injected -> (injected.hits(instance)
                                        && injected.fault().kind().area() == FaultArea.NETWORK)
                                || injected.fault() instanceof Fault.CutFromOrchestrators
                                || injected.fault() instanceof Fault.CutFromEtcd)
                && observed.journal().stream()
                        .flatMap(state -> state.instances().keySet().stream())
                        .anyMatch(
                                member -> observed.persistedEpoch(instance).isBefore(observed.persistedEpoch(member)));
    }

    private void froze(long atNanos, InstanceId instance) {
        if (waivers.isWaived(instance)) {
            frozenEarly.put(instance, atNanos);
            objection(atNanos, instance)
                    .ifPresent(why -> violated(atNanos, "%s was frozen early although %s".formatted(instance, why)));
        } else if (wasAloneUntilAMomentAgo(atNanos, instance)) {
            violated(atNanos, "%s was frozen early although it commits alone".formatted(instance));
        }
    }

    /** It has lost its standbys' hosts, and was cut off less than half a lease ago. */
    private boolean wasAloneUntilAMomentAgo(long atNanos, InstanceId instance) {
        var cutAfter = atNanos - rto.toNanos() / 6;
        return aloneSince < cutAfter
                && observed.faults().all().stream()
                        .allMatch(injected -> injected.hits(instance)
                                ? injected.fault() instanceof Fault.NodeCutOff && injected.beganNanos() > cutAfter
                                : injected.fault() instanceof Fault.HostCrashed);
    }

    private Optional<String> objection(long atNanos, InstanceId instance) {
        if ((mayHaveMissedAsyncMode(atNanos) ? declaredDelayNanos() : delayNanos()) < 2 * SECOND) {
            return Optional.of("pg_failover_delay is less than 2 s");
        }
        if (isPausedSinceBeforeTheFaults(atNanos)) {
            return Optional.of("the cluster is paused");
        }
        if (hasNone(atNanos, 2 * SECOND, IsolatedPrimariesFreeze::mayHideMembers) && hasMemberInItsEpoch(instance)) {
            return Optional.of("it reaches a member");
        }
        if (hasNone(atNanos, AFTERMATH, injected -> mayHideEtcd(injected, instance))) {
            return Optional.of("it reaches etcd");
        }
        return Optional.of("it reaches an orchestrator")
                .filter(_ -> hasNone(atNanos, AFTERMATH, injected -> mayHideOrchestrators(injected, instance)));
    }

    /** The answer of a member in a later epoch counts as none. */
    private boolean hasMemberInItsEpoch(InstanceId primary) {
        return observed.journal().stream()
                .flatMap(state -> state.instances().keySet().stream())
                .anyMatch(member -> !member.equals(primary)
                        && !observed.persistedEpoch(primary).isBefore(observed.persistedEpoch(member)));
    }

    /** An isolated primary does not hear that quorum mode has ended. */
    private boolean mayHaveMissedAsyncMode(long atNanos) {
        return observed.faults().active(atNanos, AFTERMATH).stream()
                .anyMatch(injected -> injected.beganNanos() - PAUSE_KNOWN < lastInQuorumNanos);
    }

    private boolean isPausedSinceBeforeTheFaults(long atNanos) {
        var faultLog = observed.faults().all();
        return observed.journal().filter(ClusterState::paused).isPresent()
                && !faultLog.isEmpty()
                && faultLog.getFirst().fault() instanceof Fault.Pause
                && faultLog.getFirst().wasActive(atNanos, 0)
                && faultLog.stream()
                        .skip(1)
                        .allMatch(later ->
                                later.beganNanos() - faultLog.getFirst().beganNanos() >= PAUSE_KNOWN);
    }

    private boolean hasNone(long atNanos, long graceNanos, Predicate<InjectedFault> kind) {
        return observed.faults().active(atNanos, graceNanos).stream().noneMatch(kind);
    }

    private static boolean mayHideMembers(InjectedFault injected) {
        var fault = injected.fault();
        return isGeneral(fault)
                || fault instanceof Fault.NodeCutOff
                || fault instanceof Fault.NodeHalfCutOff
                || fault instanceof Fault.CutFromPeers
                || fault instanceof Fault.HostCrashed
                || fault instanceof Fault.PowerLost
                || fault instanceof Fault.DataLost
                || fault instanceof Fault.MachineStalled;
    }

    private static boolean mayHideEtcd(InjectedFault injected, InstanceId primary) {
        var fault = injected.fault();
        return isGeneral(fault)
                || isCutOff(injected, primary)
                || fault instanceof Fault.CutFromEtcd
                || fault.kind().area() == FaultArea.ETCD;
    }

    private static boolean mayHideOrchestrators(InjectedFault injected, InstanceId primary) {
        var fault = injected.fault();
        return isGeneral(fault)
                || isCutOff(injected, primary)
                || fault instanceof Fault.CutFromOrchestrators
                || (fault.kind().area() == FaultArea.NODE && injected.hits(primary))
                || fault.kind().area() == FaultArea.ORCHESTRATOR;
    }

    private static boolean isCutOff(InjectedFault injected, InstanceId primary) {
        return injected.hits(primary)
                && (injected.fault() instanceof Fault.NodeCutOff || injected.fault() instanceof Fault.NodeHalfCutOff);
    }

    private static boolean isGeneral(Fault fault) {
        return fault instanceof Fault.NetworkLossy || fault instanceof Fault.NetworkSlow;
    }

    /** It ends a moment after a blip, and with the write deadline at the latest, also without an agent. */
    private void freezeEnded(long atNanos, InstanceId instance) {
        var since = frozenEarly.remove(instance);
        if (since == null) {
            return;
        }
        blip().filter(cut -> atNanos - cut.endedNanos() > SECOND / 2)
                .ifPresent(_ -> violated(atNanos, "%s stayed frozen after its network was back".formatted(instance)));
        if (atNanos - since > rto.toNanos() / 2
                && hasNone(atNanos, atNanos - since, IsolatedPrimariesFreeze::mayProlongAFreeze)) {
            violated(atNanos, "the early freeze of %s has outlasted its write deadline".formatted(instance));
        }
    }

    /** The watchdog or its clock stops, or an agent that wakes gets a new deadline. */
    private static boolean mayProlongAFreeze(InjectedFault injected) {
        var fault = injected.fault();
        return fault instanceof Fault.DeadmanKilled
                || fault instanceof Fault.MachineStalled
                || fault instanceof Fault.ClockRate
                || fault instanceof Fault.AgentFrozen;
    }

    private void requireNoBlip(long atNanos, String what) {
        if (atNanos < observed.healedNanos() && blip().isPresent()) {
            violated(atNanos, what + " after an isolation within pg_failover_delay");
        }
    }

    /** The only fault so far but for the loss of orchestrators or clients, if it is an isolation that has ended within the delay. */
    private Optional<InjectedFault> blip() {
        var faults = observed.faults().all().stream()
                .filter(injected -> !(injected.fault() instanceof Fault.OrchestratorsDown)
                        && !(injected.fault() instanceof Fault.CutFromClients))
                .toList();
        return faults.stream()
                .filter(cut -> cut.fault() instanceof Fault.NodeCutOff)
                .findFirst()
                .filter(cut ->
                        faults.stream().allMatch(other -> other.equals(cut) || hidesFromOrchestrators(other, cut))
                                && cut.beganNanos() >= observed.builtNanos()
                                && delayNanos() >= 2 * SECOND
                                && cut.endedNanos() - cut.beganNanos() <= delayNanos());
    }

    /** Whether the orchestrators had lost that node before, so that the delay counts from its standbys' last WAL. */
    private static boolean hidesFromOrchestrators(InjectedFault earlier, InjectedFault cut) {
        return earlier.fault() instanceof Fault.CutFromOrchestrators
                && earlier.on().equals(cut.on())
                && cut.beganNanos() - earlier.beganNanos() >= CUTS_APART
                && cut.endedNanos() - cut.beganNanos() <= LAST_WAL_KNOWN;
    }

    private long delayNanos() {
        return observed.journal().filter(ClusterState::isQuorum).isPresent() ? declaredDelayNanos() : 0;
    }

    private long declaredDelayNanos() {
        return observed.journal()
                .flatMap(state -> state.settings().declared(NamedSetting.FAILOVER_DELAY))
                .flatMap(NamedSetting.FAILOVER_DELAY.parser())
                .orElse(Duration.ZERO)
                .toNanos();
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.ISOLATED_PRIMARIES_FREEZE, atNanos, what);
    }
}
