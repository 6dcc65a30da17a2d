package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postmaster.ServerLog;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What users set in PostgreSQL neither blinds the agent nor breaks replication unseen. */
class UserSettingsIT {

    @Test
    void noSessionDefaultAndNoPasswordKeepsTheAgentOut() {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            primary.execute(
                    "CREATE VIEW public.pg_stat_replication AS SELECT 1 AS other",
                    "CREATE ROLE weak",
                    "ALTER ROLE ALL SET search_path = public, pg_catalog",
                    "ALTER ROLE ALL SET default_transaction_isolation = serializable",
                    "ALTER ROLE ALL SET default_transaction_read_only = on",
                    "ALTER ROLE ALL SET statement_timeout = 1",
                    "ALTER ROLE ALL SET idle_session_timeout = 1",
                    "ALTER ROLE postgres SET role = weak",
                    "ALTER ROLE postgres SET session_preload_libraries = missing",
                    "ALTER ROLE postgres PASSWORD 'another'");
            herd.awaitStreaming(2, 1);
            LocalServers.assertDone(primary.server().stop(LocalServers.LIMIT));
            LocalServers.assertDone(standby.server().stop(LocalServers.LIMIT));
            LocalServers.assertDone(primary.server().startPrimary());
            LocalServers.assertDone(standby.server().startStandby(primary.asUpstream()));
            herd.awaitStreaming(2, 1);
            LocalServers.assertDone(primary.server().commit());
            LocalServers.assertDone(primary.server().converge());

            // The primary diverges, and is rewound.
            LocalServers.assertDone(standby.server().detach());
            LocalServers.assertDone(standby.server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(standby.server().converge());
            LocalServers.assertDone(standby.server().checkpoint(false));
            LocalServers.assertDone(primary.server().commit());
            LocalServers.assertDone(primary.server().kill());
            assertThat(primary.server().compareWith(standby.asUpstream())).isInstanceOf(Fit.Diverged.class);
            LocalServers.assertDone(primary.server().rewindTo(standby.asUpstream()));
            LocalServers.assertDone(primary.server().startStandby(standby.asUpstream()));
            herd.awaitStreaming(1, 2);
        }
    }

    @Test
    void alterSystemIsShownAndTheLoggingCollectorWorks() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            primary.execute("ALTER SYSTEM SET work_mem = '9MB'", "ALTER SYSTEM SET max_replication_slots = 99");
            primary.execute("ALTER SYSTEM SET fsync = off");
            primary.execute("ALTER SYSTEM SET max_wal_senders = 0");
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(primary.report().parameters().orElseThrow().sentences())
                            .contains(
                                    "ALTER SYSTEM overrides max_replication_slots, work_mem on this instance",
                                    "ALTER SYSTEM of fsync, max_wal_senders was undone: replication or durability depends on it"));
            assertThat(primary.home().data().resolve("postgresql.auto.conf"))
                    .content()
                    .contains("work_mem")
                    .doesNotContain("fsync", "max_wal_senders");
            assertThat(standby.query("SELECT source FROM pg_settings WHERE name = 'log_timezone'"))
                    .as("the time zone that initdb found")
                    .isEqualTo("configuration file");

            var formats = primary.report().version().orElseThrow() >= 150_000
                    ? List.of("csvlog", "jsonlog")
                    : List.of("csvlog", "stderr");
            for (var member : List.of(primary, standby)) {
                var declared = new TreeMap<>(Map.of(
                        "logging_collector", "on", "log_destination", formats.get(member.equals(primary) ? 0 : 1)));
                LocalServers.assertDone(member.server()
                        .reconfigure(member.settings()
                                .withCluster(member.settings().cluster().withParameters(declared))));
                LocalServers.assertDone(member.server().stop(LocalServers.LIMIT));
                LocalServers.assertDone(
                        member.equals(primary)
                                ? member.server().startPrimary()
                                : member.server().startStandby(primary.asUpstream()));
                LocalServers.awaitState(member, ServerState.RUNNING);
            }
            herd.awaitStreaming(2, 1);
            assertThat(ServerLog.collectorFiles(primary.home().data()))
                    .singleElement()
                    .satisfies(file ->
                            assertThat(file).hasParent(primary.home().logs()).hasExtension("csv"));

            primary.execute(
                    "ALTER ROLE replicator PASSWORD 'another'",
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(standby.report().failure().orElse(""))
                            .contains("password authentication failed for user \"replicator\""));
            LocalServers.assertDone(primary.server().converge());
            herd.awaitStreaming(2, 1);
            assertThat(standby.report().failure()).isEmpty();

            var log = ServerLog.collectorFiles(primary.home().data()).getFirst();
            var before = Files.readString(log).length();
            LocalServers.assertDone(primary.server()
                    .stop(LocalServers.LIMIT, Optional.of(standby.settings().instance())));
            assertThat(Files.readString(log).substring(before))
                    .as("a switchover needs no shutdown")
                    .doesNotContain("received fast shutdown request");
        }
    }
}
