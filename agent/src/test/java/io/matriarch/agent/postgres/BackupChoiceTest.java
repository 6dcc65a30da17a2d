package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.Stanza.Archive;
import io.matriarch.agent.postgres.Stanza.Kept;
import io.matriarch.protocol.agent.ArchiveReport.Backup;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.spec.BackupType;
import io.matriarch.protocol.spec.RecoveryTarget;
import io.matriarch.protocol.spec.Restoration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A cluster that was taken back on day 3, to day 1, and has been on timeline 2 since; and one of the same name before it. */
class BackupChoiceTest {

    private static final SystemIdentifier OURS = new SystemIdentifier("2");

    private static final Stanza STANZA = new Stanza(
            List.of(
                    new Archive("15-1", new SystemIdentifier("1"), Optional.empty(), List.of(kept(0, 1, "0/9000000"))),
                    new Archive(
                            "15-2",
                            OURS,
                            Optional.empty(),
                            List.of(kept(1, 1, "0/1000000"), kept(2, 1, "0/3000000"), kept(4, 2, "0/5000000")))),
            Optional.empty());

    private static final TimelineHistory SINCE =
            TimelineHistory.parse(new Timeline(2), "1\t0/2000000\tbefore 2026-01-01 12:00:00+00");

    private static Kept kept(int day, int timeline, String end) {
        var to = Lsn.parse(end);
        var at = endOf(day);
        return new Kept(new Backup(label(day), BackupType.FULL, at, at, 1, 1, to, to), new Timeline(timeline));
    }

    private static Instant endOf(int day) {
        return Instant.parse("2026-01-0%dT01:00:00Z".formatted(day + 1));
    }

    private static String label(int day) {
        return "2026010%d-010000F".formatted(day + 1);
    }

    private static BackupChoice choice(Optional<SystemIdentifier> ours, Restoration restoration, String... inVain) {
        return BackupChoice.of(
                new ClusterName("pg-test"),
                STANZA,
                ours,
                restoration,
                archive -> Optional.of(
                        archive.system().equals(OURS) && restoration.timeline().isEmpty()
                                ? SINCE
                                : TimelineHistory.first()),
                List.of(inVain));
    }

    private static String chosen(RecoveryTarget target, Optional<Timeline> timeline) {
        return choice(Optional.of(OURS), new Restoration(target, Optional.empty(), timeline, false))
                        instanceof BackupChoice.Found(var backup)
                ? backup.label()
                : "none";
    }

    @Test
    void passesOverABackupOfWhatWasTakenBack() {
        var beforeTheLast = new RecoveryTarget.Moment(endOf(3));
        assertThat(chosen(beforeTheLast, Optional.empty())).isEqualTo(label(1));
        assertThat(chosen(new RecoveryTarget.EndOfWal(), Optional.empty())).isEqualTo(label(4));
    }

    @Test
    void takesARestoreBack() {
        assertThat(chosen(new RecoveryTarget.EndOfWal(), Optional.of(new Timeline(1))))
                .isEqualTo(label(2));
    }

    @Test
    void takesTheOneBeforeWhereTheTargetWasNotReached() {
        var named = Restoration.to(new RecoveryTarget.RestorePoint("here"));
        assertThat(choice(Optional.of(OURS), named)).asString().contains(label(4));
        assertThat(choice(Optional.of(OURS), named, label(4))).asString().contains(label(1));
        assertThat(choice(Optional.of(OURS), named, label(4), label(1))).isInstanceOf(BackupChoice.None.class);
    }

    @Test
    void takesTheLastBeforeAPosition() {
        assertThat(chosen(new RecoveryTarget.Position(Lsn.parse("0/1800000")), Optional.empty()))
                .isEqualTo(label(1));
        assertThat(choice(Optional.of(OURS), Restoration.to(new RecoveryTarget.Moment(endOf(0)))))
                .isEqualTo(new BackupChoice.None(
                        "this host's repository has no backup of pg-test from before 2026-01-01T01:00:00Z"));
    }

    @Test
    void onlyAClusterThatIsBuiltAnewBeginsWithTheDataOfAFormerOne() {
        var old = new Restoration(new RecoveryTarget.EndOfBackup(), Optional.of(label(0)), Optional.empty(), false);
        assertThat(choice(Optional.of(OURS), old)).asString().contains("belongs to an earlier cluster named pg-test");
        assertThat(choice(Optional.empty(), old)).isInstanceOf(BackupChoice.Found.class);
        var before = Restoration.to(new RecoveryTarget.Moment(endOf(1)));
        assertThat(choice(Optional.of(OURS), before)).isInstanceOf(BackupChoice.None.class);
        assertThat(choice(Optional.empty(), before)).asString().contains(label(0));
    }
}
