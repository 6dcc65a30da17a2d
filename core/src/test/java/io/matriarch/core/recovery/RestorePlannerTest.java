package io.matriarch.core.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.backup.SystemArchive;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Times are minutes. Timeline 1 ran until a restore at 30 went back to segment 15; a switchover at 60 ended timeline 2 in segment 40. */
final class RestorePlannerTest {

    private static final long SEGMENT = 16L << 20;
    private static final SystemIdentifier OURS = new SystemIdentifier("2");
    private static final TimelineLog LOG =
            new TimelineLog(List.of(period(1, 0, false), period(2, 30, false), period(3, 60, true)));

    private final List<SystemArchive.StoredBackup> backups =
            new ArrayList<>(List.of(backup(10, 1, 10, false), backup(20, 1, 20, false), backup(40, 2, 25, false)));
    private final List<SystemArchive.WalRun> wal =
            new ArrayList<>(List.of(run(1, 10, 29, 10, 29), run(2, 15, 39, 33, 57), run(3, 40, 49, 62, 70)));
    private final List<SystemArchive> earlier = new ArrayList<>();
    private final List<SystemArchive> inSecondRepository = new ArrayList<>();
    private String secondName = "repo2";
    private TimelineLog log = LOG;
    private String repositoryName = "repo1";
    private BackupCatalog otherHost = BackupCatalog.unknown("its agent is unreachable");
    private final List<SystemArchive.Fork> forks = new ArrayList<>(List.of(fork(2, 1, 15), fork(3, 2, 40)));

    @ParameterizedTest
    @CsvSource({
        "15, 10 on 1",
        "25, 20 on 1",
        "35, 10 on 3",
        "59, 40 on 3",
        "65, 40 on 3",
        "5, no backup from before",
        "71, cannot be reached"
    })
    void aTimeMeansTheTimelineThatWasLive(int minute, String expected) {
        assertThat(plan(at(minute))).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"25, 20 on 1", "31, --timeline", "35, 10 on 2", "59, 40 on 3"})
    void withoutAJournalTheArchiveTellsOrTheRestoreIsRefused(int minute, String expected) {
        log = TimelineLog.NONE;
        assertThat(plan(at(minute))).contains(expected);
    }

    @Test
    void aTimeBeforeAFailoverHasTheCommitsThatItLost() {
        wal.set(1, run(2, 15, 41, 33, 59));
        assertThat(plan(at(58))).startsWith("40 on 2");
    }

    @Test
    void aNameIsLookedForInEveryBackupOfTheCurrentHistory() {
        assertThat(plan(RestoreSpec.to(new RecoveryTarget.RestorePoint("here"))))
                .isEqualTo("40 on 3, 10 on 3");
    }

    @Test
    void aPositionTakesTheLastBackupBeforeIt() {
        assertThat(plan(RestoreSpec.to(new RecoveryTarget.Position(new Lsn(22 * SEGMENT)))))
                .isEqualTo("10 on 3");
    }

    @Test
    void anEarlierTimelineUndoesARestore() {
        assertThat(plan(new RestoreSpec(
                        new RecoveryTarget.EndOfWal(), Optional.empty(), Optional.of(new Timeline(1)), false)))
                .startsWith("20 on 1");
    }

    @Test
    void theNewestStateIsNotTakenFromAMirrorWhileAnotherHostIsStillListing() {
        otherHost = unread("repo1", BackupCatalog.Repository.STILL_LISTED);

        assertThat(List.of(
                        plan(RestoreSpec.to(new RecoveryTarget.EndOfWal())),
                        plan(RestoreSpec.to(new RecoveryTarget.EndOfBackup()))))
                .allSatisfy(why -> assertThat(why)
                        .startsWith("repo1 is still being listed on " + Scene.instance(1))
                        .endsWith("take what %s has with --instance".formatted(Scene.instance(2))));
        assertThat(plan(at(65))).startsWith("40 on 3");
        assertThat(plan(named(40))).startsWith("40 on 2");
    }

    @Test
    void aBrokenRepositoryOrAnotherSlowOneDoesNotHoldUpTheLatest() {
        for (var other :
                List.of(unread("repo1", "no such file"), unread("repo2", BackupCatalog.Repository.STILL_LISTED))) {
            otherHost = other;
            assertThat(plan(RestoreSpec.to(new RecoveryTarget.EndOfWal()))).startsWith("40 on 3");
        }
    }

    private static BackupCatalog unread(String repository, String why) {
        return new BackupCatalog(
                List.of(new BackupCatalog.Repository(repository, List.of(), Optional.of(why))),
                List.of(),
                Optional.empty());
    }

    @Test
    void nothingLeadsAcrossAGap() {
        wal.set(1, run(2, 15, 30, 33, 45));

        assertThat(plan(at(44))).startsWith("40 on");
        assertThat(List.of(plan(at(65)), plan(RestoreSpec.to(new RecoveryTarget.EndOfWal()))))
                .allMatch(why -> why.contains("the archive lacks 00000002000000000000001F"));
    }

    @Test
    void theLatestStopsAtAGapOnlyFromANamedBackup() {
        wal.set(1, run(2, 15, 30, 33, 45));

        assertThat(plan(new RestoreSpec(
                        new RecoveryTarget.EndOfWal(), Optional.of(label(40)), Optional.empty(), false)))
                .isEqualTo("40 on 3");
    }

    @Test
    void theLatestIsNeverWhatAFormerRepositoryHas() {
        repositoryName = "former-1";

        assertThat(List.of(
                        plan(RestoreSpec.to(new RecoveryTarget.EndOfWal())),
                        plan(RestoreSpec.to(new RecoveryTarget.EndOfBackup()))))
                .allMatch(why -> why.startsWith("no backup"));
        assertThat(plan(at(65))).startsWith("40 on 3");
    }

    @Test
    void theRepositoryOfAFormerPrimaryCountsOnlyUpToTheFailover() {
        forks.removeLast();
        wal.removeLast();
        wal.set(1, run(2, 15, 45, 33, 59));

        assertThat(plan(RestoreSpec.to(new RecoveryTarget.Position(new Lsn(39 * SEGMENT)))))
                .startsWith("40 on 2");
        assertThat(List.of(
                        plan(RestoreSpec.to(new RecoveryTarget.Position(new Lsn(42 * SEGMENT)))),
                        plan(RestoreSpec.to(new RecoveryTarget.EndOfWal()))))
                .allMatch(why -> why.startsWith("no backup"));
    }

    @ParameterizedTest
    @CsvSource({"39, 40 on 2", "40, --timeline"})
    void neitherATransactionNorANamedBackupLeadsIntoWalThatAFailoverHasDiscarded(int lastSegment, String expected) {
        forks.removeLast();
        wal.removeLast();
        wal.set(1, run(2, 15, lastSegment, 33, 59));

        assertThat(plan(RestoreSpec.to(new RecoveryTarget.Transaction(4711)))).contains(expected);
        assertThat(plan(new RestoreSpec(
                        new RecoveryTarget.EndOfWal(), Optional.of(label(40)), Optional.empty(), false)))
                .contains(expected);
    }

    @Test
    void theLatestIsRefusedIfOnlyTheParentTimelineHasTheSegmentOfTheFork() {
        wal.removeLast();
        var latest = RestoreSpec.to(new RecoveryTarget.EndOfWal());
        assertThat(plan(latest)).startsWith("40 on 3");

        wal.set(1, run(2, 15, 40, 33, 59));
        assertThat(plan(latest)).contains("the archive lacks 000000030000000000000028");

        log = TimelineLog.NONE;
        assertThat(plan(latest)).contains("choose with --timeline");
        assertThat(plan(new RestoreSpec(latest.target(), Optional.of(label(40)), Optional.empty(), false)))
                .contains("choose with --timeline");
        assertThat(plan(new RestoreSpec(latest.target(), Optional.empty(), Optional.of(new Timeline(2)), false)))
                .startsWith("40 on 2");
    }

    @Test
    void withoutAJournalARepositoryThatHasMissedAFailoverIsNotFollowed() {
        log = TimelineLog.NONE;
        inSecondRepository.add(new SystemArchive(
                OURS,
                15,
                SEGMENT,
                List.of(backup(50, 2, 30, false)),
                forks.subList(0, 1),
                List.of(run(2, 15, 55, 33, 61))));
        var targets = Stream.of(
                        new RecoveryTarget.EndOfWal(),
                        new RecoveryTarget.Transaction(4711),
                        new RecoveryTarget.Position(new Lsn(45 * SEGMENT)))
                .map(RestoreSpec::to)
                .toList();
        assertThat(targets).allSatisfy(target -> assertThat(plan(target)).isEqualTo("40 on 3, 10 on 3"));

        wal.removeLast();
        assertThat(targets).allSatisfy(target -> assertThat(plan(target)).doesNotContain("50 on"));
    }

    @Test
    void withoutAJournalTheFormerRepositoryOfAnEarlierCopyIsNotFollowed() {
        log = TimelineLog.NONE;
        secondName = "former-1";
        inSecondRepository.add(new SystemArchive(
                OURS,
                15,
                SEGMENT,
                List.of(backup(80, 4, 46, false)),
                List.of(fork(2, 1, 15), fork(3, 2, 40), fork(4, 3, 45)),
                List.of(run(4, 45, 60, 75, 90))));

        assertThat(Stream.of(new RecoveryTarget.EndOfWal(), new RecoveryTarget.Transaction(4711)))
                .allSatisfy(target -> assertThat(plan(RestoreSpec.to(target))).isEqualTo("40 on 3, 10 on 3"));
        assertThat(plan(RestoreSpec.to(new RecoveryTarget.Moment(minute(85))))).doesNotContain("80 on");
    }

    @Test
    void aHistoryFileThatTheArchivedWalContradictsIsNotFollowed() {
        wal.set(1, run(2, 15, 45, 33, 59));
        forks.set(1, fork(3, 2, 44));

        assertThat(plan(RestoreSpec.to(new RecoveryTarget.Position(new Lsn(42 * SEGMENT)))))
                .contains("WAL of timeline 3 from before");
    }

    @Test
    void aTimelineNumberMeansTheVersionThatHadItLast() {
        var upgraded = new SystemIdentifier("1");
        earlier.add(new SystemArchive(
                upgraded, 14, SEGMENT, List.of(backup(1, 1, 70, false)), List.of(), List.of(run(1, 70, 80, 1, 6))));
        log = new TimelineLog(List.of(
                new TimelineLog.Period(upgraded, new Timeline(1), minute(0), false, Optional.empty()),
                period(2, 30, false)));

        assertThat(plan(new RestoreSpec(
                        new RecoveryTarget.EndOfWal(), Optional.empty(), Optional.of(new Timeline(1)), false)))
                .isEqualTo("1 on 1");
    }

    @Test
    void aDamagedBackupIsTakenOnlyByItsLabel() {
        backups.set(2, backup(40, 2, 25, true));

        assertThat(plan(at(65))).isEqualTo("10 on 3");
        assertThat(plan(named(40))).isEqualTo("40 on 2");
    }

    @Test
    void anotherSystemCountsOnlyIfTheJournalKnowsIt() {
        var old = new SystemIdentifier("1");
        earlier.add(new SystemArchive(
                old, 14, SEGMENT, List.of(backup(1, 1, 70, false)), List.of(), List.of(run(1, 70, 80, 1, 6))));
        assertThat(plan(named(1))).contains("belongs to an earlier cluster");

        log = new TimelineLog(List.of(
                new TimelineLog.Period(old, new Timeline(1), minute(0), false, Optional.empty()), period(1, 7, false)));
        assertThat(plan(at(5))).isEqualTo("1 on 1");
        assertThat(plan(at(8))).as("between the upgrade and its backup").startsWith("no backup");
        assertThat(plan(RestoreSpec.to(new RecoveryTarget.EndOfWal()))).isEqualTo("20 on 1, 10 on 1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTimeCanBeRestoredExactlyIfARangeHasIt(boolean hasGap) {
        wal.set(1, run(2, 15, hasGap ? 30 : 39, 33, hasGap ? 45 : 57));
        backups.add(backup(64, 3, 44, false));
        var ranges = RestorableRange.of(planner());

        for (var minute = 0; minute < 80; minute++) {
            var moment = minute(minute).plusSeconds(30);
            assertThat(ranges.stream()
                            .anyMatch(range -> range.from().isBefore(moment) && moment.isBefore(range.until())))
                    .as("minute %d", minute)
                    .isEqualTo(
                            planner().plan(RestoreSpec.to(new RecoveryTarget.Moment(moment)))
                                    instanceof RestorePlanner.Choice.Found);
        }
        assertThat(ranges).hasSize(3);
    }

    @Test
    void aHistoryLeavesOutAParentThatBeganAfterTheFork() {
        var archive = archive().withForks(List.of(fork(2, 1, 15), fork(3, 2, 12)));

        assertThat(WalPath.to(new Timeline(3), archive).steps())
                .extracting(step -> step.timeline().value())
                .containsExactly(1, 3);
    }

    private String plan(RestoreSpec asked) {
        return switch (planner().plan(asked)) {
            case RestorePlanner.Choice.None(var why) -> why;
            case RestorePlanner.Choice.Found(var plans) ->
                plans.stream()
                        .map(plan -> plan.backup().endedAt().getEpochSecond() / 60 + " on "
                                + plan.path().timeline())
                        .collect(Collectors.joining(", "));
        };
    }

    private RestorePlanner planner() {
        var repository = new BackupCatalog.Repository(
                repositoryName,
                Stream.concat(earlier.stream(), Stream.of(archive())).toList(),
                Optional.empty());
        var second = new BackupCatalog.Repository(secondName, inSecondRepository, Optional.empty());
        return new RestorePlanner(
                new TreeMap<>(Map.of(
                        Scene.instance(1),
                        otherHost,
                        Scene.instance(2),
                        new BackupCatalog(List.of(repository, second), List.of(14, 15), Optional.empty()))),
                log,
                archive -> archive.system().equals(OURS)
                        || log.periods().getFirst().system().equals(archive.system()));
    }

    private SystemArchive archive() {
        return new SystemArchive(OURS, 15, SEGMENT, backups, forks, wal);
    }

    private static RestoreSpec at(int minute) {
        return RestoreSpec.to(new RecoveryTarget.Moment(minute(minute)));
    }

    private static RestoreSpec named(int minute) {
        return new RestoreSpec(new RecoveryTarget.EndOfBackup(), Optional.of(label(minute)), Optional.empty(), false);
    }

    private static Instant minute(int minute) {
        return Instant.ofEpochSecond(60L * minute);
    }

    private static String label(int minute) {
        return "19700101-%06dF".formatted(minute);
    }

    private static TimelineLog.Period period(int timeline, int since, boolean continues) {
        return new TimelineLog.Period(
                OURS,
                new Timeline(timeline),
                minute(since),
                continues,
                Optional.of(new Lsn(40 * SEGMENT + 500)).filter(_ -> continues));
    }

    private static SystemArchive.Fork fork(int timeline, int parent, long segment) {
        return new SystemArchive.Fork(new Timeline(timeline), new Timeline(parent), new Lsn(segment * SEGMENT + 500));
    }

    private static SystemArchive.WalRun run(int timeline, long first, long last, int from, int until) {
        return new SystemArchive.WalRun(new Timeline(timeline), first, last, minute(from), minute(until));
    }

    private static SystemArchive.StoredBackup backup(int ended, int timeline, long segment, boolean damaged) {
        return new SystemArchive.StoredBackup(
                new ArchiveReport.Backup(
                        label(ended),
                        BackupType.FULL,
                        minute(ended),
                        minute(ended),
                        1,
                        1,
                        new Lsn(segment * SEGMENT + 40),
                        new Lsn(segment * SEGMENT + 400)),
                new Timeline(timeline),
                damaged,
                Optional.empty(),
                Optional.empty());
    }
}
