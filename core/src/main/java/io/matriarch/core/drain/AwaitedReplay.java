package io.matriarch.core.drain;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.drain.DrainOrder;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.Zones;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The WAL replay that clients would wait for once an operation has stopped the primary. It is unblocked and awaited beforehand, while the
 * primary still accepts writes.
 *
 * @param standbys those that have to replay all WAL before writes can resume
 * @param since when the wait began
 */
public record AwaitedReplay(Drain ofPrimary, List<InstanceId> standbys, Instant since) {

    private static final long AWAITED_BYTES = 16L << 20;

    /** A busy standby may never catch up, so a smaller backlog that outlasts the wait does not prevent the operation. */
    private static final long MOST_BYTES = 1L << 30;

    /** Empty unless a switchover, a major upgrade or a restart is about to stop the primary. */
    public static Optional<AwaitedReplay> in(DecisionContext context) {
        return ofSwitchover(context).or(() -> ofUpgrade(context)).or(() -> ofRestart(context));
    }

    /** The successor, and the standbys that its commits need. The old primary has nothing to replay. */
    private static Optional<AwaitedReplay> ofSwitchover(DecisionContext context) {
        var state = context.state();
        if (!(state.change().orElse(null) instanceof LeadershipChange.Switchover change && change.isBeingPrepared())) {
            return Optional.empty();
        }
        var drain = new Drain(context, change.operation(), change.from());
        var set = state.isQuorum() ? Zones.of(state).afterSwitchover(change.from(), change.to()) : StandbySet.NONE;
        var all = new AwaitedReplay(
                drain,
                context.members(
                        id -> id.equals(change.to()) || (set.standbys().contains(id) && !id.equals(change.from()))),
                change.startedAt());
        return Optional.of(all.holdsUp(set) ? all : new AwaitedReplay(drain, List.of(change.to()), change.startedAt()));
    }

    /** It lasts beyond the stop, because the primary's last WAL can cause a new conflict. */
    private static Optional<AwaitedReplay> ofUpgrade(DecisionContext context) {
        var state = context.state();
        return state.majorUpgrade().filter(AwaitedReplay::needsReplay).flatMap(upgrade -> {
            var primary = upgrade.plan().primary();
            var drain = new Drain(context, upgrade.operation(), primary);
            var standbys = context.members(id -> {
                var spec = state.instance(id).orElseThrow().spec();
                return !id.equals(primary)
                        && spec.delay().isEmpty()
                        && !spec.patroni().nostream();
            });
            return upgrade.phase() == UpgradePhase.REHEARSING && new StandbyReaders(drain, upgrade.since()).areAwaited()
                    ? Optional.empty()
                    : Optional.of(new AwaitedReplay(drain, standbys, upgrade.since()));
        });
    }

    private static boolean needsReplay(MajorUpgrade upgrade) {
        return upgrade.phase() == UpgradePhase.REHEARSING
                ? !upgrade.plan().dryRun()
                        && upgrade.result(upgrade.plan().primary(), UpgradeStep.REHEARSE)
                                .filter(result -> result.failure().isEmpty()
                                        && upgrade.plan().objectionTo(result).isEmpty())
                                .isPresent()
                : upgrade.phase() == UpgradePhase.STOPPING || upgrade.phase() == UpgradePhase.UPGRADING;
    }

    /** A standby reconnects only when it has replayed all that it has. That matters if commits need it. */
    private static Optional<AwaitedReplay> ofRestart(DecisionContext context) {
        var state = context.state();
        var set = state.standbys();
        return state.leader()
                .filter(_ -> state.isQuorum())
                .flatMap(leader -> state.instance(leader.instance()))
                .flatMap(primary -> primary.task()
                        .filter(task -> task.kind() == TaskKind.RESTART)
                        .map(task -> new AwaitedReplay(
                                new Drain(context, task.operation(), primary.id()),
                                List.copyOf(set.standbys()),
                                task.startedAt())))
                .filter(replay -> replay.holdsUp(set));
    }

    private boolean holdsUp(StandbySet set) {
        var ready = set.standbys().stream()
                .filter(id -> report(id).isPresent() && !isBehind(id))
                .count();
        return ready < set.acknowledgements();
    }

    /** Under {@code --no-terminate} no reader is ended while the operation can still be aborted. */
    public Optional<DrainOrder> orderFor(InstanceId id) {
        var mayTerminate = !ofPrimary.isTerminationForbidden()
                || ofPrimary.context().state().isOfflineForUpgrade();
        return report(id)
                .flatMap(AgentReport::clients)
                .filter(_ -> mayTerminate && standbys.contains(id) && isBlocked(id))
                .map(_ -> DrainOrder.unblockingReplay(ofPrimary.operation()));
    }

    /** The standbys that the drain still waits for. */
    List<InstanceId> awaited() {
        return isOverdue() ? List.of() : matching(this::isBehind);
    }

    /** Why the primary must not be stopped, once the wait is over. */
    Optional<String> obstacle() {
        return standbys.stream()
                .filter(_ -> isOverdue())
                .flatMap(id -> obstacleOn(id).stream())
                .findFirst();
    }

    private Optional<String> obstacleOn(InstanceId id) {
        if (isBlocked(id) && ofPrimary.isTerminationForbidden()) {
            return Optional.of(
                    "--no-terminate was given, and WAL replay on %s is paused or blocked by a query".formatted(id));
        }
        if (isStalled(id)) {
            return Optional.of("WAL replay on %s is stalled, and clients would wait for it".formatted(id));
        }
        return Optional.of(backlogBytes(id))
                .filter(bytes -> bytes > MOST_BYTES)
                .map(bytes -> "%s has %d MiB of WAL to replay, and clients would wait for it; the limit is %d MiB"
                        .formatted(id, bytes >> 20, MOST_BYTES >> 20));
    }

    private boolean isOverdue() {
        return ofPrimary.context().hasLasted(since, ofPrimary.longest());
    }

    private List<InstanceId> matching(Predicate<InstanceId> wanted) {
        return standbys.stream().filter(wanted).toList();
    }

    private boolean isBehind(InstanceId id) {
        return isBlocked(id) || isStalled(id) || backlogBytes(id) > AWAITED_BYTES;
    }

    private boolean isBlocked(InstanceId id) {
        return report(id).filter(report -> report.postgres().replayIsBlocked()).isPresent();
    }

    private boolean isStalled(InstanceId id) {
        return report(id)
                .flatMap(AgentReport::ailment)
                .equals(Optional.of(AgentReport.HealthCondition.REPLAY_STANDS_STILL));
    }

    private long backlogBytes(InstanceId id) {
        return report(id)
                .map(AgentReport::postgres)
                .flatMap(server ->
                        server.position().flatMap(end -> server.replayed().map(end::bytesAheadOf)))
                .orElse(0L);
    }

    private Optional<AgentReport> report(InstanceId id) {
        return ofPrimary.context().observed().node(id).currentReport();
    }
}
