package io.matriarch.agent.postgres.internal.job;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.internal.server.Sql;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The extension amcheck in the databases of the member's own server. */
record AmcheckExtension(JobHost host, ServerSettings settings) {

    private static final Duration ANSWER = Duration.ofSeconds(30);

    /** A connection limit of -2 marks a database whose DROP was interrupted. */
    private static final String DATABASES = "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2";

    /** In the schema that pg_amcheck itself would use, and without firing event triggers. */
    void create() throws IOException {
        for (var database : missingIn()) {
            try (var sql = connect(database)) {
                sql.values(
                        ANSWER,
                        "SET session_replication_role = replica; CREATE EXTENSION IF NOT EXISTS amcheck SCHEMA pg_catalog");
            }
        }
    }

    List<String> missingIn() throws IOException {
        var missing = new ArrayList<String>();
        try (var server = host.connect(settings)) {
            for (var database : server.values(ANSWER, DATABASES)) {
                try (var sql = connect(database)) {
                    if (!sql.values(ANSWER, "SELECT extname FROM pg_catalog.pg_extension")
                            .contains("amcheck")) {
                        missing.add(database);
                    }
                }
            }
        }
        return missing;
    }

    private Sql connect(String database) {
        return new Sql(
                () -> Sql.Target.inside(host.home(), settings, database),
                host.waiting().ticker());
    }
}
