package io.matriarch.agent.job;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.ObjectNames;
import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.host.SoftwareQuery;
import io.matriarch.protocol.job.JobResult;
import io.matriarch.protocol.value.NameList;
import java.io.IOException;
import java.time.Duration;

/** The indexes of the member's server that pg_amcheck skips without a word. */
record UncheckedIndexes(JobHost host, ServerSettings settings) {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

    /** Those with a collation other than C (950) and POSIX (951) come first. An invalid index may still enforce uniqueness. */
    private static final String SKIPPED = """
            SELECT current_database(), nspname, relname, count(*) OVER ()
            FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_am a ON a.oid = relam
            WHERE relkind = 'i' AND relpersistence <> 't'
              AND (amname <> 'btree' OR NOT (indisvalid AND indisready) OR relpersistence = 'u' AND pg_is_in_recovery())
            ORDER BY indcollation::oid[] <@ '{0,950,951}'::oid[], 2, 3""";

    private static final String CLOSED_DATABASES =
            "SELECT datname FROM pg_database WHERE NOT datallowconn AND datname <> 'template0' ORDER BY 1";

    void reportTo(JobRun run) throws IOException {
        try (var server = host.connect(settings)) {
            for (var database : server.values(QUERY_TIMEOUT, CLOSED_DATABASES)) {
                run.skipped(NameList.of("all of database " + ObjectNames.quoted(database)));
            }
            for (var database : server.values(QUERY_TIMEOUT, SoftwareQuery.DATABASES)) {
                run.skipped(in(database));
            }
        }
    }

    private NameList in(String database) {
        try (var sql = new Sql(
                () -> Sql.Target.catalogOf(host.home(), settings, database),
                host.waiting().ticker())) {
            return ObjectNames.ask(sql, connection -> ObjectNames.read(connection, SKIPPED, JobResult.MOST_UNCHECKED))
                    .toOptional()
                    .orElseGet(() -> NameList.of("an unknown number in database " + ObjectNames.quoted(database)));
        }
    }
}
