package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.logical.LinkOrder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Closes the source of an import, and opens it again. Applications may log in as the import's own role, so that one loses CONNECT too, and
 * gets it back through another database.
 */
record SourceFence(Login login, List<String> ignoredRoles, LinkHost host) {

    /** Without {@code pg_read_all_stats} the type of another role's backend is hidden; autovacuum has no role. */
    private static final String CLIENTS = """
            FROM pg_stat_activity JOIN pg_roles r ON r.oid = usesysid WHERE datname = current_database() AND pid NOT IN (SELECT pid FROM pg_stat_replication)
            AND NOT (usename = current_user AND application_name = 'matriarch')""";

    private String endable() {
        return CLIENTS
                + " AND coalesce(backend_type, 'client backend') = 'client backend' AND usename <> ALL (%s)"
                        .formatted(Session.array(ignoredRoles));
    }

    private Gate gate() {
        return new Gate(
                login.where().database(), ignoredRoles.stream().distinct().toList());
    }

    /** A session in another database of the source's server, if the role is admitted to one. */
    Optional<Session> elsewhere() {
        for (var database : List.of("postgres", "template1")) {
            try {
                if (!database.equals(login.where().database())) {
                    return Optional.of(login.in(database).open());
                }
            } catch (IOException refused) {
                // The access rules may name only the one database.
            }
        }
        return Optional.empty();
    }

    /** Fails if the source could not be closed now. Returns the statements that would reopen it. */
    List<String> check(Session source) throws IOException {
        var own = login.where().user();
        if (!ignoredRoles.contains(own)) {
            elsewhere()
                    .orElseThrow(() -> new IOException(
                            "%s can log in neither to postgres nor to template1, so it could not reopen the source; admit it there, or name it with --ignore-role if no application uses it"
                                    .formatted(own)))
                    .close();
        }
        requireClosable(source);
        return gate().reopening(source);
    }

    private void requireClosable(Session source) throws IOException {
        var objections = source.column("""
                SELECT DISTINCT CASE
                    WHEN rolsuper THEN format('the superuser %%I is connected, whom nothing can keep out; end its sessions, or name it with --ignore-role if it does not write', usename)
                    WHEN NOT pg_has_role(r.oid, 'USAGE') AND NOT pg_has_role('pg_signal_backend', 'USAGE')
                        THEN format('the sessions of %%I cannot be ended; run GRANT pg_signal_backend TO %%I, or name it with --ignore-role if it does not write', usename, current_user)
                END %s
                UNION ALL SELECT format('the transaction %%L is prepared; commit it or roll it back', gid) FROM pg_prepared_xacts WHERE database = current_database()
                UNION ALL SELECT format('the subscription %%1$I writes to the source; run ALTER SUBSCRIPTION %%1$I DISABLE', subname) FROM pg_subscription
                    WHERE subenabled AND subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())
                UNION ALL SELECT format('the role %%I of --ignore-role does not exist', name) FROM unnest(%s) name WHERE name NOT IN (SELECT rolname FROM pg_roles)
                UNION ALL SELECT format('%%I no longer owns the database', current_user) FROM pg_database WHERE datname = current_database() AND NOT pg_has_role(datdba, 'USAGE')""".formatted(endable(), Session.array(ignoredRoles))).stream()
                .filter(text -> !text.isEmpty())
                .limit(10)
                .toList();
        if (!objections.isEmpty()) {
            throw new IOException(String.join("; ", objections));
        }
    }

    /** What {@link #close} has to run. Fails if {@code recorded} would not undo it. */
    String closing(Session source, List<String> recorded) throws IOException {
        if (!check(source).equals(recorded)) {
            throw new IOException("the source's grants or settings are no longer as they were recorded");
        }
        return gate().closing(source);
    }

    /** Afterwards no client is connected, and no transaction writes. */
    void close(Session source, String closing, Deadline deadline) throws IOException {
        source.execute("SET statement_timeout = %d"
                .formatted(Math.max(1, deadline.left().toMillis())));
        source.execute(closing);
        var admitted = source.column("""
                SELECT rolname FROM pg_roles WHERE rolcanlogin AND NOT rolsuper AND rolname <> ALL (%s)
                AND has_database_privilege(oid, current_database(), 'CONNECT') LIMIT 10""".formatted(Session.array(ignoredRoles)));
        if (!admitted.isEmpty()) {
            throw new IOException(
                    "these roles keep CONNECT, as members of an ignored role or by a grant that cannot be revoked: "
                            + String.join(", ", admitted));
        }
        Gate.awaitLogins(source, host, deadline);
        requireClosable(source);
        var ending = "SELECT pg_terminate_backend(pid) " + endable() + " AND NOT rolsuper";
        if (!host.until(
                deadline,
                Duration.ofMillis(2),
                () -> source.rows(ending).isEmpty() && writers(source).isEmpty())) {
            throw new IOException("sessions or transactions at the source have not ended in time");
        }
    }

    /** Fails if a session or a transaction has appeared at the closed source. */
    void requireQuiet(Session source) throws IOException {
        requireClosable(source);
        if (!writers(source).isEmpty() || !source.rows("SELECT " + endable()).isEmpty()) {
            throw new IOException("a client has got into the closed source");
        }
    }

    private static List<String> writers(Session source) throws IOException {
        return source.column("""
                SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND backend_xid IS NOT NULL AND usename IS NOT NULL AND pid <> pg_backend_pid()""");
    }

    /** For as long as the session lives, no earlier order reopens the source. */
    static void claim(Session source, LinkOrder order) throws IOException {
        source.execute("SELECT pg_try_advisory_lock_shared(hashtext('%s'), %d)"
                .formatted(LinkOrder.nameOf(order.link()), Integer.parseInt(order.request())));
    }

    /** A closing whose outcome is unknown must not commit afterwards, so its session is ended first. */
    void reopen(List<String> reopening, LinkOrder order, BooleanSupplier isStillWanted) throws IOException {
        var claimed =
                "SELECT FROM pg_locks WHERE locktype = 'advisory' AND classid = hashtext('%s')::oid AND objsubid = 2 AND objid > %d"
                        .formatted(LinkOrder.nameOf(order.link()), Integer.parseInt(order.request()));
        var ending = """
                SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = %s AND usename = current_user
                AND application_name = 'matriarch' AND pid <> pg_backend_pid()""".formatted(Quoting.literal(login.where().database()));
        try (var session = anywhere()) {
            var isAlone = host.until(host.waiting().deadline(Duration.ofSeconds(30)), Duration.ofMillis(10), () -> {
                if (!isStillWanted.getAsBoolean() || !session.rows(claimed).isEmpty()) {
                    throw new IOException("the order to reopen the source is no longer current");
                }
                return session.rows(ending).isEmpty();
            });
            if (!isAlone) {
                throw new IOException("the session that has closed the source does not end");
            }
            session.execute(Gate.tolerant(reopening));
        }
    }

    /** A session on the source's server, whether or not the database is closed. */
    Session anywhere() throws IOException {
        var other = elsewhere();
        return other.isPresent() ? other.get() : login.open();
    }
}
