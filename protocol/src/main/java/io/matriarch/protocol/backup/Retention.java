package io.matriarch.protocol.backup;

import io.matriarch.protocol.wal.Destruction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Which backups pgBackRest's {@code expire} deletes from one repository.
 *
 * @param full a number of full backups, or of days
 * @param diff the number of differential backups; full ones count too
 * @param archive the number of backups whose later WAL is kept
 * @param archiveType which backups count for that: those of this type, and the fuller ones
 */
public record Retention(int full, boolean byDays, int diff, int archive, BackupType archiveType) {

    /** The largest value that pgBackRest accepts. It stands for a retention that is not declared. */
    public static final int UNLIMITED = 9_999_999;

    /**
     * After a major upgrade or its rollback, this many full backups expire nothing. The operation takes one, and the
     * agent may have asked for one too.
     */
    public static final int FIRST_FULL_BACKUPS = 2;

    private static final int MOST_DEPENDENTS_NAMED = 10;

    /** A backup in the repository. Labels sort by time, and end with the initial of the type. */
    public record Stored(String label, Instant endedAt, boolean damaged) {

        boolean is(String types) {
            return types.contains(label.substring(label.length() - 1));
        }
    }

    /** @param options of a repository, by pgBackRest's names without a prefix */
    public static Retention of(Map<String, String> options) {
        var archiveType = switch (options.getOrDefault("retention-archive-type", "full")) {
            case "incr" -> BackupType.INCR;
            case "diff" -> BackupType.DIFF;
            default -> BackupType.FULL;
        };
        var followsDiff = archiveType == BackupType.DIFF && !options.containsKey("retention-archive");
        return new Retention(
                number(options, "retention-full"),
                "time".equals(options.get("retention-full-type")),
                number(options, "retention-diff"),
                number(options, followsDiff ? "retention-diff" : "retention-archive"),
                archiveType);
    }

    /** pgBackRest itself refuses a value that is no number. */
    private static int number(Map<String, String> options, String name) {
        var text = options.getOrDefault(name, "");
        return text.matches("[1-9]\\d{0,6}") ? Integer.parseInt(text) : UNLIMITED;
    }

    /**
     * What this retention deletes up to and with the next full backup; nothing if {@code before} would delete the same.
     *
     * @param before under which the backups are kept now, if this cluster keeps them
     */
    public List<Destruction> destroys(
            String repository,
            List<Stored> backups,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Retention> before,
            Instant now) {
        return destroys(repository, backups, before, now, 0);
    }

    /** The same for a cluster that takes the repository over. Its first full backup expires nothing, but counts. */
    public List<Destruction> destroysAfterTakeover(String repository, List<Stored> backups, Instant now) {
        return destroys(repository, backups, Optional.empty(), now, 1);
    }

    private List<Destruction> destroys(
            String repository,
            List<Stored> backups,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Retention> before,
            Instant now,
            int added) {
        var sorted =
                backups.stream().sorted(Comparator.comparing(Stored::label)).toList();
        var atOnce = expired(sorted, added, now);
        var later = expired(sorted, added + 1, now);
        var isUsual = before.filter(old -> old.expired(sorted, added, now).containsAll(atOnce)
                        && old.expired(sorted, added + 1, now).containsAll(later))
                .isPresent();
        var destroyed = new ArrayList<>(named(
                isUsual ? new TreeSet<>() : later,
                repository,
                sorted,
                label -> atOnce.contains(label) ? ", after the next backup" : ", after the next full backup"));
        if (!sorted.isEmpty()
                && archive < UNLIMITED
                && before.map(this::keepsLessWalThan).orElse(true)) {
            destroyed.add(expiredWal(repository));
        }
        return destroyed;
    }

    private boolean keepsLessWalThan(Retention other) {
        return archive < other.archive || !initials(other.archiveType).contains(initials(archiveType));
    }

    /** Of that type and the fuller ones. */
    private static String initials(BackupType type) {
        return switch (type) {
            case FULL -> "F";
            case DIFF -> "FD";
            case INCR -> "FDI";
        };
    }

    /**
     * What is deleted once a backup of that type has joined {@code backups}, the oldest of which is first.
     *
     * @param latestEnd of that backup, which begins {@code now}; the expiry follows it
     */
    public List<Destruction> destroysAfter(
            BackupType type, String repository, List<Stored> backups, Instant now, Instant latestEnd) {
        var isFull = type == BackupType.FULL;
        // What expires by time changes only when a backup passes the limit.
        var passing = backups.stream()
                .map(one -> one.endedAt().plus(Duration.ofDays(full)))
                .filter(at -> byDays && at.isAfter(now) && at.isBefore(latestEnd));
        var moments = Stream.concat(Stream.of(now, latestEnd), passing)
                .filter(at -> (isFull || !awaitsSoundFull(backups)) && !wouldRestOnDamaged(backups, at))
                .toList();
        var labels = new TreeSet<String>();
        moments.forEach(at -> labels.addAll(expired(backups, isFull ? 1 : 0, type == BackupType.DIFF ? 1 : 0, at)));
        var destroyed = new ArrayList<>(named(labels, repository, backups, _ -> ""));
        var kept = backups.stream()
                .filter(one -> one.is(initials(archiveType)))
                .filter(one -> !labels.contains(one.label()) && !labels.contains(fullOf(one.label())))
                .count();
        if (!moments.isEmpty() && mayExpireWalAfter(type) && kept >= archive) {
            destroyed.add(expiredWal(repository));
        }
        return destroyed;
    }

    /** Whether the retention is a time, and the newest full backup is damaged. Nothing expires then. */
    public boolean awaitsSoundFull(List<Stored> backups) {
        return byDays
                && backups.reversed().stream()
                        .filter(one -> one.is("F"))
                        .limit(1)
                        .anyMatch(Stored::damaged);
    }

    /**
     * Whether an expiry by time would delete a sound full backup, and leave the first retained day to a damaged one. Nothing expires
     * then.
     */
    public boolean wouldRestOnDamaged(List<Stored> backups, Instant at) {
        var limit = at.minus(Duration.ofDays(full));
        var tooOld = backups.stream()
                .filter(one -> byDays && one.is("F") && one.endedAt().isBefore(limit))
                .toList();
        return tooOld.stream().anyMatch(one -> !one.damaged())
                && tooOld.getLast().damaged();
    }

    /** Whether a backup of that type can expire WAL of the backups that stay. */
    public boolean mayExpireWalAfter(BackupType type) {
        return archive < UNLIMITED && initials(archiveType).contains(initials(type));
    }

    /** Whether a backup of that type can expire another in a repository that has kept to this retention. */
    public boolean mayExpireAfter(BackupType type) {
        return (full < UNLIMITED && (byDays || type == BackupType.FULL))
                || (diff < UNLIMITED && type != BackupType.INCR);
    }

    /** A dependent backup is named with the one that it needs. */
    private static List<Destruction> named(
            SortedSet<String> labels, String repository, List<Stored> backups, UnaryOperator<String> when) {
        return labels.stream()
                .filter(label -> label.endsWith("F") || !labels.contains(fullOf(label)))
                .map(label -> new Destruction(
                        Destruction.Kind.BACKUP,
                        "backup %s in %s%s%s"
                                .formatted(label, repository, dependents(label, backups), when.apply(label))))
                .toList();
    }

    private Destruction expiredWal(String repository) {
        return new Destruction(
                Destruction.Kind.WAL,
                "archived WAL in %s from before the last %d backups (retention_archive)"
                        .formatted(repository, archive));
    }

    private SortedSet<String> expired(List<Stored> backups, int added, Instant now) {
        return expired(backups, added, 0, now);
    }

    /** The full and differential ones among {@code backups} that expire once that many more full and differential ones exist. Their dependents go too. */
    private SortedSet<String> expired(List<Stored> backups, int added, int addedDiffs, Instant now) {
        var fulls = backups.stream().filter(one -> one.is("F")).toList();
        var limit = now.minus(Duration.ofDays(full));
        // By time, the newest backup that is too old stays, because the first retained day is restored from it.
        var surplus = byDays
                ? fulls.stream().filter(one -> one.endedAt().isBefore(limit)).count() - 1
                : fulls.stream().filter(one -> !one.damaged()).count() + added - full;
        var labels = new TreeSet<String>();
        fulls.stream().limit(Math.max(0, surplus)).forEach(one -> labels.add(one.label()));
        var counted = backups.stream().filter(one -> one.is("FD")).toList();
        counted.stream()
                .limit(Math.max(0, counted.size() + added + addedDiffs - diff))
                .filter(one -> one.is("D"))
                .forEach(one -> labels.add(one.label()));
        return labels;
    }

    private static String fullOf(String label) {
        return label.replaceFirst("_.*", "");
    }

    private static String dependents(String label, List<Stored> backups) {
        var labels = backups.stream()
                .dropWhile(one -> one.label().compareTo(label) <= 0)
                .takeWhile(one -> one.is(label.endsWith("F") ? "DI" : "I"))
                .map(Stored::label)
                .toList();
        if (labels.isEmpty()) {
            return "";
        }
        return labels.size() <= MOST_DEPENDENTS_NAMED
                ? " (with %s)".formatted(String.join(", ", labels))
                : " (with the %d backups up to %s)".formatted(labels.size(), labels.getLast());
    }
}
