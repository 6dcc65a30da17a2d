package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.Backrest;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.wal.HistoryFiles;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** PostgreSQL and pgBackRest across timeline numbers that a promotion has skipped. */
class SkippedTimelineIT {

    /** The second is promoted to timeline 2 without the others hearing of it; number 3 is never used; the third takes 4. */
    @Test
    void streamingRewindCloneArchiveAndRestoreWork() throws IOException {
        var repository = Files.createTempDirectory("repository-");
        LocalServers.account().own(repository);
        var shared = Optional.of(new BackupSpec(Optional.of(repository.toString()), 2, false));
        try (var herd = LocalServers.of(
                4,
                "",
                ClusterSettings.defaults().withPeriphery(SidecarSettings.NONE.withBackups(shared)),
                new TreeMap<>())) {
            herd.bootstrap(1);
            var first = herd.member(1);
            var unheard = herd.member(2);
            var leader = herd.member(3);
            var standby = herd.member(4);
            first.execute("CREATE TABLE t (a text)");
            for (var seq = 2; seq <= 4; seq++) {
                herd.join(seq, 1);
            }
            LocalServers.assertDone(backups(first).take(first.settings(), BackupType.FULL, _ -> {}));
            herd.awaitStreaming(2, 1);
            LocalServers.assertDone(unheard.server().promote(LocalServers.LIMIT));
            unheard.execute("INSERT INTO t VALUES ('unheard')");
            awaitArchived(unheard);
            LocalServers.assertDone(unheard.server().kill());
            first.execute("INSERT INTO t VALUES ('first')");
            LocalServers.assertDone(first.server().stop(LocalServers.LIMIT));

            LocalServers.assertDone(leader.server().promote(LocalServers.LIMIT, new Timeline(4)));
            LocalServers.assertDone(leader.server().converge());
            LocalServers.assertDone(leader.server().checkpoint());
            leader.execute("INSERT INTO t VALUES ('fourth')");
            assertThat(leader.report().timeline()).contains(new Timeline(4));

            LocalServers.assertDone(standby.server().follow(leader.asUpstream()));
            LocalServers.assertDone(first.server().startStandby(leader.asUpstream()));
            LocalServers.assertDone(unheard.server().rewindTo(leader.asUpstream()));
            LocalServers.assertDone(unheard.server().startStandby(leader.asUpstream()));
            for (var seq : new int[] {4, 1, 2}) {
                herd.awaitStreaming(seq, 3);
                assertThat(rows(herd.member(seq))).isEqualTo("first fourth");
            }
            LocalServers.assertDone(standby.server().kill());
            herd.join(4, 3);

            leader.execute("SELECT pg_switch_wal()");
            awaitArchived(leader);
            try (var archived = Files.walk(repository)) {
                assertThat(archived.filter(file -> file.endsWith("00000002.history")))
                        .as("the placeholder does not replace the history of the other timeline 2")
                        .singleElement()
                        .satisfies(file -> assertThat(file).isNotEmptyFile());
            }
            var restore = new OperationId("restore");
            LocalServers.assertDone(backups(leader)
                    .restore(leader.settings(), restore, RestoreSpec.to(new RecoveryTarget.EndOfWal()), _ -> {}));
            LocalServers.assertDone(leader.server().stop(LocalServers.LIMIT));
            LocalServers.assertDone(leader.server().takeRestored(restore));
            LocalServers.assertDone(leader.server().startPrimary());
            LocalServers.awaitState(leader, ServerState.RUNNING);
            assertThat(rows(leader)).isEqualTo("first fourth");
            assertThat(leader.report().timeline()).contains(new Timeline(5));
        } finally {
            new ServerFiles(LocalServers.account()).deleteTree(repository);
        }
    }

    @Test
    void aCandidateThatWasNotPromotedStartsAndFollowsTheTimelineThatItWouldHaveSkipped() throws IOException {
        try (var herd = LocalServers.streaming(3)) {
            var candidate = herd.member(3);
            var histories = new HistoryFiles(candidate.home().data(), new ServerFiles(LocalServers.account()));
            histories.skipTo(new Timeline(4), TimelineHistory.first());
            LocalServers.assertDone(candidate.server().kill());
            LocalServers.assertDone(
                    candidate.server().startStandby(herd.member(1).asUpstream()));
            herd.awaitStreaming(3, 1);

            histories.skipTo(new Timeline(4), TimelineHistory.first());
            LocalServers.assertDone(herd.member(1).server().stop(LocalServers.LIMIT));
            LocalServers.assertDone(herd.member(2).server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(herd.member(2).server().converge());
            LocalServers.assertDone(candidate.server().follow(herd.member(2).asUpstream()));
            herd.awaitStreaming(3, 2);
            assertThat(candidate.report().timeline()).contains(new Timeline(2));
        }
    }

    private static String rows(LocalServers.Animal server) {
        return server.query("SELECT string_agg(a, ' ' ORDER BY a) FROM t");
    }

    private static Backrest backups(LocalServers.Animal server) {
        return new Backrest(server.home(), LocalServers.account(), Ticker.system());
    }

    private static void awaitArchived(LocalServers.Animal primary) {
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(primary.query(
                                "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"))
                        .isEqualTo("0"));
    }
}
