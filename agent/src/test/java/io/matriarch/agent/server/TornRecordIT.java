package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.protocol.report.PostgresReport;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

class TornRecordIT {

    /** As after a PANIC at the creation of the next WAL file. */
    @Test
    void aFormerPrimaryWhoseWalEndsInsideARecordStreamsFromAnIdleOne() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var former = herd.member(1);
            var next = herd.member(2);
            var file = former.query("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
            LocalServers.assertDone(next.server().stop(LocalServers.LIMIT));
            former.execute("SELECT pg_logical_emit_message(true, 'test', repeat('x', 20000000))");
            LocalServers.assertDone(former.server().kill());
            var wal = former.home().data().resolve("pg_wal");
            try (var files = Files.newDirectoryStream(wal, "0*")) {
                for (var later : files) {
                    if (later.getFileName().toString().compareTo(file) > 0) {
                        Files.delete(later);
                    }
                }
            }
            Files.write(next.home().data().resolve("pg_wal").resolve(file), Files.readAllBytes(wal.resolve(file)));
            LocalServers.assertDone(next.server().startDetached());
            LocalServers.awaitState(next, PostgresReport.ServerState.RUNNING);
            LocalServers.assertDone(next.server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(next.server().converge());

            assertThat(former.server().compareWith(next.asUpstream())).isEqualTo(new PostgresServer.Fit.CanStream());

            LocalServers.assertDone(former.server().startStandby(next.asUpstream()));

            herd.awaitStreaming(1, 2);
        }
    }
}
