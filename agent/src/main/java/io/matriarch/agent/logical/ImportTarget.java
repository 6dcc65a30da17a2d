package io.matriarch.agent.logical;

import io.matriarch.agent.catalog.CatalogNames;
import io.matriarch.agent.catalog.CatalogSync;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.logical.LinkSource;
import io.matriarch.protocol.postgres.SslMode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The database that an import fills. While it is closed, a setting of it names the import. That setting is replicated with the rows, so it
 * tells any primary whether the database has been opened, and whether it may be emptied.
 */
record ImportTarget(Import imported, ServerSettings settings, LinkHost host) {

    private static final String MARK = "matriarch.import";
    private static final String NOT_YET_EMPTY = " closing";

    /** Held until the opening has committed, so that no later session takes the database for closed. */
    private static final String OPENING_LOCK = "SELECT pg_advisory_xact_lock(hashtext('%s'), 0)".formatted(MARK);

    private static final Duration BRIEF = Duration.ofSeconds(30);

    Session admin() throws IOException {
        return Session.local(Sql.Target.catalogOf(host.home(), settings, imported.database()), "the target");
    }

    LinkRole role() {
        return new LinkRole(LinkOrder.nameOf(imported.id()));
    }

    /** The role that lets the owners create objects in every schema during the restore. */
    LinkRole creator() {
        return new LinkRole(role().name() + "_create");
    }

    Login login() {
        var where = new LinkSource(
                settings.address().value(),
                settings.cluster().port(),
                imported.database(),
                role().name(),
                SslMode.PREFER,
                Optional.empty());
        return new Login(where, Login.passwordOf(settings, imported.id()), "the target");
    }

    Gate gate(Session admin) throws IOException {
        var guests = CatalogNames.database(imported.database()).stream()
                .flatMap(name -> CatalogSync.guests(name, settings.cluster()).stream())
                .map(RoleName::value)
                .toList();
        var existing = admin.column(
                "SELECT rolname FROM pg_roles WHERE rolname = ANY (%s) ORDER BY 1".formatted(Session.array(guests)));
        return new Gate(
                imported.database(),
                Stream.concat(existing.stream(), Stream.of(role().name())).toList());
    }

    /** The relations that hold data, apart from extensions'. */
    List<String> contents(Session admin) throws IOException {
        return admin.column("SELECT oid::regclass FROM %s t ORDER BY relname LIMIT 10"
                .formatted(everything().relations("rpmSf")));
    }

    private static Scope everything() {
        return new Scope(false, List.of("matriarch"), List.of());
    }

    /** Each as it follows DROP. */
    List<String> objects(Session admin) throws IOException {
        return admin.column("""
                SELECT replace(o.type, 'statistics object', 'statistics') || ' IF EXISTS '
                    || CASE o.type WHEN 'aggregate' THEN regexp_replace(o.identity, '[(][)]$', '(*)') ELSE o.identity END FROM (
                    SELECT 1, 'pg_event_trigger'::regclass::oid, oid FROM %s e UNION ALL SELECT 2, classid, objid FROM %s x
                    UNION ALL SELECT 3, 'pg_extension'::regclass, oid FROM pg_extension UNION ALL SELECT 4, 'pg_namespace'::regclass, oid FROM %s n
                    UNION ALL SELECT 5, 'pg_foreign_server'::regclass, oid FROM pg_foreign_server
                    UNION ALL SELECT 5, 'pg_cast'::regclass, oid FROM pg_cast WHERE oid >= 16384
                        AND oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_cast'::regclass AND deptype IN ('e', 'i'))
                ) found (turn, classid, objid), pg_identify_object(classid, objid, 0) o ORDER BY turn, objid DESC""".formatted(
                Scope.EVENT_TRIGGERS, everything().objects(), everything().schemas()));
    }

    private String mark(Session admin) throws IOException {
        return admin.value(OPENING_LOCK + """
                ; SELECT substring(setting FROM '=(.*)') FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) setting
                WHERE datname = current_database() AND setrole = 0 AND starts_with(setting, '%s=')""".formatted(MARK));
    }

    private String marking(String value) {
        return "ALTER DATABASE %s SET %s = %s"
                .formatted(Quoting.identifier(imported.database()), MARK, Quoting.literal(value));
    }

    boolean isClosed(Session admin) throws IOException {
        return mark(admin).equals(imported.id().value());
    }

    /** Leaves it closed and empty. A database that is in use is neither closed nor emptied. */
    void close(Session admin) throws IOException {
        if (isClosed(admin)) {
            empty(admin);
        }
        requireEmpty(admin);
        role().create(admin, "BYPASSRLS NOSUPERUSER", login().password());
        admin.execute(marking(imported.id().value() + NOT_YET_EMPTY) + "; "
                + gate(admin).closing(admin));
        endSessions(admin);
        requireEmpty(admin);
        admin.execute(marking(imported.id().value()));
    }

    /** An {@code apply} may have granted CONNECT. */
    void keepClosed(Session admin) throws IOException {
        var gate = gate(admin);
        if (gate.admitsOthers(admin)) {
            admin.execute("BEGIN");
            var isClosed = isClosed(admin);
            admin.execute((isClosed ? gate.closing(admin) : "") + "; COMMIT");
            if (isClosed) {
                endSessions(admin);
            }
        }
    }

    private void endSessions(Session admin) throws IOException {
        var deadline = host.waiting().deadline(BRIEF);
        Gate.awaitLogins(admin, host, deadline);
        var ending = """
                SELECT pg_terminate_backend(pid) FROM pg_stat_activity JOIN pg_roles r ON r.oid = usesysid
                WHERE datname = current_database() AND backend_type = 'client backend' AND NOT rolsuper AND usename <> ALL (%s)""".formatted(Session.array(gate(admin).spared()));
        if (!host.until(
                deadline, Duration.ofMillis(10), () -> admin.rows(ending).isEmpty())) {
            throw new IOException("the sessions in the target do not end");
        }
    }

    private void requireEmpty(Session admin) throws IOException {
        var contents = contents(admin);
        if (!contents.isEmpty()) {
            throw new IOException("the target is not empty: " + String.join(", ", contents));
        }
    }

    private void empty(Session admin) throws IOException {
        admin.execute(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '%s'".formatted(role().name()));
        for (var object : objects(admin)) {
            if (!imported.records().kept().contains(object)) {
                admin.execute("DROP %s CASCADE".formatted(object));
            }
        }
        creator().dismiss(admin);
        creator().drop(admin);
    }

    /** One commit opens it and stops the subscription. */
    void open(Session admin) throws IOException {
        admin.execute("%1$s; %2$s; ALTER SUBSCRIPTION %3$s DISABLE; ALTER ROLE %3$s NOLOGIN NOSUPERUSER"
                .formatted(OPENING_LOCK, opening(), role().name()));
    }

    private String opening() {
        return "%s; ALTER DATABASE %s RESET %s"
                .formatted(
                        Gate.tolerant(imported.records().openTarget()), Quoting.identifier(imported.database()), MARK);
    }

    /** Leaves it as it was before the import, unless that has opened it. Returns whether it was emptied. */
    boolean abandon(Session admin) throws IOException {
        var mark = mark(admin);
        var isCopy = mark.equals(imported.id().value());
        if (isCopy) {
            empty(admin);
        }
        if (mark.startsWith(imported.id().value())) {
            admin.execute(opening());
        }
        return isCopy;
    }

    /** In async mode no commit waits, so the standbys get a moment. */
    void awaitStandbys(Session admin) throws IOException {
        var received =
                "SELECT current_setting('synchronous_standby_names') <> '' OR coalesce(bool_and(flush_lsn >= %s), true) FROM pg_stat_replication JOIN pg_stat_activity a USING (pid) WHERE datid IS NULL AND flush_lsn IS NOT NULL"
                        .formatted(admin.flush());
        host.until(host.waiting().deadline(Duration.ofSeconds(1)), Duration.ofMillis(2), () -> admin.holds(received));
    }
}
