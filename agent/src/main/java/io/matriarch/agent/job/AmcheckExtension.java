package io.matriarch.agent.job;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The extension amcheck in the databases of the member's own server. */
record AmcheckExtension(JobHost host, ServerSettings settings) {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);

    /**
     * pg_amcheck names the extension's schema, but the types of its arguments do not match exactly. A role that can
     * create a function in that schema can have it called in place of the extension's.
     */
    private static final String IS_SAFE = """
            SELECT true FROM pg_extension e JOIN pg_namespace n ON n.oid = extnamespace
            WHERE extname = 'amcheck' AND (nspname = 'pg_catalog' OR NOT EXISTS (
                SELECT FROM pg_roles r WHERE NOT rolsuper AND (r.oid = nspowner OR has_schema_privilege(r.oid, n.oid, 'CREATE')
                    OR r.oid IN (SELECT proowner FROM pg_proc WHERE pronamespace = n.oid))))""";

    /** Creates it in the schema that pg_amcheck itself would use, without firing event triggers. */
    static final String CREATE =
            "SET session_replication_role = replica; CREATE EXTENSION IF NOT EXISTS amcheck SCHEMA pg_catalog;"
                    + " ALTER EXTENSION amcheck SET SCHEMA pg_catalog";

    void create() throws IOException {
        var databases = databases();
        for (var database : missingIn()) {
            databases.run(database, CREATE);
        }
    }

    /** The databases that lack it, or have it in a schema that users can add to. */
    List<AllDatabases.Name> missingIn() throws IOException {
        var databases = databases();
        var missing = new ArrayList<AllDatabases.Name>();
        for (var database : databases.names()) {
            if (databases.run(database, IS_SAFE).isEmpty()) {
                missing.add(database);
            }
        }
        return missing;
    }

    private AllDatabases databases() throws IOException {
        var version =
                host.sources().inspection().version().orElseThrow(() -> new IOException("there is no data directory"));
        var port = settings.cluster().port();
        return new AllDatabases(
                Programs.require(host.home(), version),
                new ProgramRunner(host.account(), host.home().directory()),
                Objects.requireNonNull(
                        ServerFiles.socket(host.home().sockets(), port).getParent()),
                port,
                QUERY_TIMEOUT);
    }
}
