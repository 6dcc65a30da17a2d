package io.matriarch.agent.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.wal.QuarantinedWal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the agent says of quarantined WAL, against what PostgreSQL says of the same transactions. */
@Timeout(120)
class QuarantineIT {

    private static final String INSERT =
            "INSERT INTO t VALUES (repeat('x', 3000)) RETURNING pg_current_xact_id()::text";

    @Test
    void listsTheCommitsThatARewindDiscardsAndNoOthers() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var old = herd.member(1);
            old.execute("CREATE TABLE t (a text)", "ALTER TABLE t ALTER a SET STORAGE PLAIN", "CHECKPOINT");
            old.query(INSERT);
            herd.awaitStreaming(2, 1);
            Eventually.within(
                    Duration.ofSeconds(20),
                    () -> herd.member(2).query("SELECT count(*) FROM t").equals("1"));
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(2).server().converge());
            LocalServers.assertDone(herd.member(2).server().checkpoint());
            var began = Instant.parse(
                    old.query("SELECT to_char(now() AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"')"));
            var xids = new ArrayList<String>();
            for (var i = 0; i < 12; i++) {
                xids.add(old.query(INSERT));
                LocalServers.assertDone(old.server().commit());
                old.execute("BEGIN; INSERT INTO t VALUES ('rolled back'); ROLLBACK");
            }
            old.execute("SELECT pg_switch_wal()");
            xids.add(old.query(INSERT));
            LocalServers.assertDone(old.server().kill());

            LocalServers.assertDone(old.server().rewindTo(herd.member(2).asUpstream()));
            LocalServers.assertDone(old.server().startStandby(herd.member(2).asUpstream()));
            herd.awaitStreaming(1, 2);

            var wal = old.report().quarantined().orElseThrow();
            var contents = wal.contents().orElseThrow();
            assertThat(contents.commits()).isEqualTo(13);
            assertThat(contents.first())
                    .extracting(commit -> Long.toString(commit.xid()))
                    .isEqualTo(xids.subList(0, 10));
            assertThat(contents.last().orElseThrow().at()).isBetween(began, began.plusSeconds(120));
            assertThat(Files.readAllLines(Path.of(wal.directory(), QuarantinedWal.TRANSACTIONS_FILE)).stream()
                            .skip(1)
                            .map(line -> line.substring(0, line.indexOf(','))))
                    .containsExactlyElementsOf(xids);
            try (var restarted = old.afterAgentRestart()) {
                assertThat(restarted.observe(Duration.ofSeconds(10)).quarantined())
                        .contains(wal);
            }
        }
    }

    @Test
    void leavesOutTheSegmentsOfTimelinesThatEndedBeforeTheFork() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            herd.member(1).execute("CREATE TABLE t (a text)");
            for (var timeline = 1; timeline <= 4; timeline++) {
                var from = 2 - timeline % 2;
                var old = herd.member(from);
                var next = herd.member(3 - from);
                old.query(INSERT);
                var rows = Integer.toString(timeline);
                Eventually.within(
                        Duration.ofSeconds(20),
                        () -> next.query("SELECT count(*) FROM t").equals(rows));
                LocalServers.assertDone(next.server().promote(Duration.ofSeconds(10)));
                LocalServers.assertDone(next.server().converge());
                next.execute("CHECKPOINT");
                old.query(INSERT);
                var segment = old.query("SELECT pg_walfile_name(pg_current_wal_lsn())");
                LocalServers.assertDone(old.server().kill());

                LocalServers.assertDone(old.server().rewindTo(next.asUpstream()));
                LocalServers.assertDone(old.server().startStandby(next.asUpstream()));
                herd.awaitStreaming(from, 3 - from);

                var wal = old.report().quarantined().orElseThrow();
                assertThat(wal.contents().orElseThrow().commits()).isEqualTo(1);
                assertThat(Path.of(wal.directory()).toFile().list((_, name) -> name.matches("[0-9A-F]{24}.*")))
                        .contains(segment)
                        .allMatch(name -> name.startsWith(segment.substring(0, Quarantine.TIMELINE_DIGITS)));
            }
        }
    }
}
