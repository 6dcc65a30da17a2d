package io.matriarch.core.backup;

import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.job.DrillHistory;
import io.matriarch.core.job.JobOperation;
import io.matriarch.core.time.Crontab;
import io.matriarch.protocol.backup.ArchiveHealth;
import io.matriarch.protocol.backup.BackupSchedule;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.CommandRefused;
import io.matriarch.protocol.job.SideJob;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Starts backups and drills when they are due. It lives as long as one orchestrator's actor: a time without one is
 * skipped.
 *
 * @param backupsAt up to when the schedule of backups has been carried out
 * @param orderedAt when it last started a backup
 */
public record BackupCalendar(CommandDecider decider, Instant backupsAt, Instant orderedAt, Instant drillsAt) {

    /** For the agent to report that it has begun the backup for which it asked. */
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(20);

    public record Step(BackupCalendar next, List<ClusterEvent> events) {}

    public static BackupCalendar from(CommandDecider decider, Instant now) {
        return new BackupCalendar(decider, now, Instant.MIN, now);
    }

    /** A time that the clock has jumped over is still due. */
    public BackupCalendar afterCorrection(Duration by) {
        return new BackupCalendar(
                decider, backupsAt, orderedAt.equals(Instant.MIN) ? orderedAt : orderedAt.plus(by), drillsAt);
    }

    /** What is refused because another operation runs stays due. */
    public Step advance(DecisionContext context) {
        var now = context.now();
        var backup = backup(context);
        if (backup.orElse(null) instanceof Decision.Accepted accepted) {
            return new Step(new BackupCalendar(decider, now, now, drillsAt), accepted.events());
        }
        var drill = drill(context);
        var waits = drill.orElse(null) instanceof Decision.Refused(Refusal.Busy _);
        return new Step(
                new BackupCalendar(decider, backup.isPresent() ? backupsAt : now, orderedAt, waits ? drillsAt : now),
                drill.filter(_ -> !waits)
                        .map(decision -> recorded(decision, now))
                        .orElse(List.of()));
    }

    private Optional<Decision> backup(DecisionContext context) {
        var state = context.state();
        var now = context.now();
        var needed = state.leader()
                .filter(leader -> !now.isBefore(leader.since().plus(BackupTimes.DELAY_AFTER_PROMOTION))
                        && !now.isBefore(orderedAt.plus(REPORT_TIMEOUT)))
                .flatMap(leader -> context.observed()
                        .node(leader.instance())
                        .storage()
                        .integrityOrNone()
                        .archive())
                .flatMap(ArchiveHealth::backupNeeded);
        return BackupTimes.due(state, context.observed(), backupsAt, orderedAt, now)
                .or(() -> needed.map(_ -> BackupType.INCR))
                .map(ClusterCommand.Backup::new)
                .map(command -> needed.map(why -> decider.decideAutomatic(context, command, why))
                        .orElseGet(() -> decider.decide(context, command)));
    }

    private Optional<Decision> drill(DecisionContext context) {
        var drills = new DrillHistory(context.state());
        return drills.declared()
                .schedule()
                .filter(_ -> !context.state().isStandby())
                .flatMap(times -> Crontab.last(times, context.now()))
                .filter(drillsAt::isBefore)
                .filter(_ -> JobOperation.in(context)
                        .noneMatch(job -> job.running().job().work() instanceof SideJob.Drill))
                .map(_ -> decider.decide(context, new ClusterCommand.StartJob(drills.next(), Optional.empty(), false)));
    }

    private static List<ClusterEvent> recorded(Decision drill, Instant now) {
        return switch (drill) {
            case Decision.Accepted accepted -> accepted.events();
            case Decision.Refused(var refusal) ->
                List.of(new CommandRefused("scheduled drill", refusal.code(), refusal.sentence(), now));
        };
    }

    /** The times from which {@link #advance} can order something although nothing else has changed. What was refused is due at once. */
    public Stream<Instant> deadlines(DecisionContext context) {
        var state = context.state();
        var now = context.now();
        if (backup(context).isPresent() || drill(context).isPresent()) {
            return Stream.of(now);
        }
        var pauses = Stream.concat(
                state.leader().stream().map(leader -> leader.since().plus(BackupTimes.DELAY_AFTER_PROMOTION)),
                Stream.of(orderedAt.plus(REPORT_TIMEOUT), orderedAt.plus(BackupTimes.RETRY_PAUSE)));
        var crontab = Stream.concat(
                state.settings().sidecars().backups().flatMap(BackupSpec::schedule).stream()
                        .flatMap(schedule -> schedule.entries().stream())
                        .map(BackupSchedule.Entry::times),
                new DrillHistory(state).declared().schedule().stream());
        return Stream.concat(pauses.filter(now::isBefore), crontab.flatMap(times -> Crontab.next(times, now).stream()));
    }
}
