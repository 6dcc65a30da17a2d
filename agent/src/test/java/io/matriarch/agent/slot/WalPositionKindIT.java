package io.matriarch.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.id.Lsn;
import org.junit.jupiter.api.Test;

class WalPositionKindIT {

    @Test
    void tellsRecordsFromTheirInsides() {
        try (var herd = LocalServers.streaming(1)) {
            var primary = herd.member(1);
            primary.execute("SELECT pg_create_physical_replication_slot('kept', true)");
            try (var sql = new Sql(() -> Sql.Target.superuser(primary.home(), primary.settings()), Ticker.system())) {
                for (var bytes = 100; bytes < 20_000; bytes += 997) {
                    var ends = bytes % 2 == 0 ? "COMMIT" : "ROLLBACK";
                    var message = "SELECT pg_logical_emit_message(true, 'test', repeat('x', %d))".formatted(bytes);
                    var start = sql.ask(LocalServers.LIMIT, connection -> {
                                Sql.values(connection, "BEGIN");
                                var before = Lsn.parse(
                                        Sql.values(connection, message).getFirst());
                                Sql.values(connection, message + "; " + ends);
                                return before;
                            })
                            .toOptional()
                            .orElseThrow();
                    primary.execute(bytes % 5 == 0 ? "SELECT pg_switch_wal()" : "CHECKPOINT");

                    var expected = ends.equals("COMMIT") ? WalPositionKind.COMMITTED : WalPositionKind.UNCOMMITTED;
                    var isPageStart = start.value() % 8_192 == 0;
                    assertThat(WalPositionKind.at(start, sql))
                            .isEqualTo(isPageStart ? WalPositionKind.COMMITTED : expected);
                    assertThat(WalPositionKind.at(new Lsn(start.value() + 1), sql))
                            .isEqualTo(WalPositionKind.at(start, sql));
                    if (start.value() % 8_192 < 8_000) {
                        assertThat(WalPositionKind.at(new Lsn(start.value() + 64), sql))
                                .isEqualTo(WalPositionKind.INSIDE_A_RECORD);
                    }
                }
                assertThat(WalPositionKind.at(Lsn.parse("7/100"), sql)).isEqualTo(WalPositionKind.UNREADABLE);
            }
        }
    }
}
