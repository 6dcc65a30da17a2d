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
    static final String DATABASES = "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2";

    /**
     * pg_amcheck names the extension's schema, but the types of its arguments do not match exactly. Whoever can create a function there
     * can have it called in place of the extension's.
     */
    private static final String IS_SAFE = """
            SELECT true FROM pg_extension e JOIN pg_namespace n ON n.oid = extnamespace
            WHERE extname = 'amcheck' AND (nspname = 'pg_catalog' OR NOT EXISTS (
                SELECT FROM pg_roles r WHERE NOT rolsuper AND (r.oid = nspowner OR has_schema_privilege(r.oid, n.oid, 'CREATE')
                    OR r.oid IN (SELECT proowner FROM pg_proc WHERE pronamespace = n.oid))))""";

    /** In the schema that pg_amcheck itself would use, and without firing event triggers. */
    static final String CREATE =
            "SET session_replication_role = replica; CREATE EXTENSION IF NOT EXISTS amcheck SCHEMA pg_catalog;"
                    + " ALTER EXTENSION amcheck SET SCHEMA pg_catalog";

    void create() throws IOException {
        for (var database : missingIn()) {
            try (var sql = connect(database)) {
                sql.values(ANSWER, CREATE);
            }
        }
    }

    /** The databases that lack it, or have it in a schema that users can add to. */
    List<String> missingIn() throws IOException {
        var missing = new ArrayList<String>();
        try (var server = host.connect(settings)) {
            for (var database : server.values(ANSWER, DATABASES)) {
                try (var sql = connect(database)) {
                    if (sql.values(ANSWER, IS_SAFE).isEmpty()) {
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
