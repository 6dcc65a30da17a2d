package io.matriarch.simulator.invariant;

import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import java.util.List;
import java.util.Optional;

/**
 * The cases in which a server may stay writable past its write deadline. Each is an {@link Exemption}, and is counted.
 */
public final class DeadlineExemptions {

    private static final long SECOND = 1_000_000_000L;

    /** How long a server may take to end once its agent kills it, at the most. */
    private static final long KILL_NANOS = SECOND / 2;

    /** The agent may first wait this long for the answer to an earlier keepalive. */
    private static final long OLD_ANSWER_NANOS = 2 * SECOND;

    /** The time that a new agent needs to hear from etcd and kill its server. */
    private static final long FIRST_ANSWER_NANOS = 3 * SECOND;

    /** The same where an orchestrator has to start the agent, which it tries every five seconds. */
    private static final long FIRST_CHECK_NANOS = 5 * SECOND + FIRST_ANSWER_NANOS;

    /** The time that an agent needs to replace a dead watchdog process. */
    private static final long REPLACED_NANOS = SECOND;

    /** The time that an agent, checking twice a second, needs to notice a manual promotion and kill the server. */
    private static final long SEEN_NANOS = SECOND + KILL_NANOS;

    private final ObservedState observed;
    private final StandbyDetachments revocations;
    private final LeaseTimings lease;

    public DeadlineExemptions(ObservedState observed, StandbyDetachments revocations, LeaseTimings lease) {
        this.observed = observed;
        this.revocations = revocations;
        this.lease = lease;
    }

    /**
     * Why {@code instance} may still be writable after its lease. Only what no process on its host can prevent counts:
     * the loss of the agent alone or of the watchdog process alone does not.
     */
    public Optional<String> exemption(InstanceId instance, long atNanos) {
        if (revocations.isDetached(instance)) {
            return Optional.of(Exemption.STANDBYS_DETACHED.reason());
        }
        if (atNanos - observed.keyDeletedNanos() <= lease.ttl().toNanos()) {
            return Optional.of(Exemption.LEADER_KEY_DELETED.reason());
        }
        if (isPromotedByHand(instance, atNanos) || isPromotedWithoutAnAgent(instance, atNanos)) {
            return Optional.of(Exemption.PROMOTED_BY_HAND.reason());
        }
        for (var injected : observed.faults().all()) {
            if (injected.hits(instance)) {
                if (injected.fault() instanceof Fault.MachineStalled
                        && isWithinPauseAftermath(injected, instance, atNanos)) {
                    return Optional.of(Exemption.MACHINE_PAUSED.reason());
                }
                if (injected.fault() instanceof Fault.ClockRate(var _, var rate)
                        && !isCoveredByTheMargin(rate)
                        && injected.wasActive(atNanos, clockAftermathNanos())) {
                    return Optional.of(Exemption.CLOCK_TOO_SLOW.reason());
                }
            }
        }
        return lostAgentAndWatchdog(instance, atNanos)
                ? Optional.of(Exemption.AGENT_AND_WATCHDOG_GONE.reason())
                : Optional.empty();
    }

    /** Whether {@code instance} was promoted manually and its agent has had no chance to notice yet. */
    public boolean isPromotedByHand(InstanceId instance, long atNanos) {
        if (observed.isHolder(instance) || observed.lostKeyByDeletion(instance)) {
            return false;
        }
        var promoted = promotionsByHand(instance, atNanos);
        return !promoted.isEmpty()
                && (promoted.getLast().wasActive(atNanos, SEEN_NANOS)
                        || isAgentInactive(instance, atNanos)
                        || observed.faults().all().stream()
                                .anyMatch(injected -> blocksHealthChecks(injected)
                                        && injected.hits(instance)
                                        && injected.wasActive(
                                                atNanos,
                                                preventsAgentStart(injected)
                                                        ? FIRST_CHECK_NANOS
                                                        : FIRST_ANSWER_NANOS)));
    }

    /** Whether the agent of {@code instance} was gone or stopped within one lease before, so that nothing checked its replication lag. */
    public boolean isLagUnchecked(InstanceId instance, long atNanos) {
        return observed.faults().all().stream()
                .filter(injected -> injected.fault() instanceof Fault.AgentKilled
                        || injected.fault() instanceof Fault.AgentFrozen
                        || preventsAgentStart(injected))
                .anyMatch(injected -> injected.hits(instance)
                        && injected.wasActive(atNanos, lease.ttl().toNanos()));
    }

    private List<InjectedFault> promotionsByHand(InstanceId instance, long atNanos) {
        return observed.faults().all().stream()
                .filter(injected -> injected.fault() instanceof Fault.PromotedByHand
                        && injected.hits(instance)
                        && injected.beganNanos() <= atNanos)
                .toList();
    }

    /**
     * Whether its agent had acquired the leader key and was lost before the promotion, which was then done manually.
     */
    private boolean isPromotedWithoutAnAgent(InstanceId instance, long atNanos) {
        return promotionsByHand(instance, atNanos).stream()
                .anyMatch(promotion -> observed.faults().all().stream()
                        .anyMatch(injected -> preventsAgentStart(injected)
                                && injected.hits(instance)
                                && injected.wasActive(promotion.beganNanos(), 0)
                                && injected.wasActive(atNanos, FIRST_CHECK_NANOS)));
    }

    private static boolean preventsAgentStart(InjectedFault injected) {
        return injected.fault() instanceof Fault.AgentBroken || injected.fault() instanceof Fault.LoginsBroken;
    }

    private static boolean blocksHealthChecks(InjectedFault injected) {
        return injected.fault() instanceof Fault.PostmasterHung
                || injected.fault() instanceof Fault.ConnectionsExhausted
                || injected.fault() instanceof Fault.AgentKilled
                || injected.fault() instanceof Fault.AgentFrozen
                || injected.fault() instanceof Fault.MachineStalled
                || preventsAgentStart(injected);
    }

    /**
     * Why {@code instance} may still be started as a primary: as {@link #exemption}, or its machine has resumed and not
     * heard from etcd yet.
     */
    public Optional<String> exemptionForStart(InstanceId instance, long atNanos) {
        return exemption(instance, atNanos)
                .or(() -> mayNotKnowOfPause(instance, atNanos)
                        ? Optional.of(Exemption.MACHINE_PAUSED.reason())
                        : Optional.empty());
    }

    /** Whether its agent may not know yet that its machine was paused and its lease has expired. */
    public boolean mayNotKnowOfPause(InstanceId instance, long atNanos) {
        return observed.faults().all().stream()
                .anyMatch(injected -> injected.fault() instanceof Fault.MachineStalled
                        && injected.hits(instance)
                        && injected.wasActive(atNanos, OLD_ANSWER_NANOS + awakeNanos()));
    }

    /**
     * Whether the watchdog process was killed while, or just before, the agent was gone or frozen, so that it was not
     * replaced.
     */
    private boolean lostAgentAndWatchdog(InstanceId instance, long atNanos) {
        return observed.watchdogGap(instance)
                .filter(alone -> alone.untilNanos() - alone.fromNanos() > REPLACED_NANOS)
                .filter(alone ->
                        alone.untilNanos() == ObservedState.NEVER || atNanos - alone.untilNanos() < FIRST_ANSWER_NANOS)
                .filter(alone -> isAgentInactive(instance, atNanos)
                        || observed.agentSinceNanos(instance).orElseThrow() > alone.fromNanos())
                .isPresent();
    }

    /** Whether {@code instance} has an exemption while another instance is the rightful primary. */
    public boolean isOutOfTurn(InstanceId instance, long atNanos) {
        return observed.rightfulPrimary()
                        .filter(leader -> !leader.equals(instance))
                        .isPresent()
                && exemption(instance, atNanos).isPresent();
    }

    /**
     * A paused machine's clock has missed the pause. Until its agent gets an answer from etcd, it and the watchdog
     * process run until the old deadline.
     */
    private boolean isWithinPauseAftermath(InjectedFault stall, InstanceId instance, long atNanos) {
        var authority = lease.ttl().minus(lease.margin()).toNanos() + KILL_NANOS;
        return stall.wasActive(atNanos, awakeNanos())
                || (stall.wasActive(atNanos, authority)
                        && (isAgentInactive(instance, atNanos)
                                || observed.faults().all().stream()
                                        .anyMatch(injected -> keepsFromEtcd(injected, instance)
                                                && injected.beganNanos() <= stall.endedNanos() + awakeNanos()
                                                && injected.wasActive(atNanos, awakeNanos()))));
    }

    /**
     * After a pause the agent learns from its next keepalive that the lease has expired, and then has to kill the
     * server.
     */
    private long awakeNanos() {
        return Math.max(SECOND, lease.renewEvery().toNanos()) + KILL_NANOS;
    }

    /** Whether the agent of {@code instance} is gone, has just been started, or is frozen. */
    private boolean isAgentInactive(InstanceId instance, long atNanos) {
        var since = observed.agentSinceNanos(instance);
        return since.isEmpty()
                || atNanos - since.get() < FIRST_ANSWER_NANOS
                || observed.faults().all().stream()
                        .anyMatch(injected -> injected.fault() instanceof Fault.AgentFrozen
                                && injected.hits(instance)
                                && injected.beganNanos() > since.get()
                                && injected.wasActive(atNanos, awakeNanos()));
    }

    /** Whether a fault may keep {@code instance} from reaching etcd. */
    public boolean isKeptFromEtcd(InstanceId instance, long atNanos) {
        return observed.faults().all().stream()
                .anyMatch(injected -> keepsFromEtcd(injected, instance) && injected.wasActive(atNanos, 0));
    }

    private static boolean keepsFromEtcd(InjectedFault injected, InstanceId instance) {
        var fault = injected.fault();
        var cut = fault instanceof Fault.CutFromEtcd
                || fault instanceof Fault.NodeCutOff
                || fault instanceof Fault.NodeHalfCutOff;
        return (cut && injected.hits(instance))
                || fault instanceof Fault.EtcdFrozen
                || fault instanceof Fault.EtcdQuorumLost
                || fault instanceof Fault.EtcdAmbiguous
                || fault instanceof Fault.EtcdLeaderChanged
                || fault instanceof Fault.NetworkLossy
                || fault instanceof Fault.NetworkSlow;
    }

    /** For this long after a clock is right again, deadlines computed with the wrong rate may still apply. */
    private long clockAftermathNanos() {
        return Math.max(
                6 * SECOND, lease.ttl().minus(lease.margin().multipliedBy(2)).toNanos());
    }

    /** Whether by a clock of that rate, too, PostgreSQL is killed before etcd's lease runs out. */
    private boolean isCoveredByTheMargin(double rate) {
        var authority = lease.ttl().minus(lease.margin()).toNanos();
        return authority / rate + KILL_NANOS <= lease.ttl().toNanos();
    }
}
