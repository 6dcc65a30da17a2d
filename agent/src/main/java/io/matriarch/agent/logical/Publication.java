package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.logical.LinkFinding;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The source's side of a link in one database. Its comment has the digests of the catalog at the start. */
record Publication(String name, String slot, Scope scope) {

    /** Of one kind of obstacle. */
    private static final int MOST_LISTED = 1_000;

    private static final int FIRST_REFUSING_GENERATED_IDENTITY = 18;
    private static final String CATALOG = ServerFiles.resource(Publication.class, "catalog.sql");

    /** The version of a role's row stands for its password, which may not be read. */
    private static final String CLUSTER = """
            UNION ALL SELECT 'roles or passwords', xmin::text FROM pg_authid
            UNION ALL SELECT 'memberships', x::text FROM pg_auth_members x
            UNION ALL SELECT 'databases', ROW(oid, datname, datdba, datacl, datallowconn, datconnlimit)::text FROM pg_database
            UNION ALL SELECT 'settings of roles or databases', x::text FROM pg_db_role_setting x
            UNION ALL SELECT 'tablespaces', x::text FROM pg_tablespace x
            UNION ALL SELECT 'user mappings', umid::text FROM pg_user_mappings
            UNION ALL SELECT 'subscriptions', subname FROM pg_subscription WHERE subname !~ '^matriarch_link_'""";

    private static final String IS_IDENTITY =
            "i.indrelid = t.oid AND indisvalid AND indimmediate AND (relreplident = 'd' AND indisprimary OR relreplident = 'i' AND indisreplident)";

    private static final String HAS_IDENTITY =
            "(relreplident = 'f' OR EXISTS (SELECT FROM pg_index i WHERE %s))".formatted(IS_IDENTITY);

    /**
     * What would break the source's own writes, or never reach the target.
     *
     * @param version of the server that is to publish
     */
    List<LinkFinding> obstacles(Session source, int version) throws IOException {
        var found = new ArrayList<LinkFinding>();
        var tables = "SELECT t.oid::regclass FROM %s t WHERE ".formatted(scope.tables());
        add(
                found,
                source.column(tables + "NOT " + HAS_IDENTITY),
                "these tables have no replica identity, so their updates would fail once they are published; add a primary key, or run",
                "ALTER TABLE %s REPLICA IDENTITY FULL");
        add(
                found,
                source.column(tables + """
                        EXISTS (SELECT FROM pg_attribute WHERE attrelid = t.oid AND NOT attisdropped AND attgenerated <> ''
                            AND (relreplident = 'f' AND %b OR EXISTS (SELECT FROM pg_index i WHERE %s AND attnum = ANY (indkey))))
                        OR relreplident = 'f' AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = t.oid AND indisprimary AND indimmediate)
                           AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = t.oid AND NOT attisdropped
                            AND atttypid::regtype::text ~ '^(json|jsonpath|xml|point|line|lseg|box|path|polygon|circle)(\\[])?$')""".formatted(version >= FIRST_REFUSING_GENERATED_IDENTITY, IS_IDENTITY)),
                "the replica identity of these tables has a generated column, or a type that cannot be compared; give them a key of other columns",
                "ALTER TABLE %s REPLICA IDENTITY USING INDEX <a unique index on NOT NULL columns>");
        add(
                found,
                source.column("""
                        SELECT format('%%s ENABLE TRIGGER %%I', t.oid::regclass, tgname) FROM pg_trigger JOIN %s t ON t.oid = tgrelid
                        WHERE tgenabled IN ('A', 'R') AND NOT tgisinternal""".formatted(scope.tables())),
                "these triggers would fire again for the replicated rows",
                "ALTER TABLE %s");
        var large = source.value("SELECT count(*) FROM pg_largeobject_metadata");
        if (!large.equals("0")) {
            found.add(LinkFinding.obstacle(
                    "logical replication does not carry large objects, and there are %s; move them into bytea columns, then run"
                            .formatted(large),
                    "SELECT lo_unlink(oid) FROM pg_largeobject_metadata"));
        }
        return found;
    }

    /** Adds an obstacle with one statement for each of {@code objects}, if there are any. */
    static void add(List<LinkFinding> found, List<String> objects, String message, String statement) {
        if (!objects.isEmpty()) {
            var more =
                    objects.size() > MOST_LISTED ? " (the first %d of %d)".formatted(MOST_LISTED, objects.size()) : "";
            var sql = objects.stream().sorted().limit(MOST_LISTED).map(statement::formatted);
            found.add(new LinkFinding(true, message + more, sql.toList()));
        }
    }

    /** By name, so that a later table without a key is not published, and its updates keep working. */
    void create(Session source) throws IOException {
        var tables = source.column(
                "SELECT 'ONLY ' || %s FROM %s t WHERE %s".formatted(Scope.qualified(), scope.tables(), HAS_IDENTITY));
        source.execute(
                "CREATE PUBLICATION " + name + (tables.isEmpty() ? "" : " FOR TABLE " + String.join(", ", tables)));
    }

    /** @param asOfSlot a session that sees what the slot starts from */
    void recordCatalog(Session asOfSlot, Session source) throws IOException {
        var others = unpublished(asOfSlot);
        if (!others.isEmpty()) {
            throw new IOException("these tables were created or changed during the start: " + others);
        }
        source.execute("COMMENT ON PUBLICATION %s IS %s"
                .formatted(name, Quoting.literal(String.join("\n", catalog(asOfSlot)))));
    }

    /** A line for each part. It can be compared only with another of the same server. */
    List<String> catalog(Session session) throws IOException {
        var query = CATALOG.replace(":cluster", scope.isWholeCluster() ? CLUSTER : "")
                .replace(":link", Quoting.literal(name))
                .replace(":schemas", scope.schemas());
        return session.rows(query).stream()
                .map(row -> String.join("=", row))
                .sorted()
                .toList();
    }

    /** Why the target cannot get all that the source has. */
    Optional<String> breakage(Session source) throws IOException {
        if (position(source).isEmpty()) {
            return Optional.of("the replication slot %s is lost".formatted(slot));
        }
        var before = source.value("SELECT obj_description(oid, 'pg_publication') FROM pg_publication WHERE pubname = "
                        + Quoting.literal(name))
                .lines()
                .toList();
        var now = catalog(source);
        if (now.equals(before)) {
            return Optional.empty();
        }
        if (before.isEmpty()) {
            return Optional.of("the publication %s is lost".formatted(name));
        }
        var parts = Stream.concat(before.stream(), now.stream())
                .filter(line -> !before.contains(line) || !now.contains(line))
                .map(line -> line.replaceFirst("=.*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
        var tables = unpublished(source);
        return Optional.of("DDL has changed %s%s"
                .formatted(String.join("; ", parts), tables.isEmpty() ? "" : "; not replicated: " + tables));
    }

    private String unpublished(Session source) throws IOException {
        return String.join(", ", source.column("""
                SELECT t.oid::regclass FROM %s t WHERE t.oid NOT IN (SELECT prrelid FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE pubname = %s)
                ORDER BY relname LIMIT 10""".formatted(scope.tables(), Quoting.literal(name))));
    }

    /** Bytes of WAL behind the slot's two positions. */
    record Position(long lag, long retained) {}

    /** Empty if the slot is lost. The session may be in any database. */
    Optional<Position> position(Session source) throws IOException {
        return source.rows("""
                        SELECT greatest(pg_current_wal_flush_lsn() - confirmed_flush_lsn, 0), greatest(pg_current_wal_flush_lsn() - restart_lsn, 0)
                        FROM pg_replication_slots s WHERE slot_name = %s AND restart_lsn IS NOT NULL AND NOT to_jsonb(s) @> '{"wal_status": "lost"}'""".formatted(Quoting.literal(slot))).stream()
                .map(row -> new Position(Long.parseLong(row.getFirst()), Long.parseLong(row.getLast())))
                .findFirst();
    }

    /** Ends whatever uses the slot. */
    void release(Session source, LinkHost host) throws IOException {
        var ending = "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE active AND slot_name = "
                + Quoting.literal(slot);
        if (!host.until(
                host.waiting().deadline(Duration.ofSeconds(30)),
                Duration.ofMillis(20),
                () -> source.rows(ending).isEmpty())) {
            throw new IOException("the replication slot %s is still in use".formatted(slot));
        }
    }

    void drop(Session source, LinkHost host) throws IOException {
        dropSlot(source, host);
        source.execute("DROP PUBLICATION IF EXISTS " + name);
    }

    /** The session may be in any database. */
    void dropSlot(Session source, LinkHost host) throws IOException {
        release(source, host);
        source.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = "
                + Quoting.literal(slot));
    }
}
