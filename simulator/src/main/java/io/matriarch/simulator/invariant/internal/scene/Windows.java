package io.matriarch.simulator.invariant.internal.scene;

import io.matriarch.protocol.agent.LeaseTimings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.Exemption;
import java.util.List;
import java.util.Optional;

/**
 * When a server may outlive its authority all the same: each reason is an {@link Exemption}, and is counted.
 */
public final class Windows {

    private static final long SECOND = 1_000_000_000L;

    /** How long a server may take to end once its agent kills it, at the most. */
    private static final long KILL_NANOS = SECOND / 2;

    /** So long that agent may first wait for the answer to a keepalive that it had sent before. */
    private static final long OLD_ANSWER_NANOS = 2 * SECOND;

    /** So long after it was started an agent has heard from etcd, and has killed its server. */
    private static final long FIRST_ANSWER_NANOS = 3 * SECOND;

    /** The same where an orchestrator has to start the agent, which it tries every five seconds. */
    private static final long FIRST_LOOK_NANOS = 5 * SECOND + FIRST_ANSWER_NANOS;

    /** So long it takes an agent that sees its deadman die until there is another. */
    private static final long REPLACED_NANOS = SECOND;

    /** So long it takes an agent that looks at its standby twice a second to see that this was promoted, and to kill it. */
    private static final long SEEN_NANOS = SECOND + KILL_NANOS;

    private final Scene scene;
    private final Revocations revocations;
    private final LeaseTimings lease;

    public Windows(Scene scene, Revocations revocations, LeaseTimings lease) {
        this.scene = scene;
        this.revocations = revocations;
        this.lease = lease;
    }

    /**
     * Why {@code instance} may still be writable although its lease is over. Only what no process on its host can prevent: an
     * agent that is gone or frozen is no reason, for its deadman lives; a deadman that is killed is none, for its agent replaces it.
     */
    public Optional<String> lapse(InstanceId instance, long atNanos) {
        if (revocations.isRevoked(instance)) {
            return Optional.of(Exemption.STANDBYS_DETACHED.reason());
        }
        if (atNanos - scene.keyDeletedNanos() <= lease.ttl().toNanos()) {
            return Optional.of(Exemption.LEADER_KEY_DELETED.reason());
        }
        if (isPromotedByHand(instance, atNanos) || isPromotedWithoutAnAgent(instance, atNanos)) {
            return Optional.of(Exemption.PROMOTED_BY_HAND.reason());
        }
        for (var trouble : scene.troubles().all()) {
            if (trouble.hits(instance)) {
                if (trouble.fault() instanceof Fault.MachineStalled && isFeltAwake(trouble, instance, atNanos)) {
                    return Optional.of(Exemption.MACHINE_PAUSED.reason());
                }
                if (trouble.fault() instanceof Fault.ClockRate(var _, var rate)
                        && !isCoveredByTheMargin(rate)
                        && trouble.isFelt(atNanos, reckonedWrongNanos())) {
                    return Optional.of(Exemption.CLOCK_TOO_SLOW.reason());
                }
            }
        }
        return isLeftAlone(instance, atNanos)
                ? Optional.of(Exemption.AGENT_AND_WATCHDOG_GONE.reason())
                : Optional.empty();
    }

    /**
     * Whether somebody has just promoted {@code instance} past everybody who knows who leads, or has and its agent could not see that: no
     * longer than until that has looked again.
     */
    public boolean isPromotedByHand(InstanceId instance, long atNanos) {
        if (scene.isHolder(instance) || scene.isRobbed(instance)) {
            return false;
        }
        var promoted = promotionsByHand(instance, atNanos);
        return !promoted.isEmpty()
                && (promoted.getLast().isFelt(atNanos, SEEN_NANOS)
                        || asksNobody(instance, atNanos)
                        || scene.troubles().all().stream()
                                .anyMatch(trouble -> keepsFromLooking(trouble)
                                        && trouble.hits(instance)
                                        && trouble.isFelt(
                                                atNanos,
                                                keepsAgentsAway(trouble) ? FIRST_LOOK_NANOS : FIRST_ANSWER_NANOS)));
    }

    /** Whether the agent of {@code instance} was gone or stopped within one lease before, so that nothing checked its replication lag. */
    public boolean isLagUnchecked(InstanceId instance, long atNanos) {
        return scene.troubles().all().stream()
                .filter(trouble -> trouble.fault() instanceof Fault.AgentKilled
                        || trouble.fault() instanceof Fault.AgentFrozen
                        || keepsAgentsAway(trouble))
                .anyMatch(trouble -> trouble.hits(instance)
                        && trouble.isFelt(atNanos, lease.ttl().toNanos()));
    }

    private List<Trouble> promotionsByHand(InstanceId instance, long atNanos) {
        return scene.troubles().all().stream()
                .filter(trouble -> trouble.fault() instanceof Fault.PromotedByHand
                        && trouble.hits(instance)
                        && trouble.beganNanos() <= atNanos)
                .toList();
    }

    /** Whether its agent had taken the leader key and was lost before it could promote it and guard it, and somebody did so by hand. */
    private boolean isPromotedWithoutAnAgent(InstanceId instance, long atNanos) {
        return promotionsByHand(instance, atNanos).stream()
                .anyMatch(promotion -> scene.troubles().all().stream()
                        .anyMatch(trouble -> keepsAgentsAway(trouble)
                                && trouble.hits(instance)
                                && trouble.isFelt(promotion.beganNanos(), 0)
                                && trouble.isFelt(atNanos, FIRST_LOOK_NANOS)));
    }

    private static boolean keepsAgentsAway(Trouble trouble) {
        return trouble.fault() instanceof Fault.AgentBroken || trouble.fault() instanceof Fault.LoginsBroken;
    }

    private static boolean keepsFromLooking(Trouble trouble) {
        return trouble.fault() instanceof Fault.PostmasterHung
                || trouble.fault() instanceof Fault.ConnectionsExhausted
                || trouble.fault() instanceof Fault.AgentKilled
                || trouble.fault() instanceof Fault.AgentFrozen
                || trouble.fault() instanceof Fault.MachineStalled
                || keepsAgentsAway(trouble);
    }

    /** Why {@code instance} may still be started as a primary: as {@link #lapse}, and while it has not heard from etcd since it woke up. */
    public Optional<String> lapseOfAStart(InstanceId instance, long atNanos) {
        return lapse(instance, atNanos)
                .or(() -> mayNotKnowThatItStoodStill(instance, atNanos)
                        ? Optional.of(Exemption.MACHINE_PAUSED.reason())
                        : Optional.empty());
    }

    /** Whether the agent of {@code instance} may not know yet that its machine has stood still, and so that it leads no more. */
    public boolean mayNotKnowThatItStoodStill(InstanceId instance, long atNanos) {
        return scene.troubles().all().stream()
                .anyMatch(trouble -> trouble.fault() instanceof Fault.MachineStalled
                        && trouble.hits(instance)
                        && trouble.isFelt(atNanos, OLD_ANSWER_NANOS + awakeNanos()));
    }

    /** Whether the deadman was killed while the agent was gone or frozen, or shortly before, so that nobody replaced it. */
    private boolean isLeftAlone(InstanceId instance, long atNanos) {
        return scene.unwatched(instance)
                .filter(alone -> alone.untilNanos() - alone.fromNanos() > REPLACED_NANOS)
                .filter(alone -> alone.untilNanos() == Scene.NEVER || atNanos - alone.untilNanos() < FIRST_ANSWER_NANOS)
                .filter(alone -> asksNobody(instance, atNanos)
                        || scene.agentSinceNanos(instance).orElseThrow() > alone.fromNanos())
                .isPresent();
    }

    /** Whether {@code instance} is writable in such a window while it is another's turn. */
    public boolean isOutOfTurn(InstanceId instance, long atNanos) {
        return scene.rightful().filter(leader -> !leader.equals(instance)).isPresent()
                && lapse(instance, atNanos).isPresent();
    }

    /**
     * While nobody on it asks etcd, or etcd does not answer, a machine whose clock stood still goes on for what is left of its
     * authority: by that clock the deadman, too, waits for the deadline.
     */
    private boolean isFeltAwake(Trouble stall, InstanceId instance, long atNanos) {
        var authority = lease.ttl().minus(lease.margin()).toNanos() + KILL_NANOS;
        return stall.isFelt(atNanos, awakeNanos())
                || (stall.isFelt(atNanos, authority)
                        && (asksNobody(instance, atNanos)
                                || scene.troubles().all().stream()
                                        .anyMatch(trouble -> keepsFromEtcd(trouble, instance)
                                                && trouble.beganNanos() <= stall.endedNanos() + awakeNanos()
                                                && trouble.isFelt(atNanos, awakeNanos()))));
    }

    /**
     * The clock of a machine that stood still has not counted that, so its agent learns from etcd, with the next keepalive, that its
     * lease is over. The time of a kill comes on top.
     */
    private long awakeNanos() {
        return Math.max(SECOND, lease.renewEvery().toNanos()) + KILL_NANOS;
    }

    /** Whether the agent of {@code instance} is gone, has just been started, or is frozen. */
    private boolean asksNobody(InstanceId instance, long atNanos) {
        var since = scene.agentSinceNanos(instance);
        return since.isEmpty()
                || atNanos - since.get() < FIRST_ANSWER_NANOS
                || scene.troubles().all().stream()
                        .anyMatch(trouble -> trouble.fault() instanceof Fault.AgentFrozen
                                && trouble.hits(instance)
                                && trouble.beganNanos() > since.get()
                                && trouble.isFelt(atNanos, awakeNanos()));
    }

    /** Whether {@code instance} may ask etcd in vain. */
    public boolean isKeptFromEtcd(InstanceId instance, long atNanos) {
        return scene.troubles().all().stream()
                .anyMatch(trouble -> keepsFromEtcd(trouble, instance) && trouble.isFelt(atNanos, 0));
    }

    private static boolean keepsFromEtcd(Trouble trouble, InstanceId instance) {
        var fault = trouble.fault();
        var cut = fault instanceof Fault.CutFromEtcd
                || fault instanceof Fault.NodeCutOff
                || fault instanceof Fault.NodeHalfCutOff;
        return (cut && trouble.hits(instance))
                || fault instanceof Fault.EtcdFrozen
                || fault instanceof Fault.EtcdQuorumLost
                || fault instanceof Fault.EtcdAmbiguous
                || fault instanceof Fault.EtcdLeaderChanged
                || fault instanceof Fault.NetworkLossy
                || fault instanceof Fault.NetworkSlow;
    }

    /** So long after a clock runs right again what was reckoned by the wrong one may still hold. */
    private long reckonedWrongNanos() {
        return Math.max(
                6 * SECOND, lease.ttl().minus(lease.margin().multipliedBy(2)).toNanos());
    }

    /** Whether by a clock of that rate, too, PostgreSQL is killed before etcd's lease runs out. */
    private boolean isCoveredByTheMargin(double rate) {
        var authority = lease.ttl().minus(lease.margin()).toNanos();
        return authority / rate + KILL_NANOS <= lease.ttl().toNanos();
    }
}
