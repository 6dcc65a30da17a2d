package io.matriarch.agent.server;

import static io.matriarch.agent.server.LocalServers.assertDone;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.parameter.PendingParameters;
import io.matriarch.agent.site.SiteQuery;
import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The agent's duties on real servers, beside the locks of other sessions and its own work on the catalog. */
class UserLocksIT {

    private static final String LOCKABLE_BY_ALL = """
            SELECT string_agg(oid::regclass::text, ', ') FROM pg_class
            WHERE has_table_privilege('public', oid, 'UPDATE, DELETE, TRUNCATE')""";

    @Test
    void noDutyWaitsForARelationThatEveryRoleMayLock() throws SQLException {
        try (var herd = LocalServers.streaming(2);
                var user = herd.member(1).superuser()) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            assertThat(primary.query(LOCKABLE_BY_ALL)).isEqualTo("pg_settings");
            Sql.values(user, "BEGIN; LOCK pg_settings");

            assertDone(primary.server().converge());
            assertDone(primary.server()
                    .setSynchronousStandbys(Epoch.NONE, StandbySet.NONE, false)
                    .outcome());
            assertDone(primary.server().commit());
            assertThat(primary.report().state()).isEqualTo(ServerState.RUNNING);
            herd.awaitStreaming(2, 1);
            assertThat(standby.query("SELECT mode FROM pg_locks WHERE relation = 'pg_settings'::regclass"))
                    .isEqualTo("AccessExclusiveLock");
            assertDone(standby.server().detach());
            assertThat(standby.report().state()).isEqualTo(ServerState.RUNNING);
            assertDone(standby.server().promote(LocalServers.LIMIT));
        }
    }

    @Test
    void newSessionsWaitForNoSystemView() throws SQLException {
        try (var herd = LocalServers.streaming(1);
                var admin = herd.member(1).superuser()) {
            var primary = herd.member(1);
            // LOCK would include the catalogs behind a view.
            var views = Sql.values(admin, "SELECT viewname FROM pg_views WHERE schemaname = 'pg_catalog'");
            Sql.values(admin, "SET allow_system_table_mods = on; BEGIN");
            for (var view : views) {
                Sql.values(admin, "CREATE RULE r AS ON DELETE TO %s DO INSTEAD NOTHING".formatted(view));
            }

            try (var session = primary.superuser()) {
                var report = new StatusQuery(new PendingParameters()).run(session);
                assertThat(report.isWritable()).isTrue();
                assertThat(SiteQuery.on(session).system())
                        .isEqualTo(report.system().orElseThrow());
            }
            assertDone(primary.server()
                    .setSynchronousStandbys(Epoch.NONE, StandbySet.NONE, false)
                    .outcome());
            assertDone(primary.server().commit());
        }
    }

    @Test
    void aPrimarysOpenSessionPollsWhileEveryCatalogIsLocked() throws SQLException {
        try (var herd = LocalServers.streaming(1);
                var admin = herd.member(1).superuser()) {
            var primary = herd.member(1);
            var before = primary.report().position().orElseThrow();
            assertDone(primary.server().commit());
            var catalogs = Sql.values(admin, "SELECT tablename FROM pg_tables WHERE schemaname = 'pg_catalog'");
            Sql.values(admin, "BEGIN; LOCK " + String.join(", ", catalogs));

            assertThat(primary.report().position().orElseThrow()).isGreaterThan(before);
            assertThat(
                            Sql.values(
                                    admin,
                                    "SELECT pid FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE NOT granted AND application_name = 'matriarch'"))
                    .isEmpty();
        }
    }

    @Test
    void aReconfigurationDoesNotUndoAChangeOfTheSynchronousSetBesideIt() {
        try (var herd = LocalServers.of(2)) {
            herd.bootstrap(1);
            var primary = herd.member(1);
            var other = StandbySet.of(List.of(herd.member(2).settings().instance()));
            var changes = CompletableFuture.runAsync(() -> {
                for (var round = 0; round < 20; round++) {
                    var set = round % 2 == 0 ? other : StandbySet.NONE;
                    assertDone(primary.server()
                            .setSynchronousStandbys(Epoch.NONE, set, false)
                            .outcome());
                    assertThat(primary.query("SHOW synchronous_standby_names"))
                            .isEqualTo(Configuration.standbyNamesFor(Epoch.NONE, set));
                    assertThat(primary.server().isAsync()).isTrue();
                }
            });
            while (!changes.isDone()) {
                assertDone(primary.server().reconfigure(primary.settings()));
            }
            changes.join();
            assertDone(primary.server()
                    .setSynchronousStandbys(new Epoch(1), other, false)
                    .outcome());
            assertThat(primary.server().isAsync()).isFalse();
        }
    }
}
