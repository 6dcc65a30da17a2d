package io.matriarch.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.backup.ForkedArchive.Damage;
import io.matriarch.agent.backup.ForkedArchive.Kind;
import io.matriarch.agent.backup.ForkedArchive.Target;
import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.wal.HistoryFiles;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** PostgreSQL never replays an abandoned timeline from the archive, nor takes a damaged file for its end. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ForkedArchiveIT {

    private final ForkedArchive archive;

    ForkedArchiveIT() throws IOException {
        archive = new ForkedArchive();
    }

    @BeforeAll
    void failOver() {
        archive.failOver();
    }

    @AfterEach
    void repair() throws IOException {
        archive.repair();
    }

    @AfterAll
    void close() throws IOException {
        archive.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"LSN", "LATEST"})
    void anUnreadableSegmentIsNamedAndNotTakenFromTheParentTimeline(Target target) throws IOException {
        archive.damage(Kind.CHILD_AT_FORK, Damage.TRUNCATED);

        assertThat(archive.restore(target)).contains(archive.segment(Kind.CHILD_AT_FORK) + " is unreadable");
    }

    @Test
    void aTargetJustBeforeAnUnreadableSegmentIsReached() throws IOException {
        archive.damage(Kind.WAL_AFTER_FORK, Damage.TRUNCATED);

        assertThat(archive.restore(Target.LSN)).isEqualTo(Target.LSN.rows);
    }

    @Test
    void aNewClusterDoesNotTakeAnUnreadableHistoryFileForAbsent() throws IOException {
        assertThat(archive.latestWithoutData()).isEqualTo(new Timeline(2));

        for (var kind : List.of(Kind.CHILD_AT_FORK, Kind.WAL_AFTER_FORK, Kind.LAST_WAL)) {
            archive.damage(kind, Damage.REMOVED);
        }
        Files.writeString(archive.damage(Kind.HISTORY, Damage.TRUNCATED), "garbled");

        assertThatThrownBy(archive::latestWithoutData).hasMessageContaining("history file of timeline 2 is unreadable");
    }

    /** pgBackRest does not check an uncompressed file. */
    @Test
    void aDamagedRecordInTheLastSegmentIsNotTheEndOfTheArchive() throws IOException {
        var name = archive.segment(Kind.LAST_WAL);
        var bytes = Files.readAllBytes(archive.primary.home().data().resolve("pg_wal/" + name));
        bytes[130] ^= 1;
        bytes[138] ^= 1;
        var file =
                Path.of(archive.damage(Kind.LAST_WAL, Damage.REMOVED).toString().replace(".lz4", ""));
        LocalServers.account().own(Files.write(file, bytes));

        var result = archive.restore(Target.LATEST);
        Files.delete(file);

        assertThat(result).contains(name + " has a damaged record");
    }

    @Test
    void aStandbyStreamsWhatItCannotReadFromTheArchive() throws IOException {
        archive.damage(Kind.CHILD_AT_FORK, Damage.TRUNCATED);
        var standby = archive.herd.member(3);
        var files = new ServerFiles(LocalServers.account());
        new HistoryFiles(standby.home().data(), files)
                .learn(new HistoryFiles(archive.primary.home().data(), files).read(new Timeline(2)));

        LocalServers.assertDone(
                standby.server().startStandby(archive.primary.asUpstream().after(CatchUp.RESTORE_FROM_ARCHIVE)));

        archive.herd.awaitStreaming(3, 2);
        assertThat(standby.query(ForkedArchive.ROWS)).isEqualTo(Target.LATEST.rows);
        assertThat(standby.log())
                .contains("restored log file \"" + archive.segment(Kind.WAL_BEFORE_FORK))
                .doesNotContain(archive.segment(Kind.PARENT_AT_FORK));
    }
}
