package io.matriarch.protocol.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.wal.Destruction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RetentionTest {

    private static final Instant NOW = Instant.parse("2026-02-01T00:00:00Z");
    private static final List<Retention.Stored> BACKUPS = List.of(
            taken("1F", 30), taken("1F_2I", 29), taken("3F", 20), taken("4F", 10), taken("5F", 3), taken("5F_6D", 2));

    private static Retention.Stored taken(String label, int daysAgo) {
        return new Retention.Stored(label, NOW.minus(Duration.ofDays(daysAgo)), false);
    }

    private static Retention count(int full) {
        return Retention.of(Map.of("retention-full", Integer.toString(full)));
    }

    private static List<String> change(Retention before, Retention after) {
        return after.destroys("repo1", BACKUPS, Optional.of(before), NOW).stream()
                .map(Destruction::what)
                .toList();
    }

    @Test
    void aLowerCountNamesEachBackupAndWhenItGoes() {
        assertThat(change(count(4), count(2)))
                .containsExactly(
                        "backup 1F in repo1 (with 1F_2I), after the next backup",
                        "backup 3F in repo1, after the next backup",
                        "backup 4F in repo1, after the next full backup");
    }

    @Test
    void theSameAHigherOrNoRetentionNamesNothing() {
        assertThat(change(count(4), count(4))).isEmpty();
        assertThat(change(count(2), count(3))).isEmpty();
        assertThat(change(count(2), count(Retention.UNLIMITED))).isEmpty();
    }

    @Test
    void byTimeTheNewestBackupThatIsTooOldStays() {
        var week = Retention.of(Map.of("retention-full", "7", "retention-full-type", "time"));

        assertThat(change(count(9), week))
                .containsExactly(
                        "backup 1F in repo1 (with 1F_2I), after the next backup",
                        "backup 3F in repo1, after the next backup");
    }

    @Test
    void theRetentionsOfDifferentialBackupsAndOfWalAreNamedToo() {
        var lower = Retention.of(Map.of("retention-full", "9", "retention-diff", "1", "retention-archive", "2"));

        assertThat(change(count(9), lower))
                .containsExactly(
                        "backup 5F_6D in repo1, after the next full backup",
                        "archived WAL in repo1 from before the last 2 backups (retention_archive)");
    }

    @Test
    void countingMoreTypesOfBackupsKeepsLessWal() {
        var ofFull = Retention.of(Map.of("retention-archive", "2"));
        var ofAll = Retention.of(Map.of("retention-archive", "2", "retention-archive-type", "incr"));

        assertThat(change(ofFull, ofAll)).singleElement().asString().startsWith("archived WAL");
        assertThat(change(ofAll, ofFull)).isEmpty();
    }

    @Test
    void theBackupOfATakeoverCounts() {
        assertThat(count(4).destroysAfterTakeover("repo1", BACKUPS, NOW))
                .extracting(Destruction::what)
                .containsExactly(
                        "backup 1F in repo1 (with 1F_2I), after the next backup",
                        "backup 3F in repo1, after the next full backup");
    }
}
