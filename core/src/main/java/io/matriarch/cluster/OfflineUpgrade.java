package io.matriarch.cluster;

import io.matriarch.failover.Observations;
import io.matriarch.failover.Timings;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.MajorUpgrade;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.MajorUpgradeEnded;
import io.matriarch.protocol.event.StandbySetChosen;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradePlan;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The phases of a major upgrade in which the cluster accepts no writes. An instance is started only after its agent has confirmed which data
 * directory is in place. Until the new primary is told to start, every failure leads back to the old version with nothing lost.
 */
final class OfflineUpgrade {

    /** How long standbys may take to replay the last WAL; one that is slower is cloned. */
    static final Duration REPLAY_TIMEOUT = Duration.ofSeconds(30);

    /** How long clients wait for a standby to be linked; one that is slower rejoins later. */
    static final Duration LINK_TIMEOUT = Duration.ofSeconds(60);

    /** After this the failover policy takes over from a primary that has not started. */
    static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /** Ends the recorded reason of an abort where other standbys have shown that the primary's files are the right ones. */
    private static final String CLONING = " will be cloned, upgrade again after that";

    private final ClusterState state;
    private final MajorUpgrade upgrade;
    private final UpgradePlan plan;
    private final InstanceId primary;
    private final Observations seen;
    private final Timings timings;
    private final Instant now;
    private final IdGenerator ids;

    OfflineUpgrade(ClusterState state, Observations seen, Instant now, IdGenerator ids) {
        this.state = state;
        this.upgrade = state.majorUpgrade().orElseThrow();
        this.plan = upgrade.plan();
        this.primary = plan.primary();
        this.seen = seen;
        this.timings = Timings.of(state.settings());
        this.now = now;
        this.ids = ids;
    }

    /** No file has been touched and the standbys run: as after an aborted switchover, the failover policy finds the next primary. */
    List<ClusterEvent> stopping() {
        if (state.change().isPresent()
                || !state.isLedBy(primary)
                || leader().epoch().equals(state.epoch())) {
            return giveUp("the agents failed over in the meantime");
        }
        var end = stopped(primary).flatMap(PostgresReport::position);
        if (end.isPresent()) {
            return List.of(move(UpgradePhase.UPGRADING)
                    .endingAt(end.get())
                    .order(List.of(primary), UpgradeStep.UPGRADE)
                    .at(now, "%s has stopped at %s; running pg_upgrade".formatted(primary, end.get())));
        }
        return isGone(primary) || hasLasted(timings.demotion().multipliedBy(2))
                ? giveUp(primary + " did not report its shutdown")
                : List.of();
    }

    private List<ClusterEvent> giveUp(String why) {
        return List.of(
                move(UpgradePhase.CLOSING).release(upgrade.held()).cleaning().at(now, "cleaning up"),
                new MajorUpgradeEnded(
                        upgrade.operation(), false, "the upgrade was aborted before pg_upgrade: " + why, now));
    }

    List<ClusterEvent> upgrading() {
        var result = upgrade.result(primary, UpgradeStep.UPGRADE);
        var failure = result.flatMap(StepResult::failure);
        if (failure.isPresent()) {
            return abort("pg_upgrade failed: " + failure.get());
        }
        if (isGone(primary)) {
            return abort(primary + " became unreachable");
        }
        if (!upgrade.held().containsAll(standbys())) {
            return standbys().stream().allMatch(this::needsNoMoreWal) || hasLasted(REPLAY_TIMEOUT)
                    ? List.of(move(UpgradePhase.UPGRADING).hold(standbys()).at(now, "shutting down the standbys"))
                    : List.of();
        }
        if (result.isEmpty()) {
            return List.of();
        }
        return List.of(move(UpgradePhase.LINKING)
                .order(followers(), UpgradeStep.LINK)
                .order(plan.fallback().stream().toList(), UpgradeStep.VERIFY)
                .at(now, "upgrading the standbys with hard links"));
    }

    /** A delayed standby cannot replay to the end, and is cloned. */
    private boolean needsNoMoreWal(InstanceId id) {
        return isGone(id)
                || state.instance(id).orElseThrow().spec().delay().isPresent()
                || seen.node(id)
                        .word()
                        .flatMap(report -> report.postgres().replayed())
                        .filter(this::isAtEnd)
                        .isPresent();
    }

    private boolean isAtEnd(Lsn position) {
        return upgrade.endOfWal().filter(position::isAtLeast).isPresent();
    }

    List<ClusterEvent> linking() {
        if (isGone(primary)) {
            return abort(primary + " became unreachable");
        }
        if (upgrade.failure().isPresent()) {
            return abort(upgrade.failure().get());
        }
        if (!upgrade.orders().keySet().stream().allMatch(this::isGone) && !hasLasted(LINK_TIMEOUT)) {
            return List.of();
        }
        var unverified = plan.fallback().filter(id -> !upgrade.hasDone(id, UpgradeStep.VERIFY));
        if (unverified.isPresent()) {
            return abort("the fallback %s could not be verified: %s"
                    .formatted(unverified.get(), failureOf(unverified.get(), UpgradeStep.VERIFY)));
        }
        var linked = followers().stream()
                .filter(id -> upgrade.hasDone(id, UpgradeStep.LINK))
                .toList();
        var acknowledgers =
                state.standbys().standbys().stream().filter(linked::contains).toList();
        if (!state.standbys().isEmpty() && acknowledgers.isEmpty()) {
            return abort(
                    "no synchronous standby could be upgraded, so no commit would be acknowledged" + linkFailures());
        }
        if (isPrimaryInDoubt()) {
            return abort("no standby has the same files as the primary" + linkFailures());
        }
        // The next step cannot be undone, so it is not taken on a report from before a restart of the orchestrator.
        if (seen.node(primary).word().isEmpty() || seen.key() instanceof LeaderKey.Unknown) {
            return List.of();
        }
        var start = move(UpgradePhase.STARTING)
                .inNextEpoch(seen)
                .ledBy(primary, upgrade.upgraded().orElseThrow().system(), plan.to(), new Timeline(1))
                .at(now, "starting %s on PostgreSQL %s".formatted(primary, plan.to()));
        return withStandbys(start, StandbySet.of(acknowledgers));
    }

    private boolean hasMatchingCandidate() {
        return standbys().stream()
                .anyMatch(id ->
                        matches(id) && state.instance(id).orElseThrow().spec().mayLead());
    }

    /** Whether a standby's data differ from the primary's, and no other standby shows which copy is wrong. */
    private boolean isPrimaryInDoubt() {
        return standbys().stream().anyMatch(this::hasMismatch)
                && standbys().stream().noneMatch(id -> matches(id) || hasResult(id, StepResult::foundOtherFormat));
    }

    private boolean matches(InstanceId id) {
        return upgrade.hasDone(id, UpgradeStep.LINK) || upgrade.hasDone(id, UpgradeStep.VERIFY);
    }

    private boolean hasResult(InstanceId id, Predicate<StepResult> wanted) {
        return Optional.ofNullable(upgrade.results().get(id)).filter(wanted).isPresent();
    }

    private boolean hasMismatch(InstanceId id) {
        return hasResult(id, StepResult::foundMismatch);
    }

    private String linkFailures() {
        return followers().stream()
                .filter(id -> !upgrade.hasDone(id, UpgradeStep.LINK))
                .map(id -> "; %s: %s".formatted(id, failureOf(id, UpgradeStep.LINK)))
                .collect(Collectors.joining());
    }

    private String failureOf(InstanceId id, UpgradeStep step) {
        return upgrade.result(id, step).flatMap(StepResult::failure).orElse("its agent has not answered");
    }

    private List<ClusterEvent> withStandbys(MajorUpgradeAdvanced start, StandbySet standbys) {
        return state.isQuorum() && !standbys.equals(state.standbys())
                ? List.of(start, new StandbySetChosen(start.epoch(), standbys, "major upgrade", now))
                : List.of(start);
    }

    List<ClusterEvent> starting() {
        return whenStarted(UpgradePhase.ANALYZING, plan.to(), UpgradeStep.LINK)
                .map(move -> List.<ClusterEvent>of(move.order(List.of(primary), UpgradeStep.ANALYZE)
                        .at(now, outcomeOfStart(plan.to()) + "; starting the standbys and running ANALYZE")))
                .orElse(List.of());
    }

    /** Releases the instances that have done {@code step}, once the leader accepts writes or is left to the failover policy. */
    private Optional<UpgradeMove> whenStarted(UpgradePhase next, int version, UpgradeStep step) {
        var timeline = startedOn();
        if (timeline.isEmpty() && !isGone(leader().instance()) && !hasLasted(START_TIMEOUT)) {
            return Optional.empty();
        }
        var move = move(next)
                .release(upgrade.held().stream()
                        .filter(id -> upgrade.hasDone(id, step))
                        .toList());
        return Optional.of(timeline.map(
                        own -> move.ledBy(leader().instance(), state.system().orElseThrow(), version, own))
                .orElseGet(() -> move.failing(outcomeOfStart(version))));
    }

    private Optional<Timeline> startedOn() {
        return seen.node(leader().instance())
                .word()
                .filter(report -> report.servesWrites() && report.heldEpoch().equals(Optional.of(state.epoch())))
                .flatMap(report -> report.postgres().timeline());
    }

    private String outcomeOfStart(int version) {
        var leader = leader().instance();
        if (startedOn().isPresent()) {
            return "%s is primary on PostgreSQL %s".formatted(leader, version);
        }
        var why = seen.node(leader).word().map(report -> report.obstacle().orElse("its agent reports no error"));
        return "%s did not start on PostgreSQL %s: %s"
                .formatted(leader, version, why.orElse("its agent is unreachable"));
    }

    /** A standby that differs is cloned on the old version if others match the primary, and can acknowledge its commits or replace it. */
    List<ClusterEvent> abort(String why) {
        var differing = standbys().stream().filter(this::hasMismatch).toList();
        if (differing.isEmpty()) {
            return abort(why, List.of());
        }
        var matching = standbys().stream().filter(this::matches).toList();
        var areEnough = isGone(primary)
                ? hasMatchingCandidate()
                : !matching.isEmpty()
                        && state.standbys().count(matching) >= state.standbys().acknowledgements();
        var names = UpgradeMove.names(differing);
        return areEnough
                ? abort(why + "; " + names + CLONING, differing)
                : abort(
                        "%s; if the primary's files are sound, run `matriarch reinit` for %s and upgrade again"
                                .formatted(why, names),
                        differing());
    }

    /** The members {@code differing} have nothing to undo. They keep their result, and so are not promoted. */
    private List<ClusterEvent> abort(String why, List<InstanceId> differing) {
        var all = state.instances().keySet();
        return List.of(move(UpgradePhase.ABORTING)
                .inNextEpoch(seen)
                .failing(why)
                .hold(all)
                .order(all.stream().filter(id -> !differing.contains(id)).toList(), UpgradeStep.UNDO)
                .at(
                        now,
                        "aborting: " + why
                                + (differing.isEmpty()
                                        ? ""
                                        : ". If %s is lost, %s takes over only after `matriarch upgrade %s --rollback`"
                                                .formatted(primary, UpgradeMove.names(differing), state.name()))));
    }

    /**
     * The old primary has stored an epoch in which it stays stopped, so it is fenced even if it cannot be reached. Another instance replaces it
     * only if it has all its WAL.
     */
    List<ClusterEvent> aborting() {
        if (upgrade.hasDone(primary, UpgradeStep.UNDO)) {
            return restart(restartOn(primary, leader().timeline()), primary);
        }
        if (upgrade.orders().containsKey(primary) && !isGone(primary)) {
            return List.of();
        }
        return standbys().stream()
                .filter(id ->
                        state.instance(id).orElseThrow().spec().mayLead() && upgrade.hasDone(id, UpgradeStep.UNDO))
                .filter(id -> stopped(id)
                        .flatMap(PostgresReport::position)
                        .filter(this::isAtEnd)
                        .isPresent())
                .findFirst()
                .map(id -> restart(restartOn(id, unusedTimeline()), id))
                .orElseGet(() -> hasMismatch(primary) && standbys().stream().allMatch(this::cannotTakeOver)
                        ? restart(restartOn(primary, leader().timeline()), primary)
                        : List.of());
    }

    /** The promotion of a standby with other data would have the primary rewound to it, so only an operator can ask for that. */
    Optional<List<ClusterEvent>> admitDiffering() {
        var isPrimaryOut =
                isGone(primary) || hasResult(primary, result -> result.failure().isPresent());
        return Optional.of(differing())
                .filter(differing -> isPrimaryOut && !differing.isEmpty())
                .map(differing -> List.of(move(UpgradePhase.ABORTING)
                        .order(differing, UpgradeStep.UNDO)
                        .at(now, "an operator allows the promotion of " + UpgradeMove.names(differing))));
    }

    /** The standbys whose data were found to differ from the primary's. */
    private List<InstanceId> differing() {
        return standbys().stream()
                .filter(id -> hasResult(
                        id,
                        result -> result.foundMismatch()
                                && !result.foundOtherFormat()
                                && result.step() != UpgradeStep.UNDO))
                .toList();
    }

    /** Whether waiting for it could keep the cluster offline for ever. */
    private boolean cannotTakeOver(InstanceId id) {
        return !state.instance(id).orElseThrow().spec().mayLead()
                || hasResult(id, result -> result.failure().isPresent())
                || hasLasted(START_TIMEOUT)
                || stopped(id)
                        .flatMap(PostgresReport::position)
                        .filter(position -> !isAtEnd(position))
                        .isPresent();
    }

    /**
     * A primary that cannot be reached has no authority left once all others have stopped, so that none acknowledges its commits, and its
     * lease has expired.
     */
    List<ClusterEvent> rollingBack() {
        var leader = leader().instance();
        var running = state.instances().keySet().stream()
                .filter(id -> stopped(id).isEmpty())
                .toList();
        var isFenced = running.contains(leader)
                ? running.size() == 1
                        && isGone(leader)
                        && seen.key() instanceof LeaderKey.Absent
                        && hasLasted(timings.demotion().plus(timings.lease().ttl()))
                : running.stream().allMatch(this::isGone);
        var fallback = plan.fallback().orElseThrow();
        if (!isFenced || running.contains(fallback)) {
            return List.of();
        }
        var others = state.instances().keySet().stream()
                .filter(id -> !id.equals(fallback))
                .toList();
        return restart(restartOn(fallback, unusedTimeline()).order(others, UpgradeStep.SET_ASIDE), fallback);
    }

    private UpgradeMove restartOn(InstanceId id, Timeline timeline) {
        // A member that still has a mismatch as its result afterwards is cloned.
        var keeping = upgrade.failure().filter(why -> why.endsWith(CLONING)).isPresent()
                ? List.<InstanceId>of()
                : differing();
        return move(UpgradePhase.RESTARTING)
                .inNextEpoch(seen)
                .order(keeping, UpgradeStep.UNDO)
                .ledBy(id, upgrade.oldSystem(), plan.from(), timeline);
    }

    private List<ClusterEvent> restart(UpgradeMove move, InstanceId id) {
        var all = state.instances().values().stream()
                .filter(instance ->
                        instance.spec().mayAcknowledge() && !instance.id().equals(id))
                .map(InstanceState::id)
                .filter(other -> Relays.of(state, other).isEmpty())
                .toList();
        var keepsStandbys = state.isLedBy(id) || state.standbys().isEmpty() || all.isEmpty();
        return withStandbys(
                move.at(now, "starting %s as primary on PostgreSQL %s".formatted(id, plan.from())),
                keepsStandbys ? state.standbysUnder(id) : StandbySet.of(all));
    }

    /** The numbers of the old system stay spent after the upgrade. */
    private Timeline unusedTimeline() {
        return new Timeline(state.spentTimeline().orElse(leader().timeline()).value() + 1);
    }

    List<ClusterEvent> restarting() {
        var isRollback = !upgrade.operation().equals(upgrade.id());
        return whenStarted(UpgradePhase.CLOSING, plan.from(), isRollback ? UpgradeStep.SET_ASIDE : UpgradeStep.UNDO)
                .map(move -> {
                    var outcome = outcomeOfStart(plan.from());
                    var events =
                            new ArrayList<ClusterEvent>(List.of(move.cleaning().at(now, outcome)));
                    var succeeded = isRollback && startedOn().isPresent();
                    if (succeeded) {
                        MajorUpgradeProgress.fullBackup(state, ids, now).ifPresent(events::add);
                    }
                    var summary = isRollback
                            ? "rolled back: %s, and the other members are cloned from it%s"
                                    .formatted(outcome, MajorUpgradeProgress.inventoryAdvice(plan.from()))
                            : "the upgrade was aborted, and %s: %s"
                                    .formatted(outcome, upgrade.failure().orElse("") + damageWarning());
                    events.add(new MajorUpgradeEnded(upgrade.operation(), succeeded, summary, now));
                    return List.copyOf(events);
                })
                .orElse(List.of());
    }

    private String damageWarning() {
        return hasMismatch(leader().instance())
                ? "; no standby could take over, and the files written after linking may be damaged: check them with pg_amcheck"
                : "";
    }

    private Leadership leader() {
        return state.leader().orElseThrow();
    }

    private List<InstanceId> standbys() {
        return state.instances().keySet().stream()
                .filter(id -> !id.equals(primary))
                .toList();
    }

    /** The standbys that are upgraded with the primary. */
    private List<InstanceId> followers() {
        return standbys().stream()
                .filter(id -> !plan.fallback().equals(Optional.of(id)))
                .toList();
    }

    /** Its server, if its agent has stored the current epoch and says that it is stopped. */
    private Optional<PostgresReport> stopped(InstanceId id) {
        return seen.node(id)
                .word()
                .filter(report -> report.accepted().equals(state.epoch()))
                .map(AgentReport::postgres)
                .filter(PostgresReport::isStopped);
    }

    /** An orchestrator that has just started gives its connections longer. */
    private boolean isGone(InstanceId id) {
        var node = seen.node(id);
        var patience = node.report().isPresent()
                ? timings.lease().ttl()
                : timings.lease().ttl().multipliedBy(3);
        return !node.isAttached() && !now.isBefore(node.contact().since().plus(patience));
    }

    private UpgradeMove move(UpgradePhase phase) {
        return new UpgradeMove(state, phase);
    }

    private boolean hasLasted(Duration time) {
        return hasLasted(upgrade, seen, time, now);
    }

    /** Of the phase; the time without an orchestrator does not count. */
    static boolean hasLasted(MajorUpgrade upgrade, Observations seen, Duration time, Instant now) {
        return !now.isBefore(
                Collections.max(List.of(upgrade.since(), seen.startedAt())).plus(time));
    }
}
