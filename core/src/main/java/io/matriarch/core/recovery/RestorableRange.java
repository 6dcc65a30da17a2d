package io.matriarch.core.recovery;

import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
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
        // Of the backups within one run of WAL, those between the first and the last add no time.
        var byRun = planner.backups().stream()
                .filter(own -> own.problem().isEmpty())
                .collect(Collectors.groupingBy(
                        own -> List.of(
                                own.repository(),
                                own.archive().system(),
                                own.stored().timeline(),
                                own.reach()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        var byEnd = Comparator.comparing((RestorePlan own) -> own.backup().endedAt());
        var paths = new WalPaths();
        var pieces = byRun.values().stream()
                .flatMap(run -> Stream.of(Collections.min(run, byEnd), Collections.max(run, byEnd)))
                .flatMap(own -> of(own, planner.log(), paths))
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
    private static Stream<RestorableRange> of(RestorePlan own, TimelineLog log, WalPaths paths) {
        var known = new TreeMap<Timeline, Optional<RestorableRange>>();
        Function<Timeline, Optional<RestorableRange>> along = timeline -> known.computeIfAbsent(
                timeline,
                _ -> Optional.of(paths.along(own, timeline))
                        .filter(plan -> plan.path().passes(own.stored()))
                        .map(plan -> new RestorableRange(
                                own.backup().endedAt(), plan.reach().archivedAt(), plan)));
        var ended = own.backup().endedAt().plus(TargetTimelines.ROUNDING);
        var beforeJournal = own.archive().wal().stream()
                .map(run -> run.firstArchivedAt().plus(TargetTimelines.ROUNDING))
                .filter(moment -> log.from(moment).isEmpty());
        var later = Stream.concat(beforeJournal, log.periods().stream().map(TimelineLog.Period::since))
                .filter(ended::isBefore);
        return Stream.concat(
                Stream.of(from(ended, own, log, along)
                        .filter(piece -> piece.until.isAfter(ended))
                        .orElse(new RestorableRange(ended, ended, own))),
                later.flatMap(moment -> from(moment, own, log, along).stream()));
    }

    private static Optional<RestorableRange> from(
            Instant from, RestorePlan own, TimelineLog log, Function<Timeline, Optional<RestorableRange>> along) {
        var reached = new TargetTimelines(own.archive(), log)
                .at(from).stream().map(along).flatMap(Optional::stream).toList();
        return reached.stream()
                .map(RestorableRange::until)
                .max(Comparator.naturalOrder())
                .map(archived -> new RestorableRange(
                        from,
                        log.nextChange(from).filter(archived::isAfter).orElse(archived),
                        reached.getFirst().plan));
    }
}
