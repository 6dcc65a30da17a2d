package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.logical.LinkOrder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The source of a reversible upgrade's links: every database but {@code template1}, which a WAL sender would keep from being a template.
 *
 * @param targets the superuser's way into each database
 */
public record UpgradedPrimary(
        LinkHost host, OperationId upgrade, ServerSettings settings, Function<String, Sql.Target> targets) {

    /** What the server calls itself while it runs for the fallback alone. */
    static final String PRIVATE_NAME = "for-the-fallback";

    /** Longer than the orchestrator waits for the fallback. */
    private static final Duration SERVES_AT_MOST = Duration.ofSeconds(60);

    private static final int FIRST_WAITING_FOR_STANDBY_SLOTS = 17;
    private static final int MOST_NAMED = 20;

    static List<String> databases(Session admin) throws IOException {
        return admin.column(
                "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 AND datname <> 'template1' ORDER BY 1");
    }

    static Publication publication(OperationId upgrade, String database) {
        var name = LinkOrder.nameOf(upgrade);
        return new Publication(name, name + "_" + Login.digest(database).substring(0, 8), Scope.WHOLE_CLUSTER);
    }

    /** It may replicate and ask for a checkpoint, but read nothing else, so no owner's code runs with those rights. */
    static LinkRole streamRole(OperationId upgrade) {
        return new LinkRole(LinkOrder.nameOf(upgrade) + "_stream");
    }

    private Session admin(String database) throws IOException {
        return Session.local(targets.apply(database), "database " + database);
    }

    private List<String> databases() throws IOException {
        try (var admin = admin("template1")) {
            return databases(admin);
        }
    }

    /** Fails with all obstacles to an upgrade to that version. Returns notes. */
    public List<String> check(int version, List<String> trusted) throws IOException {
        List<String> ofServer;
        try (var admin = admin("template1")) {
            // Pigsty has its heartbeat table in the template, where nothing writes to it.
            ofServer = admin.column("""
                    SELECT 'it needs wal_level = logical' WHERE current_setting('wal_level') <> 'logical'
                    UNION ALL SELECT format('in template1, no link could carry the rows of %%s: DROP TABLE %%1$s', oid::regclass) FROM pg_class c
                        WHERE relkind = 'r' AND oid >= 16384 AND oid::regclass::text <> 'monitor.heartbeat'
                        AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = c.oid AND deptype = 'e')
                    UNION ALL SELECT format('the database %%I has CONNECTION LIMIT 0', datname) FROM pg_database WHERE datallowconn AND datconnlimit = 0
                    UNION ALL SELECT format('%%s has to be at least %%s for %1$d databases', name, used + %1$d) FROM (VALUES
                        ('max_replication_slots', (SELECT count(*) + 2 FROM pg_replication_slots)),
                        ('max_wal_senders', (SELECT count(*) + 4 FROM pg_stat_replication)),
                        ('max_worker_processes', 2)) needs (name, used) WHERE used + %1$d > current_setting(name)::int""".formatted(databases(admin).size()));
        }
        return check(version, trusted, ofServer);
    }

    private List<String> check(int version, List<String> trusted, List<String> ofSettings) throws IOException {
        var obstacles = new ArrayList<>(ofSettings);
        var notes = new ArrayList<String>();
        for (var database : databases()) {
            try (var admin = admin(database)) {
                obstacles.addAll(admin.column("""
                        SELECT format('the subscription %I could not go on after a rollback', subname)
                        FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database()"""));
                obstacles.addAll(untrustedCode(admin, trusted));
                for (var finding : publication(upgrade, database).obstacles(admin, version)) {
                    var more = finding.sql().size() > MOST_NAMED
                            ? "; and %d more".formatted(finding.sql().size() - MOST_NAMED)
                            : "";
                    obstacles.add("in %s, %s: %s%s"
                            .formatted(
                                    database,
                                    finding.message(),
                                    finding.sql().stream().limit(MOST_NAMED).collect(Collectors.joining("; ")),
                                    more));
                }
                if (admin.holds("SELECT EXISTS (SELECT FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r')")) {
                    notes.add("the unlogged tables in %s are empty after a rollback, as after any failover"
                            .formatted(database));
                }
            }
        }
        if (!obstacles.isEmpty()) {
            throw new IOException("it cannot be reversible: " + String.join(". And ", obstacles));
        }
        return notes;
    }

    /** The fallback applies each row with the rights of all owners, and runs the code of checks, indexes and generated columns. */
    private static List<String> untrustedCode(Session admin, List<String> trusted) throws IOException {
        return admin.column("""
                SELECT DISTINCT format('in %%s, functions of %%I would run on the fallback with rights to the tables of other owners; allow that with --trust',
                    current_database(), rolname)
                FROM pg_depend LEFT JOIN pg_operator o ON (refclassid, refobjid) = (o.tableoid, o.oid)
                JOIN pg_proc p ON p.oid = CASE refclassid WHEN 'pg_proc'::regclass THEN refobjid ELSE oprcode::oid END JOIN pg_roles r ON r.oid = proowner
                WHERE NOT rolsuper AND rolname <> ALL (%s) AND (classid IN ('pg_constraint'::regclass, 'pg_class'::regclass) OR (classid, objid) IN (
                    SELECT d.tableoid, d.oid FROM pg_attrdef d JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum) WHERE attgenerated <> ''))
                AND EXISTS (SELECT FROM pg_class c WHERE relkind = 'r' AND relpersistence = 'p' AND c.oid >= 16384
                    AND c.oid::regclass::text <> 'monitor.heartbeat' AND NOT pg_has_role(r.oid, relowner, 'MEMBER'))""".formatted(Session.array(trusted)));
    }

    /** On the new version, before any client and with other settings. The catalog is recorded last, because the grants are part of it. */
    public void publish(int version, List<String> trusted) throws IOException {
        check(version, trusted, List.of());
        var role = new LinkRole(LinkOrder.nameOf(upgrade));
        var password = Login.passwordOf(settings, upgrade);
        var databases = databases();
        try (var admin = admin("template1")) {
            role.create(admin, "BYPASSRLS", password);
            streamRole(upgrade).create(admin, "REPLICATION", password);
            streamRole(upgrade).join(admin, List.of("pg_checkpoint"));
        }
        for (var database : databases) {
            try (var admin = admin(database)) {
                role.admit(admin, Scope.WHOLE_CLUSTER);
                admin.execute("GRANT SELECT (xmin) ON pg_authid TO %s; GRANT CONNECT ON DATABASE %s TO %s"
                        .formatted(
                                role.name(),
                                Quoting.identifier(database),
                                streamRole(upgrade).name()));
            }
        }
        for (var database : databases) {
            try (var admin = admin(database)) {
                var publication = publication(upgrade, database);
                publication.create(admin);
                publication.recordCatalog(admin, admin);
                admin.execute(
                        "SELECT pg_create_logical_replication_slot('%s', 'pgoutput')".formatted(publication.slot()));
            }
        }
    }

    /** A database may have been renamed since, or copied with its publication. */
    public void unpublish() throws IOException {
        var roles = List.of(new LinkRole(LinkOrder.nameOf(upgrade)), streamRole(upgrade));
        var failures = new ArrayList<String>();
        for (var database : databases()) {
            try (var admin = admin(database)) {
                var name = LinkOrder.nameOf(upgrade);
                var slot = admin.value(
                        "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() AND starts_with(slot_name, '%s_')"
                                .formatted(name));
                new Publication(name, slot, Scope.WHOLE_CLUSTER).drop(admin, host);
                for (var role : roles) {
                    role.dismiss(admin);
                }
            } catch (IOException failed) {
                // The other databases' slots must not go on retaining WAL.
                failures.add(String.valueOf(failed.getMessage()));
            }
        }
        try (var admin = admin("template1")) {
            // After a failover, a physical slot takes the place of one whose consumer is ahead.
            admin.execute(
                    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE starts_with(slot_name, '%s_')"
                            .formatted(LinkOrder.nameOf(upgrade)));
            if (!failures.isEmpty()) {
                throw new IOException(String.join("; ", failures));
            }
            for (var role : roles) {
                role.drop(admin);
            }
        }
    }

    /**
     * Runs the stopped primary on its own port until the thread is interrupted. It admits only the link, and runs nothing that could write.
     * Its WAL is archived once it is the primary again.
     */
    public void serve(int version) throws IOException {
        var server = new PrivateServer(host);
        var options = new ArrayList<>(List.of(
                "cluster_name=" + PRIVATE_NAME,
                "listen_addresses=" + settings.address(),
                "archive_command=",
                "autovacuum=off",
                "max_worker_processes=0"));
        if (version >= FIRST_WAITING_FOR_STANDBY_SLOTS) {
            options.addAll(List.of("synchronized_standby_slots=", "event_triggers=off"));
        }
        server.take(version);
        server.start(
                settings.cluster().port(),
                "host all %s,%s all scram-sha-256\n"
                        .formatted(
                                LinkOrder.nameOf(upgrade), streamRole(upgrade).name()),
                options);
        host.until(host.waiting().deadline(SERVES_AT_MOST), Duration.ofMillis(200), () -> !server.runs());
    }
}
