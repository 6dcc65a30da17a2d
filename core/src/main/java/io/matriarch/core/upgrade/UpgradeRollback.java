package io.matriarch.core.upgrade;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.journal.JournalGap;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradePlan;
import io.matriarch.protocol.upgrade.UpgradeStep;
import io.matriarch.protocol.upgrade.UpgradedData;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The rollback of a major upgrade to its fallback. The upgraded members only stop until the fallback runs as primary, so the rollback
 * can be cancelled up to then.
 */
public final class UpgradeRollback {

    private final DecisionContext context;
    private final ClusterState state;
    private final Observations observed;
    private final Instant now;
    private final MajorUpgrade upgrade;
    private final UpgradePlan plan;
    private final OfflineUpgrade offline;

    public UpgradeRollback(DecisionContext context, MajorUpgrade upgrade) {
        this.context = context;
        this.state = context.state();
        this.observed = context.observed();
        this.now = context.now();
        this.upgrade = upgrade;
        this.plan = upgrade.plan();
        this.offline = new OfflineUpgrade(context);
    }

    /** In an offline phase: whether it belongs to a rollback, or to the way back from one. */
    static boolean wasStarted(MajorUpgrade upgrade) {
        return !upgrade.operation().equals(upgrade.id());
    }

    /** Why it cannot start. A fallback that is being linked has never run the new version, so that can still be undone. */
    Optional<String> obstacle() {
        var fallback = plan.fallback()
                .filter(upgrade::holds)
                .filter(id -> state.instance(id).flatMap(InstanceState::task).isEmpty())
                .filter(id -> upgrade.orders().get(id) != UpgradeStep.DISCARD
                        && upgrade.result(id, UpgradeStep.DISCARD).isEmpty());
        if (fallback.isEmpty()) {
            return Optional.of("its upgrade has no fallback; only a backup has the data of PostgreSQL " + plan.from());
        }
        if (observed.key() instanceof LeaderKey.Unknown) {
            return Optional.of("etcd is unreachable");
        }
        var isIntact = observed.node(fallback())
                .currentReport()
                .filter(report -> plan.reversible()
                        || !LostHosts.isUntouched(upgrade, fallback())
                        || report.postgres().system().equals(Optional.of(upgrade.oldSystem())))
                .isPresent();
        return isIntact
                ? Optional.empty()
                : Optional.of("the agent of the fallback %s is unreachable, or does not have the data of PostgreSQL %s"
                        .formatted(fallback(), plan.from()));
    }

    Ending start() {
        var why = "superseded by a rollback";
        var isAsVerified = plan.reversible() ? isFollowing() : LostHosts.isUntouched(upgrade, fallback());
        var operation = context.ids().next();
        var events = new ArrayList<>(abandoningLeaderChange(context, why));
        if (upgrade.phase() != UpgradePhase.UNCONFIRMED) {
            events.add(new MajorUpgradeEnded(upgrade.operation(), false, why, now));
        }
        events.add(new UpgradeTransition(state, UpgradePhase.ROLLING_BACK)
                .as(operation)
                .inNextEpoch(observed)
                .onlyOrdersOfHeld()
                .order(
                        isAsVerified ? List.of() : List.of(fallback()),
                        plan.reversible() ? UpgradeStep.FORCE : UpgradeStep.UNDO)
                .hold(state.instances().keySet())
                .at(
                        now,
                        "rolling back to %s, which %s: stopping all members"
                                .formatted(
                                        fallback(),
                                        plan.reversible() ? "may lack writes" : "lacks all writes since the upgrade")));
        return Ending.through(operation, events, loss());
    }

    /** If no server starts, one failover follows another, so there is no waiting for their end. */
    static List<ClusterEvent> abandoningLeaderChange(DecisionContext context, String why) {
        var state = context.state();
        return state
                .change()
                .or(() -> state.leader().flatMap(Leadership::unfinished))
                .flatMap(change -> OperationEndings.aborted(change, why, context.now()))
                .stream()
                .toList();
    }

    /** pg_upgrade continues the WAL a few segments after its old end, so the distance is an upper bound. */
    public String loss() {
        if (plan.reversible()) {
            return "the writes and the DDL that have not arrived at the fallback";
        }
        var bytes = observed.node(upgrade.phase().isOffline() ? upgrade.pooler() : leader())
                .currentReport()
                .flatMap(report -> report.postgres().position())
                .flatMap(end -> upgrade.endOfWal().map(end::bytesAheadOf));
        return "all writes since the upgrade"
                + bytes.map(" (at most %s bytes of WAL)"::formatted).orElse("");
    }

    /** How long a primary that cannot be told to stop may go on. */
    Duration fencingTime() {
        return context.timings().demotion().plus(context.timings().lease().ttl());
    }

    /** An unreachable primary is fenced once all others have stopped, so that none acknowledges its commits, and its lease has expired. */
    List<ClusterEvent> stopping() {
        if (isFallbackUnusable()) {
            return eventsOf(cancel("the fallback %s is unusable: %s"
                    .formatted(fallback(), failedUndo().orElse("its agent is unreachable"))));
        }
        var running = running();
        if (isFollowing() && running.stream().allMatch(this::isNotAwaited)) {
            // A primary sends its last commits while it shuts down.
            return List.of(new UpgradeTransition(state, UpgradePhase.ROLLING_BACK)
                    .order(List.of(fallback()), UpgradeStep.FORCE)
                    .at(now, "ending the link of " + fallback()));
        }
        var mayHavePrimary = running.contains(leader()) || (!running.isEmpty() && hasSupersededPromotion());
        var isFenced = running.stream().allMatch(context::isLost)
                && (!mayHavePrimary
                        || (running.size() == 1
                                && observed.key() instanceof LeaderKey.Absent
                                && context.hasLasted(upgrade.since(), fencingTime())));
        return isFenced && isFallbackReady() ? offline.restart(promotion(), fallback()) : List.of();
    }

    /** Whether the candidate of a change of primary had acquired the leader key when the rollback began. */
    private boolean hasSupersededPromotion() {
        return state.leader().orElseThrow().epoch().isBefore(observed.recordedEpoch());
    }

    /** A server that hangs in its shutdown has no lease either once the leader key is free. */
    private boolean isNotAwaited(InstanceId id) {
        return context.isLost(id)
                || (context.hasLasted(upgrade.since(), LostHosts.UPGRADE_START_TIMEOUT)
                        && observed.node(id)
                                .postgres()
                                .filter(PostgresReport::isWritable)
                                .isEmpty());
    }

    private List<InstanceId> running() {
        return context.members(id -> offline.stopped(id).isEmpty());
    }

    private boolean isFallbackReady() {
        return offline.stopped(fallback()).isPresent() && LostHosts.isUntouched(upgrade, fallback()) && !isFollowing();
    }

    private boolean isFollowing() {
        return plan.reversible() && upgrade.hasDone(fallback(), UpgradeStep.VERIFY);
    }

    /** A fallback that has followed the primary has used up a timeline in private. */
    private UpgradeTransition promotion() {
        var timeline = new Timeline(offline.unusedTimeline().value() + (plan.reversible() ? 1 : 0));
        var move = new UpgradeTransition(state, UpgradePhase.RESTARTING)
                .inNextEpoch(observed)
                .withPrimary(fallback(), upgrade.oldSystem(), plan.from(), timeline);
        return upgrade.hasDone(fallback(), UpgradeStep.OPEN) ? move : move.failing(loss());
    }

    List<ClusterEvent> restarting() {
        var outcome = offline.outcomeOfStart(plan.from());
        var timeline = offline.startedOn();
        if (timeline.isEmpty() && FirstClone.wasFallbackAbandoned(upgrade)) {
            return context.isLost(fallback()) && !isAnyRestoring() ? whenRestored() : List.of();
        }
        if (timeline.isEmpty()) {
            return hasFailedToStart() ? eventsOf(cancel(outcome)) : List.of();
        }
        var events = new ArrayList<ClusterEvent>();
        events.add(new UpgradeTransition(state, UpgradePhase.CLOSING)
                .withPrimary(fallback(), upgrade.oldSystem(), plan.from(), timeline.get())
                .order(upgrade.held(), UpgradeStep.SET_ASIDE)
                .at(now, outcome));
        MajorUpgradeProgress.fullBackup(state, context.ids(), now).ifPresent(events::add);
        events.add(new MajorUpgradeEnded(
                upgrade.operation(),
                true,
                "rolled back: %s, and the other members are cloned from it%s"
                        .formatted(outcome, MajorUpgradeProgress.inventoryAdvice(plan.from())),
                now));
        return events;
    }

    /** A member that is lost or could not put its upgraded data back may have had the newest, so then the operator decides. */
    private List<ClusterEvent> whenRestored() {
        var failed = context.members(id -> upgrade.result(id, UpgradeStep.LINK)
                .flatMap(StepResult::failure)
                .isPresent());
        if (failed.isEmpty()) {
            return context.members(context::isLost).equals(List.of(fallback())) ? eventsOf(force()) : List.of();
        }
        var why =
                "the data of PostgreSQL %s could not be put back on %s".formatted(plan.to(), MemberNames.names(failed));
        return newestUpgraded().isPresent()
                ? List.of()
                : List.of(
                        new UpgradeTransition(state, UpgradePhase.CLOSING)
                                .order(upgrade.held(), UpgradeStep.SET_ASIDE)
                                .at(now, why),
                        new MajorUpgradeEnded(upgrade.operation(), false, why, now));
    }

    private boolean isAnyRestoring() {
        return FirstClone.wasFallbackAbandoned(upgrade)
                && !context.members(id -> !context.isLost(id) && isRestoring(id))
                        .isEmpty();
    }

    private boolean isRestoring(InstanceId id) {
        return upgrade.orders().containsKey(id)
                || (upgrade.hasDone(id, UpgradeStep.LINK)
                        && offline.stopped(id).flatMap(PostgresReport::system).isEmpty());
    }

    private boolean hasFailedToStart() {
        return isFallbackUnusable() || context.hasLasted(upgrade.since(), LostHosts.UPGRADE_START_TIMEOUT);
    }

    private boolean isFallbackUnusable() {
        return context.isLost(fallback()) || failedUndo().isPresent();
    }

    private Optional<String> failedUndo() {
        return Stream.of(UpgradeStep.UNDO, UpgradeStep.OPEN, UpgradeStep.FORCE)
                .flatMap(step -> upgrade.result(fallback(), step).flatMap(StepResult::failure).stream())
                .findFirst();
    }

    /** A failover that the rollback superseded may have promoted a member that is unreachable now. */
    private boolean isLastPrimaryKnown() {
        return context.members(id -> !id.equals(fallback())
                                && observed.node(id).currentReport().isEmpty())
                        .isEmpty()
                || (upgrade.phase() == UpgradePhase.ROLLING_BACK
                        && !(observed.key() instanceof LeaderKey.Unknown)
                        && !hasSupersededPromotion());
    }

    /** Returns to the new version, if that loses no commit. */
    Optional<Ending> cancel(String why) {
        var fallbackHasNoCommit = upgrade.phase() == UpgradePhase.ROLLING_BACK || offline.cannotAcknowledge();
        return newestUpgraded()
                .filter(id -> fallbackHasNoCommit && id.equals(upgrade.pooler()) && isLastPrimaryKnown())
                .map(id -> {
                    var set =
                            LostHosts.synchronousAmong(state, id, context.members(other -> !other.equals(fallback())));
                    var keepsSet = upgrade.phase() == UpgradePhase.ROLLING_BACK || set.isEmpty();
                    return returning(
                            returnTo(id),
                            keepsSet ? state.standbysAfterPromotionOf(id) : set,
                            why,
                            "nothing; the cluster stays on PostgreSQL " + plan.to());
                });
    }

    /** Starts the primary again that was stopped for the fallback. Synchronous standbys stop meanwhile, for {@link #withoutLostPrimary}. */
    List<ClusterEvent> backToPrimary(String why) {
        var start = new UpgradeTransition(state, UpgradePhase.STARTING)
                .as(context.ids().next())
                .inNextEpoch(observed)
                .hold(state.standbys().standbys())
                .withPrimary(
                        leader(),
                        state.system().orElseThrow(),
                        plan.to(),
                        state.leader().orElseThrow().timeline());
        return returning(start, state.standbys(), why, Ending.NOTHING).events();
    }

    /**
     * After a cancellation whose primary was lost before it acquired the leader key. No failover could replace it, because etcd has no
     * synchronous set of its epoch. The standbys of its last set have every commit, and are still stopped.
     *
     * @return no event while its lease may run; empty if those standbys do not prove it
     */
    Optional<List<ClusterEvent>> withoutLostPrimary() {
        if (observed.key() instanceof LeaderKey.Unknown) {
            return Optional.of(List.<ClusterEvent>of())
                    .filter(_ -> !context.hasLasted(upgrade.since(), LostHosts.UPGRADE_START_TIMEOUT));
        }
        return observed.standbysOf(observed.recordedEpoch())
                .filter(stored -> observed.recordedEpoch().isBefore(state.epoch()) && hasLastSet(stored.record()))
                .flatMap(stored -> withEveryCommit(stored.record()))
                .map(id -> observed.key() instanceof LeaderKey.Absent ? replacingPrimaryBy(id) : List.of());
    }

    /** The record is the primary's own, or the fallback has inherited it by acquiring the key just before the cancellation. */
    private boolean hasLastSet(StandbyRecord record) {
        return JournalGap.lastHolder(observed)
                .filter(holder ->
                        holder.equals(fallback().value()) || (record.isSettled() && holder.equals(leader().value())))
                .isPresent();
    }

    private Optional<InstanceId> withEveryCommit(StandbyRecord record) {
        var timeline = Optional.of(state.leader().orElseThrow().timeline());
        var ends = new TreeMap<InstanceId, Lsn>();
        for (var id : record.current().standbys()) {
            offline.stopped(id)
                    .filter(server -> server.timeline().equals(timeline)
                            && FailoverPolicy.objectionToWal(state, observed, id)
                                    .isEmpty())
                    .flatMap(PostgresReport::position)
                    .ifPresent(end -> ends.put(id, end));
        }
        return ends.entrySet().stream()
                .filter(standby -> state.instance(standby.getKey())
                        .filter(member ->
                                new HostEligibility(state, member).asCandidate().mayBePromoted())
                        .isPresent())
                .max(Map.Entry.comparingByValue())
                .filter(best -> record.isFencedBy(ends.entrySet().stream()
                        .filter(other -> best.getValue().isAtLeast(other.getValue()))
                        .map(Map.Entry::getKey)
                        .toList()))
                .map(Map.Entry::getKey);
    }

    private List<ClusterEvent> replacingPrimaryBy(InstanceId id) {
        var start = startOn(id)
                .hold(List.of(leader()))
                .at(now, "%s is unreachable; starting %s on PostgreSQL %s".formatted(leader(), id, plan.to()));
        var others = context.members(other -> !other.equals(fallback()));
        return offline.withStandbys(start, LostHosts.synchronousAmong(state, id, others));
    }

    /** Goes on with the hosts that answer: with the fallback if it is among them, else with the new version. */
    Optional<Ending> force() {
        var reachable = context.members(id -> !context.isLost(id));
        var word = LostHosts.operatorStatement(context);
        var isKeyFree = observed.key() instanceof LeaderKey.Absent;
        if (upgrade.phase() == UpgradePhase.ROLLING_BACK && !isFallbackUnusable()) {
            var set = LostHosts.synchronousAmong(
                    state, fallback(), context.members(id -> offline.stopped(id).isPresent()));
            var start = promotion()
                    .at(now, "starting %s as primary on PostgreSQL %s: %s".formatted(fallback(), plan.from(), word));
            return Optional.of(Ending.through(
                            upgrade.operation(),
                            offline.withStandbys(start, set),
                            loss() + "; PostgreSQL has not stopped on " + MemberNames.names(running())
                                    + LostHosts.warning(context, set)))
                    .filter(_ -> isKeyFree
                            && isFallbackReady()
                            && !running().isEmpty()
                            && running().stream().allMatch(this::isNotAwaited));
        }
        return newestUpgraded()
                .filter(_ -> !isAnyRestoring() || context.hasLasted(upgrade.since(), LostHosts.UPGRADE_START_TIMEOUT))
                .filter(_ -> hasFailedToStart()
                        && (isKeyFree
                                || (observed.recordedEpoch().equals(state.epoch()) && !context.isLost(fallback()))))
                .map(id -> {
                    var set = LostHosts.synchronousAmong(
                            state,
                            id,
                            reachable.stream()
                                    .filter(other -> !other.equals(fallback()))
                                    .toList());
                    var loss = "the commits that %s lacks, such as any that %s has taken since the rollback"
                            .formatted(id, fallback());
                    return returning(
                            returnTo(id).failing(loss + ", are lost"),
                            set,
                            word,
                            loss + LostHosts.warning(context, set));
                });
    }

    /** The last primary, unless it is lost or a failover that the rollback superseded has promoted another member. */
    private Optional<InstanceId> newestUpgraded() {
        var system = upgrade.upgraded().map(UpgradedData::system);
        return context.members(id -> !id.equals(fallback()) && !upgrade.orders().containsKey(id)).stream()
                .filter(id -> observed.node(id)
                        .currentReport()
                        .flatMap(report -> report.postgres().system())
                        .equals(system))
                .max(Comparator.comparing(this::timelineOf)
                        .thenComparing(upgrade.pooler()::equals)
                        // A stopped server reports no position, and no role unless it is a standby.
                        .thenComparing(id -> observed.node(id)
                                .postgres()
                                .flatMap(PostgresReport::role)
                                .isEmpty())
                        .thenComparing(id -> observed.node(id).position().orElse(Lsn.ZERO)));
    }

    private Timeline timelineOf(InstanceId id) {
        return observed.node(id).postgres().flatMap(PostgresReport::timeline).orElse(new Timeline(1));
    }

    private UpgradeTransition returnTo(InstanceId id) {
        return startOn(id).as(context.ids().next());
    }

    private UpgradeTransition startOn(InstanceId id) {
        return new UpgradeTransition(state, UpgradePhase.STARTING)
                .inNextEpoch(observed)
                .hold(List.of(fallback()))
                .withPrimary(
                        id,
                        upgrade.upgraded().orElseThrow().system(),
                        plan.to(),
                        id.equals(upgrade.pooler()) ? timelineOf(id) : offline.unusedTimeline());
    }

    private Ending returning(UpgradeTransition move, StandbySet standbys, String why, String loses) {
        var start = move.at(now, "returning to PostgreSQL " + plan.to());
        return Ending.through(start.operation(), offline.withStandbys(start, standbys), loses)
                .after(List.of(
                        new MajorUpgradeEnded(upgrade.operation(), false, "the rollback was cancelled: " + why, now)));
    }

    private static List<ClusterEvent> eventsOf(Optional<Ending> ending) {
        return ending.map(Ending::events).orElse(List.of());
    }

    private InstanceId fallback() {
        return plan.fallback().orElseThrow();
    }

    private InstanceId leader() {
        return state.leader().orElseThrow().instance();
    }
}
