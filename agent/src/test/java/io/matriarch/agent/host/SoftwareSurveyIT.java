package io.matriarch.agent.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.leadership.DurabilityReport;
import io.matriarch.protocol.value.NameList;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/** What a real server says of its collations, its files, and what replication does not protect. */
final class SoftwareSurveyIT {

    @Test
    void findsTheCollationsInUseAndWhatTheHostLacks() {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            var server = herd.member(1);
            server.execute(
                    "CREATE EXTENSION citext",
                    "CREATE COLLATION \"it's\" (provider = icu, locale = 'sv', version = '1.0')");
            assertThat(survey(server).found()).contains(Software.NONE);

            server.execute(
                    "CREATE COLLATION gone (locale = 'C.utf8')",
                    "CREATE TABLE t (a text COLLATE \"it's\" UNIQUE, b text COLLATE \"de-x-icu\" UNIQUE, c text COLLATE gone UNIQUE)",
                    "CREATE DATABASE \"a=b c\" TEMPLATE template0 LOCALE 'C.utf8'",
                    "UPDATE pg_collation SET collcollate = 'xx_XX', collctype = 'xx_XX' WHERE collname = 'gone'",
                    "UPDATE pg_extension SET extname = 'absent' WHERE extname = 'citext'",
                    "UPDATE pg_proc SET probin = '$libdir/absent-3' WHERE proname = 'citext_eq'");
            var found = survey(server).found().orElseThrow();

            assertThat(found.collations()).containsOnlyKeys("ICU sv", "ICU de", "libc C.utf8");
            assertThat(found.collations().values())
                    .extracting(Software.Collation::order)
                    .doesNotHaveDuplicates();
            assertThat(found.missing()).containsExactly("extension absent", "library absent-3", "locale libc xx_XX");
            assertThat(found.differencesFromItsData().getFirst()).contains("ICU sv", "built with 1.0");

            server.execute(
                    "ALTER COLLATION \"it's\" REFRESH VERSION",
                    "UPDATE pg_database SET datcollate = 'xx_XX' WHERE datname = 'a=b c'");
            var later = survey(server).found().orElseThrow();
            assertThat(later.differencesFromItsData()).noneMatch(what -> what.contains("built with"));
            assertThat(later.missing()).anyMatch(what -> what.endsWith("database a=b c"));
        }
    }

    /** Needs no ICU, so it runs on every build of PostgreSQL. */
    @Test
    void findsTheLocaleOfADatabase() {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            herd.member(1)
                    .execute("CREATE DATABASE shop TEMPLATE template0 LOCALE 'C.UTF-8'", "CREATE EXTENSION citext");
            var found = survey(herd.member(1)).found().orElseThrow();
            assertThat(found.collations()).containsOnlyKeys("libc C.UTF-8");
            assertThat(found.differencesFromItsData()).isEmpty();
        }
    }

    @Test
    void findsEachLoweredSynchronousCommitWithAStatementThatRaisesIt() {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            var server = herd.member(1);
            assertThat(survey(server).durability()).contains(DurabilityReport.NONE);
            var odd = "\"a\"\"; b\\\n$1\"";
            server.execute(
                    "CREATE SUBSCRIPTION \"Feed\" CONNECTION 'host=/nonexistent password=hidden' PUBLICATION p WITH (connect = false)",
                    "CREATE ROLE \"all\"; CREATE ROLE careful; CREATE ROLE " + odd,
                    "ALTER ROLE " + odd + " SET synchronous_commit = 'No'",
                    "ALTER ROLE \"all\" IN DATABASE postgres SET synchronous_commit = remote_write",
                    "ALTER ROLE careful SET synchronous_commit = 'TRUE'",
                    "ALTER DATABASE template1 SET \"Synchronous_Commit\" = local",
                    "ALTER ROLE ALL SET synchronous_commit = 0");

            var found = survey(server).durability().orElseThrow();

            assertThat(found.lowered())
                    .map(DurabilityReport.LoweredCommit::subject)
                    .containsExactly(
                            "subscription \"Feed\" in database \"postgres\"",
                            "role U&\"a\"\"; b\\\\\\+00000A$1\"",
                            "role \"all\" in database \"postgres\"",
                            "database \"template1\"",
                            "every role");
            assertThat(found.toString()).doesNotContain("hidden");
            found.lowered().forEach(setting -> server.execute(setting.remedy()));
            var later = survey(server).durability().orElseThrow();
            assertThat(later.loweredTotal()).isZero();
            assertThat(later.subscriptions()).isEqualTo(NameList.of("\"postgres\".\"Feed\""));
        }
    }

    @Test
    void findsLockedUnloggedTablesAndSaysWhatALockedCatalogHides() throws SQLException {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            var server = herd.member(1);
            for (var number = 10; number < 35; number++) {
                server.execute("CREATE UNLOGGED TABLE t%d (id serial PRIMARY KEY, note text)".formatted(number));
            }
            try (var user = server.superuser()) {
                Sql.values(user, "BEGIN; LOCK t10");
                assertThat(survey(server).durability().orElseThrow().unlogged().words())
                        .startsWith("\"postgres\".\"public\".\"t10\", ")
                        .endsWith("\"t29\" and 5 more");

                Sql.values(user, "LOCK pg_extension");
                assertThat(survey(server).durability().orElseThrow().unsurveyed())
                        .isEqualTo(NameList.of("\"postgres\""));

                Sql.values(user, "LOCK pg_subscription");
                assertThat(survey(server).durability()).isEmpty();
            }
        }
    }

    private static SoftwareSurvey survey(LocalServers.Animal server) {
        var survey = new SoftwareSurvey(server.home(), new Waiting(Ticker.system(), Pause.real()));
        try (var sql = new Sql(() -> Sql.Target.superuser(server.home(), server.settings()), Ticker.system())) {
            survey.advance(sql, server.settings());
        }
        return survey;
    }
}
