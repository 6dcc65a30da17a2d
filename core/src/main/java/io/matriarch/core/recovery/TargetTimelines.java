package io.matriarch.core.recovery;

import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The timelines that a recovery target may mean in one archive.
 *
 * @param witnesses the archives from which the current timeline is inferred where there is no log
 */
record TargetTimelines(SystemArchive archive, TimelineLog log, List<SystemArchive> witnesses) {

    /** Repositories and backups keep times in whole seconds. */
    static final Duration ROUNDING = Duration.ofSeconds(1);

    TargetTimelines(SystemArchive archive, TimelineLog log) {
        this(archive, log, List.of(archive));
    }

    /** The end of a timeline is archived only with the first segment of the next, so a time may need a later timeline than its own. */
    List<Timeline> at(Instant moment) {
        var periods = log.from(moment);
        return periods.isEmpty() ? inferredAt(moment).stream().toList() : inThisArchive(periods);
    }

    /** For a target without a time. */
    List<Timeline> current() {
        return log.periods().isEmpty()
                ? witnesses.stream()
                        .flatMap(witness -> Stream.concat(
                                witness.wal().stream().map(SystemArchive.WalRun::timeline),
                                witness.backups().stream().map(SystemArchive.StoredBackup::timeline)))
                        .max(Comparator.naturalOrder())
                        .filter(newest -> witnesses.stream().noneMatch(witness -> mayBeAbandoned(newest, witness)))
                        .stream()
                        .toList()
                : inThisArchive(log.current());
    }

    /** Whether the journal has gone on to another system, as after a major upgrade. */
    boolean isSuperseded() {
        return !log.periods().isEmpty() && current().isEmpty();
    }

    /** Whether a timeline without WAL may fork before the end of that one. Either its WAL is missing or its promotion was aborted. */
    private boolean mayBeAbandoned(Timeline newest, SystemArchive witness) {
        return witness.unreadableHistory()
                        .filter(later -> later.compareTo(newest) > 0)
                        .isPresent()
                || witness.forks().stream()
                        .filter(fork -> fork.timeline().compareTo(newest) > 0)
                        .anyMatch(fork -> WalPath.to(fork.timeline(), archive.withForks(witness.forks()))
                                .abandons(newest));
    }

    /**
     * Of {@link #current}, those whose archived WAL has nothing that a failover has discarded. The next timeline uses
     * the same transaction IDs again.
     */
    List<Timeline> withoutDiscardedWal() {
        var ends = new TreeMap<Timeline, Lsn>();
        archive.wal().forEach(run -> ends.put(run.timeline(), new Lsn((run.last() + 1) * archive.segmentBytes())));
        var periods = log.current();
        var pastTheirFork = IntStream.range(1, periods.size())
                .filter(i -> periods.get(i - 1)
                        .begins()
                        .filter(fork ->
                                !fork.isAtLeast(ends.getOrDefault(periods.get(i).timeline(), Lsn.ZERO)))
                        .isPresent())
                .mapToObj(i -> periods.get(i).timeline())
                .collect(Collectors.toCollection(TreeSet::new));
        return current().stream()
                .filter(timeline -> !pastTheirFork.contains(timeline))
                .toList();
    }

    /** Of {@link #current}, those whose WAL at that position no failover has discarded. */
    List<Timeline> having(Lsn position) {
        return current().stream()
                .limit(1
                        + log.current().stream()
                                .takeWhile(period -> period.begins()
                                        .map(fork -> fork.isAtLeast(position))
                                        .orElse(true))
                                .count())
                .toList();
    }

    /** Each major version counts its timelines from 1, so a number means the last one that had it. */
    boolean isMeantBy(Timeline number) {
        return log.periods().reversed().stream()
                .filter(period -> period.timeline().equals(number))
                .findFirst()
                .map(period -> period.system().equals(archive.system()))
                .orElseGet(() -> !isSuperseded());
    }

    private List<Timeline> inThisArchive(List<TimelineLog.Period> periods) {
        return periods.stream()
                .filter(period -> period.system().equals(archive.system()))
                .map(TimelineLog.Period::timeline)
                .toList();
    }

    /**
     * Without a journal: the first timeline that was still being archived then. Empty if that one has discarded WAL of the one before and had
     * archived nothing yet, for either may have been live.
     */
    private Optional<Timeline> inferredAt(Instant moment) {
        var ended = archive.wal().stream()
                .takeWhile(run -> run.lastArchivedAt().plus(ROUNDING).isBefore(moment))
                .toList();
        if (ended.size() == archive.wal().size()) {
            return ended.reversed().stream().findFirst().map(SystemArchive.WalRun::timeline);
        }
        var next = archive.wal().get(ended.size());
        var isAmbiguous = !ended.isEmpty()
                && next.firstArchivedAt().isAfter(moment)
                && WalPath.to(next.timeline(), archive).abandons(ended.getLast().timeline());
        return isAmbiguous ? Optional.empty() : Optional.of(next.timeline());
    }
}
