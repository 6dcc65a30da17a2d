package io.matriarch.recovery.internal;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A stretch of time to which a cluster can be restored.
 *
 * @param until when the last WAL of it was archived, or its timeline ended
 * @param plan of the backup that it begins with, on the timeline that was live
 */
public record RestorableRange(Instant from, Instant until, RestorePlan plan) {

    /** By time. A shared repository counts once. */
    public static List<RestorableRange> of(RestorePlanner planner) {
        var pieces = planner.backups().stream()
                .filter(own -> own.problem().isEmpty())
                .flatMap(own -> of(own, planner.log()))
                .filter(piece -> !piece.until.isBefore(piece.from))
                .sorted(Comparator.comparing(RestorableRange::from))
                .toList();
        var ranges = new ArrayList<RestorableRange>();
        for (var piece : pieces) {
            var index = IntStream.range(0, ranges.size())
                    .filter(i -> ranges.get(i).touches(piece))
                    .findFirst();
            if (index.isEmpty()) {
                ranges.add(piece);
            } else if (piece.until.isAfter(ranges.get(index.getAsInt()).until)) {
                var known = ranges.get(index.getAsInt());
                ranges.set(index.getAsInt(), new RestorableRange(known.from, piece.until, known.plan));
            }
        }
        return ranges;
    }

    private boolean touches(RestorableRange later) {
        return !later.from.isAfter(until)
                && plan.repository().equals(later.plan.repository())
                && plan.archive().system().equals(later.plan.archive().system())
                && plan.path().timeline().equals(later.plan.path().timeline());
    }

    /** One piece from the end of the backup, and one for each later timeline that can be reached from it. */
    private static Stream<RestorableRange> of(RestorePlan own, TimelineLog log) {
        var ended = own.backup().endedAt().plus(TargetTimelines.ROUNDING);
        var beforeJournal = own.archive().wal().stream()
                .map(run -> run.firstArchivedAt().plus(TargetTimelines.ROUNDING))
                .filter(moment -> log.from(moment).isEmpty());
        var later = Stream.concat(beforeJournal, log.periods().stream().map(TimelineLog.Period::since))
                .filter(ended::isBefore);
        return Stream.concat(
                Stream.of(from(ended, own, log)
                        .filter(piece -> piece.until.isAfter(ended))
                        .orElse(new RestorableRange(ended, ended, own))),
                later.flatMap(moment -> from(moment, own, log).stream()));
    }

    private static Optional<RestorableRange> from(Instant from, RestorePlan own, TimelineLog log) {
        var plans = new TargetTimelines(own.archive(), log)
                .at(from).stream()
                        .map(timeline -> RestorePlanner.along(own, timeline))
                        .filter(plan -> plan.path().passes(own.stored()))
                        .toList();
        return plans.stream()
                .map(plan -> plan.reach().archivedAt())
                .max(Comparator.naturalOrder())
                .map(archived -> new RestorableRange(
                        from, log.nextChange(from).filter(archived::isAfter).orElse(archived), plans.getFirst()));
    }
}
