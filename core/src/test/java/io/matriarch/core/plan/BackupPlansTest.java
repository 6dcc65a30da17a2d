package io.matriarch.core.plan;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.cluster.PlannedDecision;
import io.matriarch.core.decision.Harm;
import io.matriarch.core.decision.Plan;
import io.matriarch.protocol.backup.ArchiveHealth;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.IntegrityReport;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.protocol.wal.Destruction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No event records what a backup expires, so its plan is compared with pgBackRest's rules here. */
final class BackupPlansTest {

    private static final String FIRST = "20251201-010000F";
    private static final String ITS_INCREMENT = "20251201-010000F_20251202-010000I";
    private static final String SECOND = "20251208-010000F";
    private static final String ITS_DIFFERENCE = "20251208-010000F_20251209-010000D";
    private static final String THIRD = "20251215-010000F";
    private static final BackupSpec TWO_WEEKS_BY_TIME = new BackupSpec(Optional.empty(), 14, true);
    private static final List<String> TWO_WEEKS = List.of(FIRST, ITS_INCREMENT, SECOND, ITS_DIFFERENCE);

    private static ModelCluster declaring(BackupSpec backups) {
        var spec = ModelCluster.declaration(false);
        var settings = spec.settings().withPeriphery(spec.settings().sidecars().withBackups(Optional.of(backups)));
        return ModelCluster.managed(false)
                .commanded(new ClusterCommand.Apply(new ClusterSpec(spec.name(), settings, spec.instances())));
    }

    private static ModelCluster listing(ModelCluster cluster, List<String> labels) {
        return listing(cluster, labels.stream().map(BackupPlansTest::backup).toList(), List.of());
    }

    private static ModelCluster listing(
            ModelCluster cluster, List<ArchiveReport.Backup> sound, List<ArchiveReport.Backup> unsound) {
        var archive = new ArchiveReport(sound, Optional.empty(), Optional.empty()).withUnsound(Optional.of(unsound));
        return cluster.reporting((_, report) -> report.withArchive(Optional.of(archive)))
                .runFor(Duration.ofSeconds(2));
    }

    private static ArchiveReport.Backup backup(String label) {
        var day = label.substring(label.length() - FIRST.length());
        var at = Instant.parse("2025-12-%sT01:00:00Z".formatted(day.substring(6, 8)));
        var type = label.endsWith("F") ? BackupType.FULL : label.endsWith("D") ? BackupType.DIFF : BackupType.INCR;
        return new ArchiveReport.Backup(label, type, at, at, 1, 1, Lsn.ZERO, Lsn.ZERO);
    }

    private static Plan plan(ModelCluster cluster, BackupType type) {
        return PlannedDecision.of(cluster.context(), CommandRequest.of(new ClusterCommand.Backup(type)))
                .plan()
                .orElseThrow();
    }

    private static List<String> destroys(ModelCluster cluster, BackupType type) {
        return plan(cluster, type).destroys().stream().map(Destruction::what).toList();
    }

    private static List<String> destroys(BackupSpec backups, BackupType type) {
        return destroys(listing(declaring(backups), TWO_WEEKS), type);
    }

    private static BackupSpec with(String option, String value) {
        return BackupSpec.LOCAL.with(BackupOptions.NONE.withRepository(Map.of(option, value)));
    }

    @Test
    void aFullBackupExpiresTheOldestWithItsDependents() {
        var cluster = listing(declaring(BackupSpec.LOCAL), TWO_WEEKS);

        assertThat(destroys(cluster, BackupType.FULL))
                .containsExactly("backup %s in the repository (with %s)".formatted(FIRST, ITS_INCREMENT));
        assertThat(plan(cluster, BackupType.FULL).harms())
                .extracting(Harm::kind)
                .containsExactly(Harm.Kind.DESTROYS_DATA);
        assertThat(destroys(cluster, BackupType.DIFF)).isEmpty();
        assertThat(destroys(cluster, BackupType.INCR)).isEmpty();
    }

    @Test
    void nothingExpiresWithinTheRetentionOrWithoutAutomaticExpiry() {
        assertThat(destroys(BackupSpec.LOCAL.withRetainedFull(3), BackupType.FULL))
                .isEmpty();
        assertThat(destroys(
                        BackupSpec.LOCAL.with(BackupOptions.NONE.withGlobal(Map.of("expire-auto", "n"))),
                        BackupType.FULL))
                .isEmpty();
    }

    @Test
    void otherRetentionsExpireAfterOtherBackups() {
        assertThat(destroys(TWO_WEEKS_BY_TIME, BackupType.INCR))
                .singleElement()
                .asString()
                .startsWith("backup " + FIRST);
        assertThat(destroys(with("retention-diff", "1"), BackupType.DIFF))
                .containsExactly("backup %s in the repository".formatted(ITS_DIFFERENCE));
        assertThat(destroys(with("retention-diff", "1"), BackupType.INCR)).isEmpty();
        assertThat(destroys(with("retention-archive", "1"), BackupType.FULL))
                .anyMatch(what -> what.startsWith("archived WAL"));
        assertThat(destroys(with("retention-archive", "2"), BackupType.FULL)).hasSize(1);
    }

    @Test
    void aDamagedFullBackupExpiresInItsTurn() {
        var cluster =
                listing(declaring(BackupSpec.LOCAL), List.of(backup(SECOND), backup(THIRD)), List.of(backup(FIRST)));

        assertThat(destroys(cluster, BackupType.FULL)).containsExactly("backup %s in the repository".formatted(FIRST));
    }

    @Test
    void byTimeASoundBackupStaysWhileADamagedOneWouldReplaceIt() {
        var recent = backup("20251230-010000F");
        var held = listing(declaring(TWO_WEEKS_BY_TIME), List.of(backup(FIRST), recent), List.of(backup(SECOND)));
        var released = listing(held.copy(), List.of(backup(FIRST), backup(THIRD), recent), List.of(backup(SECOND)));

        assertThat(destroys(held, BackupType.INCR)).isEmpty();
        assertThat(destroys(released, BackupType.INCR))
                .containsExactly(
                        "backup %s in the repository".formatted(FIRST),
                        "backup %s in the repository".formatted(SECOND));
    }

    @Test
    void whatPassesTheLimitDuringTheBackupIsNamedToo() {
        // This one passes the limit in an hour.
        var next = backup("20251218-010000F");
        var slow = next.withStartedAt(next.endedAt().minus(Duration.ofHours(2)));

        assertThat(destroys(
                        listing(declaring(TWO_WEEKS_BY_TIME), List.of(backup(FIRST), next), List.of()),
                        BackupType.FULL))
                .isEmpty();
        assertThat(destroys(
                        listing(declaring(TWO_WEEKS_BY_TIME), List.of(backup(FIRST), slow), List.of()),
                        BackupType.FULL))
                .containsExactly("backup %s in the repository".formatted(FIRST));
    }

    @ParameterizedTest
    @CsvSource({
        "incr, retention-archive, INCR, true",
        "diff, retention-archive, INCR, false",
        "diff, retention-archive, DIFF, true",
        "diff, retention-diff, DIFF, true",
        "full, retention-archive, DIFF, false"
    })
    void walExpiresAfterTheBackupsThatCountForIt(String counted, String option, BackupType type, boolean expires) {
        var spec = BackupSpec.LOCAL.with(
                BackupOptions.NONE.withRepository(Map.of("retention-archive-type", counted, option, "1")));

        for (var cluster : List.of(listing(declaring(spec), TWO_WEEKS), declaring(spec))) {
            assertThat(destroys(cluster, type).stream().anyMatch(what -> what.contains("archived WAL")))
                    .isEqualTo(expires);
        }
    }

    @Test
    void theFirstBackupIsFull() {
        var plan = plan(listing(declaring(BackupSpec.LOCAL), List.of()), BackupType.INCR);

        assertThat(plan.steps()).containsExactly("run the full backup on pg-test-1");
        assertThat(plan.warnings()).singleElement().asString().contains("instead of", "no full backup yet");
        assertThat(plan.harms()).isEmpty();
    }

    @Test
    void theBackupAfterADamagedOneIsFullAndExpiresAsSuch() {
        var damaged = new ArchiveHealth.DamagedBackup(
                "20251210-010000F", Optional.of(instance(1).value()), Instant.EPOCH);
        var health = new ArchiveHealth(List.of(), Optional.empty(), List.of(damaged), Optional.empty());
        var integrity = new IntegrityReport(
                Optional.empty(), Optional.of(health), List.of(), List.of(), Optional.empty(), Optional.empty());
        var cluster = declaring(BackupSpec.LOCAL)
                .reporting((_, report) -> report.withStorage(Optional.of(StorageReport.NONE.with(integrity))));

        var plan = plan(listing(cluster, TWO_WEEKS), BackupType.INCR);

        assertThat(plan.warnings()).singleElement().asString().contains("checksum errors");
        assertThat(plan.destroys()).hasSize(1);
    }

    @Test
    void backupsThatAreNotReportedAreNotTakenForAbsent() {
        var unreported = declaring(BackupSpec.LOCAL);
        var many = IntStream.range(0, ArchiveReport.MOST_BACKUPS)
                .mapToObj(number -> "%s_20251209-0100%02dI".formatted(SECOND, number))
                .toList();
        var two = BackupSpec.LOCAL.with(BackupOptions.NONE.withSecond(Map.of("path", "/b", "retention-full", "4")));

        assertThat(destroys(unreported, BackupType.FULL))
                .singleElement()
                .asString()
                .contains("has not reported");
        assertThat(plan(unreported, BackupType.INCR).warnings()).isEmpty();
        assertThat(destroys(unreported, BackupType.INCR)).isEmpty();
        assertThat(destroys(listing(unreported, many), BackupType.FULL))
                .singleElement()
                .asString()
                .contains("the newest 50");
        assertThat(destroys(two, BackupType.FULL)).hasSize(2).last().asString().contains("in repository 2");
    }

    @Test
    void theBackupsOfTheFormerVersionExpireFromTheThirdFullBackupOn() {
        var upgraded = declaring(BackupSpec.LOCAL.withRetainedFull(3))
                .runFor(Duration.ofSeconds(4))
                .commanded(new ClusterCommand.UpgradeMajor(
                        new UpgradeRequest.Start(18, Optional.empty(), false, false, false, UpgradeConsent.NONE)))
                .runFor(Duration.ofMinutes(1));

        assertThat(destroys(listing(upgraded.copy(), List.of(FIRST)), BackupType.FULL))
                .isEmpty();
        assertThat(destroys(listing(upgraded, TWO_WEEKS), BackupType.FULL))
                .singleElement()
                .asString()
                .contains("before a major upgrade");
    }
}
