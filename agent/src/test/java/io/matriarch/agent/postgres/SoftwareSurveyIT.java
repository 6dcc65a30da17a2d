package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.internal.host.SoftwareSurvey;
import io.matriarch.agent.postgres.internal.server.Sql;
import io.matriarch.protocol.internal.host.Software;
import io.matriarch.runtime.Pause;
import io.matriarch.runtime.Ticker;
import org.junit.jupiter.api.Test;

/** What a real server says of its collations and files. */
final class SoftwareSurveyIT {

    @Test
    void findsTheCollationsInUseAndWhatTheHostLacks() {
        try (var herd = Herd.of(1)) {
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
            assertThat(found.unlikeItsData().getFirst()).contains("ICU sv", "built with 1.0");

            server.execute(
                    "ALTER COLLATION \"it's\" REFRESH VERSION",
                    "UPDATE pg_database SET datcollate = 'xx_XX' WHERE datname = 'a=b c'");
            var later = survey(server).found().orElseThrow();
            assertThat(later.unlikeItsData()).noneMatch(what -> what.contains("built with"));
            assertThat(later.missing()).anyMatch(what -> what.endsWith("database a=b c"));
        }
    }

    /** Needs no ICU, so it runs on every build of PostgreSQL. */
    @Test
    void findsTheLocaleOfADatabase() {
        try (var herd = Herd.of(1)) {
            herd.bootstrap(1);
            herd.member(1)
                    .execute("CREATE DATABASE shop TEMPLATE template0 LOCALE 'C.UTF-8'", "CREATE EXTENSION citext");
            var found = survey(herd.member(1)).found().orElseThrow();
            assertThat(found.collations()).containsOnlyKeys("libc C.UTF-8");
            assertThat(found.unlikeItsData()).isEmpty();
        }
    }

    private static SoftwareSurvey survey(Herd.Animal server) {
        var survey = new SoftwareSurvey(
                server.home(), new Waiting(Ticker.system(), Pause.real()));
        try (var sql = new Sql(() -> Sql.Target.superuser(server.home(), server.settings()), Ticker.system())) {
            survey.advance(sql, server.settings());
        }
        return survey;
    }
}
