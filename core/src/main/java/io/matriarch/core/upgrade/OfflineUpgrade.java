package io.matriarch.core.upgrade;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.upgrade.LegacyEventTexts;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradePlan;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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

    private final ClusterState state;
    private final MajorUpgrade upgrade;
    private final UpgradePlan plan;
    private final InstanceId primary;
    private final Observations observed;
    private final Timings timings;
    private final Instant now;
    private final DecisionContext context;

    OfflineUpgrade(DecisionContext context) {
        this.state = context.state();
        this.upgrade = state.majorUpgrade().orElseThrow();
        this.plan = upgrade.plan();
        this.primary = plan.primary();
        this.observed = context.observed();
        this.timings = Timings.of(state.settings());
        this.now = context.now();
        this.context = context;
    }

    /**
     * No file has been touched and the standbys run, so on a failure the failover policy finds the next primary, as
     * after an aborted switchover.
     */
    List<ClusterEvent> stopping() {
        if (state.change().isPresent()
                || !state.isLedBy(primary)
                || leader().epoch().equals(state.epoch())) {
            return abortBeforeUpgrade("the agents failed over in the meantime");
        }
        var end = stopped(primary).flatMap(PostgresReport::position);
        if (end.isPresent()) {
            return List.of(move(UpgradePhase.UPGRADING)
                    .endingAt(end.get())
                    .order(List.of(primary), UpgradeStep.UPGRADE)
                    .at(now, "%s has stopped at %s; running pg_upgrade".formatted(primary, end.get())));
        }
        return isGone(primary) || isDue() ? abortBeforeUpgrade(primary + " did not report its shutdown") : List.of();
    }

    List<ClusterEvent> abortBeforeUpgrade(String why) {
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
        if (awaitsReplay()) {
            return standbys().stream().allMatch(this::needsNoMoreWal) || isDue()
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

    /** A delayed or nostream standby cannot replay to the end, and is cloned. */
    private boolean needsNoMoreWal(InstanceId id) {
        return isGone(id)
                || state.instance(id).orElseThrow().spec().delay().isPresent()
                || state.instance(id).orElseThrow().spec().patroni().nostream()
                || observed.node(id)
                        .currentReport()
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
        if (!upgrade.orders().keySet().stream().allMatch(this::isGone) && !isDue()) {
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
        if (NeededStandbys.areRequired(state) && acknowledgers.isEmpty()) {
            return abort(
                    "no synchronous standby could be upgraded, so no commit would be acknowledged" + linkFailures());
        }
        if (isPrimaryInDoubt()) {
            return abort("no standby has the same files as the primary" + linkFailures());
        }
        // The next step cannot be undone, so it is not taken on a report from before a restart of the orchestrator.
        if (observed.node(primary).currentReport().isEmpty() || observed.key() instanceof LeaderKey.Unknown) {
            return List.of();
        }
        var start = move(UpgradePhase.STARTING)
                .inNextEpoch(observed)
                .withPrimary(primary, upgrade.upgraded().orElseThrow().system(), plan.to(), new Timeline(1))
                .at(now, "starting %s on PostgreSQL %s".formatted(primary, plan.to()));
        return withStandbys(start, state.quorumOf(acknowledgers));
    }

    private boolean hasMatchingCandidate() {
        return standbys().stream()
                .anyMatch(id -> matches(id)
                        && HostEligibility.of(state, id).asCandidate().mayBePromoted());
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

    /** One write to the journal, so the primary never starts with a set that {@link #cannotAcknowledge} does not know. */
    List<ClusterEvent> withStandbys(MajorUpgradeAdvanced start, StandbySet standbys) {
        var reason = "major upgrade" + (standbys.isEmpty() ? LostHosts.ONE_COPY : "");
        return state.isQuorum() && !standbys.equals(state.standbys())
                ? List.of(start, new StandbySetChosen(start.epoch(), standbys, reason, now))
                : List.of(start);
    }

    /** Also after a rollback was cancelled. */
    List<ClusterEvent> starting() {
        var leader = leader().instance();
        if (UpgradeRollback.wasStarted(upgrade) && mayBeReplaced()) {
            var replacement = new UpgradeRollback(context, upgrade).withoutLostPrimary();
            if (replacement.isPresent()) {
                return replacement.get();
            }
        } else if (mayBeReplaced()) {
            return replaceLeader(
                    standbys(),
                    "%s became unreachable before it had acknowledged a commit on PostgreSQL %s"
                            .formatted(leader, plan.to()));
        }
        return whenStarted(UpgradePhase.ANALYZING, plan.to(), this::mayFollowNewVersion)
                .map(move -> List.<ClusterEvent>of(move.order(List.of(leader), UpgradeStep.ANALYZE)
                        .at(now, outcomeOfStart(plan.to()) + "; starting the standbys and running ANALYZE")))
                .orElse(List.of());
    }

    private boolean mayFollowNewVersion(InstanceId id) {
        return !upgrade.orders().containsKey(id)
                && !LostHosts.isUntouched(upgrade, id)
                && !hasResult(
                        id,
                        result -> result.step().needsStoppedServer()
                                && result.failure().isPresent());
    }

    /** Whether the starting primary needs the acknowledgement of standbys that are all still stopped. */
    boolean cannotAcknowledge() {
        return state.isQuorum()
                && !state.standbys().isEmpty()
                && upgrade.held().containsAll(state.standbys().standbys());
    }

    /** A lost primary that goes on renewing its lease is only cut off from the orchestrator. */
    private boolean mayBeReplaced() {
        var leader = leader().instance();
        return cannotAcknowledge()
                && isGone(leader)
                && (observed.key() instanceof LeaderKey.Absent
                        || !context.isUnreachableFor(
                                leader, timings.lease().ttl().multipliedBy(2)));
    }

    private List<ClusterEvent> replaceLeader(List<InstanceId> toUndo, String why) {
        return observed.key() instanceof LeaderKey.Absent
                ? List.of(move(UpgradePhase.ABORTING)
                        .inNextEpoch(observed)
                        .failing(why)
                        .hold(state.instances().keySet())
                        .order(toUndo.stream().filter(id -> !hasMismatch(id)).toList(), UpgradeStep.UNDO)
                        .at(now, "aborting: " + why))
                : List.of();
    }

    /**
     * Releases the instances that are {@code ready}, once the primary accepts writes or is left to the failover policy.
     */
    private Optional<UpgradeTransition> whenStarted(UpgradePhase next, int version, Predicate<InstanceId> ready) {
        var timeline = startedOn();
        if (timeline.isEmpty() && !isGone(leader().instance()) && !hasLasted(LostHosts.UPGRADE_START_TIMEOUT)) {
            return Optional.empty();
        }
        var move = move(next).release(upgrade.held().stream().filter(ready).toList());
        return Optional.of(timeline.map(own ->
                        move.withPrimary(leader().instance(), state.system().orElseThrow(), version, own))
                .orElseGet(() -> move.failing(outcomeOfStart(version))));
    }

    Optional<Timeline> startedOn() {
        return observed.node(leader().instance())
                .currentReport()
                .filter(report -> report.servesWrites() && report.heldEpoch().equals(Optional.of(state.epoch())))
                .flatMap(report -> report.postgres().timeline());
    }

    String outcomeOfStart(int version) {
        var leader = leader().instance();
        if (startedOn().isPresent()) {
            return "%s is primary on PostgreSQL %s".formatted(leader, version);
        }
        var why = observed.node(leader)
                .currentReport()
                .map(report -> report.obstacle().orElse("its agent reports no error"));
        return "%s did not start on PostgreSQL %s: %s"
                .formatted(leader, version, why.orElse("its agent is unreachable"));
    }

    /** A standby that differs is cloned on the old version if others match the primary, and can acknowledge its commits or replace it. */
    List<ClusterEvent> abort(String why) {
        var differing = standbys().stream().filter(this::hasMismatch).toList();
        if (differing.isEmpty()) {
            return abort(why, List.of(), false);
        }
        var matching = standbys().stream().filter(this::matches).toList();
        var areEnough = isGone(primary)
                ? hasMatchingCandidate()
                : !matching.isEmpty()
                        && (!NeededStandbys.areRequired(state)
                                || state.standbys().count(matching)
                                        >= state.standbys().acknowledgements());
        var names = MemberNames.names(differing);
        return areEnough
                ? abort(why + "; " + names + " will be cloned, upgrade again after that", differing, true)
                : abort(
                        "%s; if the primary's files are sound, run `matriarch reinit` for %s and upgrade again"
                                .formatted(why, names),
                        differing(),
                        false);
    }

    /** The members {@code differing} have nothing to undo. They keep their result, and so are not promoted. */
    private List<ClusterEvent> abort(String why, List<InstanceId> differing, boolean clones) {
        var all = state.instances().keySet();
        return List.of(move(UpgradePhase.ABORTING)
                .inNextEpoch(observed)
                .failing(why)
                .cloningDiffering(clones)
                .hold(all)
                .order(all.stream().filter(id -> !differing.contains(id)).toList(), UpgradeStep.UNDO)
                .at(
                        now,
                        "aborting: " + why
                                + (differing.isEmpty()
                                        ? ""
                                        : ". If %s is lost, %s takes over only after `matriarch upgrade %s --rollback`"
                                                .formatted(primary, MemberNames.names(differing), state.name()))));
    }

    /**
     * The old primary has stored an epoch in which it stays stopped, so it is fenced even if it cannot be reached. Another instance replaces it
     * only if it has all its WAL.
     */
    List<ClusterEvent> aborting() {
        if (upgrade.hasDone(primary, UpgradeStep.UNDO) && !isGone(primary)) {
            return restart(restartOn(primary, leader().timeline()), primary);
        }
        if (upgrade.orders().containsKey(primary) && !isGone(primary)) {
            return List.of();
        }
        return standbys().stream()
                .filter(id -> HostEligibility.of(state, id).asCandidate().mayBePromoted()
                        && upgrade.hasDone(id, UpgradeStep.UNDO))
                .filter(id -> stopped(id)
                        .flatMap(PostgresReport::position)
                        .filter(this::isAtEnd)
                        .isPresent())
                .findFirst()
                .map(id -> restart(restartOn(id, unusedTimeline()), id))
                .orElseGet(() -> hasMismatch(primary)
                                && !isGone(primary)
                                && standbys().stream().allMatch(this::cannotTakeOver)
                        ? restart(restartOn(primary, leader().timeline()), primary)
                        : undoAgain());
    }

    /** The cause of a failure, such as a full disk, may have been removed. An agent repeats a step in a later epoch. */
    private List<ClusterEvent> undoAgain() {
        var failed = context.members(id -> !hasMismatch(id)
                && upgrade.result(id, UpgradeStep.UNDO)
                        .flatMap(StepResult::failure)
                        .isPresent());
        return failed.isEmpty() || !hasLasted(LostHosts.UPGRADE_START_TIMEOUT)
                ? List.of()
                : List.of(move(UpgradePhase.ABORTING)
                        .inNextEpoch(observed)
                        .order(failed, UpgradeStep.UNDO)
                        .at(now, "repeating the undo on " + MemberNames.names(failed)));
    }

    /** Ends an abort in which no member that answers is known to have all commits on the old version. */
    Optional<Ending> forceAbort() {
        if (!upgrade.orders().keySet().stream().allMatch(this::isGone)
                || (upgrade.hasDone(primary, UpgradeStep.UNDO) && !isGone(primary))) {
            return Optional.empty();
        }
        return onUpgradedPrimary()
                .or(this::onBestStandby)
                .or(() -> admitDiffering()
                        .map(events -> Ending.through(
                                upgrade.operation(),
                                events,
                                "whatever differs between the files of %s and those of %s"
                                        .formatted(primary, MemberNames.names(differing())))));
    }

    private Optional<Ending> onUpgradedPrimary() {
        return stopped(primary)
                .filter(_ -> upgrade.hasDone(primary, UpgradeStep.UPGRADE))
                .map(_ -> {
                    var set = LostHosts.synchronousAmong(state, primary, context.members(id -> !isGone(id)));
                    var start = move(UpgradePhase.STARTING)
                            .inNextEpoch(observed)
                            .order(standbys(), UpgradeStep.LINK)
                            .withPrimary(
                                    primary, upgrade.upgraded().orElseThrow().system(), plan.to(), new Timeline(1))
                            .at(
                                    now,
                                    "starting %s on PostgreSQL %s: %s"
                                            .formatted(primary, plan.to(), LostHosts.operatorStatement(context)));
                    return Ending.through(
                            upgrade.operation(),
                            withStandbys(start, set),
                            "the way back to PostgreSQL " + plan.from() + LostHosts.warning(context, set));
                });
    }

    private Optional<Ending> onBestStandby() {
        return standbys().stream()
                .filter(id -> upgrade.hasDone(id, UpgradeStep.UNDO))
                .flatMap(id -> stopped(id).flatMap(PostgresReport::position).map(end -> Map.entry(id, end)).stream())
                .max(Map.Entry.comparingByValue())
                .map(best -> {
                    var id = best.getKey();
                    var lacks = upgrade.endOfWal().orElseThrow().bytesAheadOf(best.getValue());
                    var loss = "the last %s bytes of WAL before the upgrade, which %s has not received"
                            .formatted(lacks, id);
                    var set = LostHosts.synchronousAmong(state, id, context.members(other -> !isGone(other)));
                    var move = restartOn(id, unusedTimeline());
                    var start = (lacks > 0 ? move.endingAt(best.getValue()).failing(loss) : move)
                            .at(
                                    now,
                                    "starting %s as primary on PostgreSQL %s: %s"
                                            .formatted(id, plan.from(), LostHosts.operatorStatement(context)));
                    return Ending.through(
                            upgrade.operation(),
                            withStandbys(start, set),
                            (lacks > 0 ? loss : "no commit") + LostHosts.warning(context, set));
                });
    }

    /** The promotion of a standby with other data would have the primary rewound to it, so only an operator can ask for that. */
    Optional<List<ClusterEvent>> admitDiffering() {
        var isPrimaryOut =
                isGone(primary) || hasResult(primary, result -> result.failure().isPresent());
        return Optional.of(differing())
                .filter(differing -> upgrade.phase() == UpgradePhase.ABORTING && isPrimaryOut && !differing.isEmpty())
                .map(differing -> List.of(move(UpgradePhase.ABORTING)
                        .order(differing, UpgradeStep.UNDO)
                        .at(now, "an operator allows the promotion of " + MemberNames.names(differing))));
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
        return !state.instance(id).orElseThrow().spec().mayBePromoted()
                || hasResult(id, result -> result.failure().isPresent())
                || hasLasted(LostHosts.UPGRADE_START_TIMEOUT)
                || stopped(id)
                        .flatMap(PostgresReport::position)
                        .filter(position -> !isAtEnd(position))
                        .isPresent();
    }

    private UpgradeTransition restartOn(InstanceId id, Timeline timeline) {
        // A member that still has a mismatch as its result afterwards is cloned.
        var keeping = upgrade.clonesDiffering()
                        .orElseGet(() -> LegacyEventTexts.clonesDiffering(
                                upgrade.failure().orElse("")))
                ? List.<InstanceId>of()
                : differing();
        return move(UpgradePhase.RESTARTING)
                .inNextEpoch(observed)
                .order(keeping, UpgradeStep.UNDO)
                .withPrimary(id, upgrade.oldSystem(), plan.from(), timeline);
    }

    /** A rollback that is not forced keeps the synchronous set. If it is aborted, the upgraded primary would inherit any other, and its failover would have to satisfy both. */
    List<ClusterEvent> restart(UpgradeTransition move, InstanceId id) {
        var all = LostHosts.synchronousAmong(state, id, context.members(_ -> true));
        var keepsStandbys = state.isLedBy(id)
                || upgrade.phase() == UpgradePhase.ROLLING_BACK
                || state.standbys().isEmpty()
                || all.isEmpty();
        return withStandbys(
                move.at(now, "starting %s as primary on PostgreSQL %s".formatted(id, plan.from())),
                keepsStandbys ? state.standbysAfterPromotionOf(id) : all);
    }

    /** The numbers of the old system stay spent after the upgrade. */
    Timeline unusedTimeline() {
        return new Timeline(state.spentTimeline().orElse(leader().timeline()).value() + 1);
    }

    List<ClusterEvent> restarting() {
        if (mayBeReplaced()) {
            return replaceLeader(
                    List.of(), leader().instance() + " became unreachable before it had acknowledged a commit");
        }
        var outcome = outcomeOfStart(plan.from());
        var summary = "the upgrade was aborted, and %s: %s"
                .formatted(outcome, upgrade.failure().orElse("") + damageWarning());
        return whenStarted(UpgradePhase.CLOSING, plan.from(), id -> upgrade.hasDone(id, UpgradeStep.UNDO))
                .map(move -> List.<ClusterEvent>of(
                        move.cleaning().at(now, outcome),
                        new MajorUpgradeEnded(upgrade.operation(), false, summary, now)))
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
    Optional<PostgresReport> stopped(InstanceId id) {
        return observed.node(id)
                .currentReport()
                .filter(report -> report.accepted().equals(state.epoch()))
                .map(AgentReport::postgres)
                .filter(PostgresReport::isStopped);
    }

    private boolean isGone(InstanceId id) {
        return context.isLost(id);
    }

    private UpgradeTransition move(UpgradePhase phase) {
        return new UpgradeTransition(state, phase);
    }

    private boolean hasLasted(Duration time) {
        return context.hasLasted(upgrade.since(), time);
    }

    private boolean isDue() {
        return new UpgradeOperation(context, upgrade).isDue(now);
    }

    boolean awaitsReplay() {
        return !upgrade.held().containsAll(standbys());
    }
}
