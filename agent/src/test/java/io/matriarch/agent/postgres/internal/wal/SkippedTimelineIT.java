package io.matriarch.agent.postgres.internal.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.Backrest;
import io.matriarch.agent.postgres.Herd;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postgres.internal.server.ServerFiles;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.spec.BackupSpec;
import io.matriarch.protocol.spec.BackupType;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.Periphery;
import io.matriarch.protocol.spec.RecoveryTarget;
import io.matriarch.protocol.spec.Restoration;
import io.matriarch.runtime.Ticker;
import io.matriarch.testing.Eventually;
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
        Herd.account().own(repository);
        var shared = Optional.of(new BackupSpec(Optional.of(repository.toString()), 2, false));
        try (var herd = Herd.of(
                4, "", ClusterSettings.defaults().withPeriphery(Periphery.NONE.withBackups(shared)), new TreeMap<>())) {
            herd.bootstrap(1);
            var first = herd.member(1);
            var unheard = herd.member(2);
            var leader = herd.member(3);
            var standby = herd.member(4);
            first.execute("CREATE TABLE t (a text)");
            for (var seq = 2; seq <= 4; seq++) {
                herd.join(seq, 1);
            }
            Herd.assertDone(backups(first).take(first.settings(), BackupType.FULL, _ -> {}));
            herd.awaitStreaming(2, 1);
            Herd.assertDone(unheard.server().promote(Herd.LIMIT));
            unheard.execute("INSERT INTO t VALUES ('unheard')");
            awaitArchived(unheard);
            Herd.assertDone(unheard.server().kill());
            first.execute("INSERT INTO t VALUES ('first')");
            Herd.assertDone(first.server().stop(Herd.LIMIT));

            Herd.assertDone(leader.server().promote(Herd.LIMIT, new Timeline(4)));
            Herd.assertDone(leader.server().converge());
            Herd.assertDone(leader.server().checkpoint());
            leader.execute("INSERT INTO t VALUES ('fourth')");
            assertThat(leader.report().timeline()).contains(new Timeline(4));

            Herd.assertDone(standby.server().follow(leader.asUpstream()));
            Herd.assertDone(first.server().startStandby(leader.asUpstream()));
            Herd.assertDone(unheard.server().rewindTo(leader.asUpstream()));
            Herd.assertDone(unheard.server().startStandby(leader.asUpstream()));
            for (var seq : new int[] {4, 1, 2}) {
                herd.awaitStreaming(seq, 3);
                assertThat(rows(herd.member(seq))).isEqualTo("first fourth");
            }
            Herd.assertDone(standby.server().kill());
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
            Herd.assertDone(backups(leader)
                    .restore(leader.settings(), restore, Restoration.to(new RecoveryTarget.EndOfWal()), _ -> {}));
            Herd.assertDone(leader.server().stop(Herd.LIMIT));
            Herd.assertDone(leader.server().takeRestored(restore));
            Herd.assertDone(leader.server().startPrimary());
            Herd.awaitState(leader, ServerState.RUNNING);
            assertThat(rows(leader)).isEqualTo("first fourth");
            assertThat(leader.report().timeline()).contains(new Timeline(5));
        } finally {
            new ServerFiles(Herd.account()).deleteTree(repository);
        }
    }

    @Test
    void aCandidateThatWasNotPromotedStartsAndFollowsTheTimelineThatItWouldHaveSkipped() throws IOException {
        try (var herd = Herd.streaming(3)) {
            var candidate = herd.member(3);
            var histories = new HistoryFiles(candidate.home().data(), new ServerFiles(Herd.account()));
            histories.skipTo(new Timeline(4), TimelineHistory.first());
            Herd.assertDone(candidate.server().kill());
            Herd.assertDone(candidate.server().startStandby(herd.member(1).asUpstream()));
            herd.awaitStreaming(3, 1);

            histories.skipTo(new Timeline(4), TimelineHistory.first());
            Herd.assertDone(herd.member(1).server().stop(Herd.LIMIT));
            Herd.assertDone(herd.member(2).server().promote(Herd.LIMIT));
            Herd.assertDone(herd.member(2).server().converge());
            Herd.assertDone(candidate.server().follow(herd.member(2).asUpstream()));
            herd.awaitStreaming(3, 2);
            assertThat(candidate.report().timeline()).contains(new Timeline(2));
        }
    }

    private static String rows(Herd.Animal server) {
        return server.query("SELECT string_agg(a, ' ' ORDER BY a) FROM t");
    }

    private static Backrest backups(Herd.Animal server) {
        return new Backrest(server.home(), Herd.account(), Ticker.system());
    }

    private static void awaitArchived(Herd.Animal primary) {
        Eventually.asserting(
                Herd.LIMIT,
                () -> assertThat(primary.query(
                                "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"))
                        .isEqualTo("0"));
    }
}
