package io.matriarch.core.failover;

import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Whether the primary has to be replaced now, by which standby, and if not, why not. Pure: the same state, observations and time give the same
 * answer.
 *
 * <p>This class classifies the primary ({@link LeaderCondition}) and applies the rule of the durability mode: {@link AsyncFailover} or
 * {@link QuorumFailover}. Whatever is decided, the candidate's agent promotes only after it has acquired the leader key in etcd.
 */
public final class FailoverPolicy {

    /** The code of a wait for answers that are on their way. It is recorded only if no other event explains a long delay. */
    public static final String ASKING = FailoverRule.ASKING;

    private final ClusterState state;
    private final Leadership leader;
    private final Observations observed;
    private final Timings timings;
    private final Instant now;
    private final PrimaryConfirmation confirmation;

    private FailoverPolicy(ClusterState state, Leadership leader, Observations observed, Timings timings, Instant now) {
        this.state = state;
        this.leader = leader;
        this.observed = observed;
        this.timings = timings;
        this.now = now;
        this.confirmation = new PrimaryConfirmation(state, leader, observed, timings, now);
    }

    /** What to do about the primary as of {@code now}. */
    public static Assessment assess(ClusterState state, Observations observed, Instant now) {
        if (state.lifecycle() != Lifecycle.MANAGED
                || state.change().isPresent()
                || state.leader().isEmpty()) {
            return new Assessment.Nothing();
        }
        var leader = state.leader().get();
        return LeaderEvidence.withCause(
                new FailoverPolicy(state, leader, observed, Timings.of(state.settings()), now).assess(),
                observed.node(leader.instance()));
    }

    private Assessment assess() {
        var condition = LeaderCondition.of(state, leader, observed, timings, now);
        return switch (condition) {
            case LeaderCondition.Healthy _ ->
                confirmation.ofKeyHolder(condition).orElseGet(this::whenHealthy);
            case LeaderCondition.Pending _ -> new Assessment.Nothing();
            case LeaderCondition.Stopped stopped ->
                keyHolderOrPause(condition).orElseGet(() -> rule().whenStopped(stopped));
            case LeaderCondition.Unhealthy unhealthy ->
                keyHolderOrPause(condition).orElseGet(() -> delayed(rule().whenUnhealthy(unhealthy), condition));
            case LeaderCondition.Unreachable gone ->
                keyHolderOrPause(condition).orElseGet(() -> delayed(rule().whenUnreachable(gone), condition));
        };
    }

    private Assessment delayed(Assessment answer, LeaderCondition condition) {
        var delay = new DelayedFailover(state, leader, observed, timings, now);
        return delay.isInForce() && isWaitedFor(condition, delay) ? delay.applyTo(answer) : answer;
    }

    private static boolean isWaitedFor(LeaderCondition condition, DelayedFailover delay) {
        return switch (condition) {
            case LeaderCondition.Unreachable _ -> !delay.isKnownToBeDead();
            case LeaderCondition.Unhealthy unhealthy ->
                switch (unhealthy.cause()) {
                    case CUT_OFF_FROM_STANDBYS -> true;
                    case COMMITS_HANG, UNRESPONSIVE, STARTING_UP -> delay.hasReturned();
                    case DISK_FULL, EXITING -> false;
                };
            case LeaderCondition.Healthy _, LeaderCondition.Pending _, LeaderCondition.Stopped _ -> false;
        };
    }

    /** The quorum rule also holds after a change to async mode for as long as commits wait for standbys: until then the lease proves nothing. */
    private FailoverRule rule() {
        return state.isQuorum()
                        || (!state.isStandby()
                                && new SynchronousStandbys(state, leader, observed, timings, now).areRequired())
                ? new QuorumFailover(state, leader, observed, timings, now)
                : new AsyncFailover(state, leader, observed, timings, now);
    }

    /**
     * A pause suspends new decisions. A member that has acquired the leader key is primary already, by an earlier
     * decision.
     */
    private Optional<Assessment> keyHolderOrPause(LeaderCondition condition) {
        return confirmation.ofKeyHolder(condition).or(this::whenPaused);
    }

    private Optional<Assessment> whenPaused() {
        return state.paused()
                ? Optional.of(new Assessment.Wait(
                        "paused",
                        "the cluster is paused: automatic failover is suspended until `matriarch resume`",
                        List.of(),
                        new TreeSet<>()))
                : Optional.empty();
    }

    /** An aborted change may have left a higher epoch behind. The primary is then confirmed in the next one. */
    private Assessment whenHealthy() {
        return confirmation.isInCurrentEpoch()
                        || !observed.node(leader.instance()).isAttached()
                        || confirmation.awaitsEtcd()
                ? new Assessment.Nothing()
                : confirmation.ofPrimary(
                        List.of(LeaderEvidence.leaderKey(observed, now)),
                        new CandidateRanking(List.of(), List.of()),
                        "it remained leader throughout an aborted leader change");
    }

    /** The leader then needs a new epoch to accept writes: in its own it was a standby leader, whose key another member may take at any time. */
    public static boolean followsAbortedPromotion(ClusterState state) {
        return PrimaryConfirmation.followsAbortedPromotion(state);
    }

    /** The holder of the leader key in an epoch after the primary's. */
    public static Optional<InstanceId> laterKeyHolder(ClusterState state, Observations observed) {
        return PrimaryConfirmation.laterKeyHolder(state, observed);
    }

    /**
     * Why the primary may still accept writes although its agent cannot be told to stop it. Empty if its agent is
     * reachable, if its lease has to expire before a candidate can get the leader key, or if there is no such sign. No
     * force overrules this.
     */
    public static Optional<String> signsOfLife(
            ClusterState state, Leadership leader, Observations observed, Instant now) {
        return new Fencing(state, leader, observed, Timings.of(state.settings()), now).signsOfLife();
    }

    /** The primary's synchronous set, if enough of its standbys can be detached. */
    public static Optional<StoredStandbys> detachable(
            ClusterState state, Leadership leader, Observations observed, Instant now) {
        return new SynchronousStandbys(state, leader, observed, Timings.of(state.settings()), now).detachable();
    }

    /** How many standbys have to detach, and how many can. */
    public static String quorumExplanation(ClusterState state, Leadership leader, Observations observed, Instant now) {
        return new SynchronousStandbys(state, leader, observed, Timings.of(state.settings()), now).quorumExplanation();
    }

    /** Why the WAL of that member proves nothing about the commits that it has acknowledged. */
    public static Optional<String> objectionToWal(ClusterState state, Observations observed, InstanceId member) {
        return new WalTrust(state, observed).objection(member);
    }

    /** The evidence for a suspicion of the primary. */
    public static List<Evidence> evidenceOf(
            Leadership leader, LeaderCondition condition, Observations observed, Instant now) {
        return LeaderEvidence.of(leader, condition, observed, now);
    }

    /** The most WAL that any instance is known to have, or the primary to have had. */
    public static Lsn lastKnownEnd(ClusterState state, Observations observed) {
        return CandidateRanking.lastKnownEnd(state, observed);
    }
}
