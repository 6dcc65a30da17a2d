package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.etcd.runtime.Deadline;
import java.io.IOException;
import java.time.Duration;

/** The target's side of a link in one database. All its sessions are the superuser's. */
record Subscription(Publication publication, LinkHost host) {

    private static final int FIRST_APPLYING_AS_TABLE_OWNER = 16;
    private static final Duration NUDGE = Duration.ofMillis(250);

    private String name() {
        return publication.name();
    }

    /** A query for those columns of its row. */
    private String select(String columns) {
        return "SELECT %s FROM pg_subscription s WHERE subname = '%s' AND subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())"
                .formatted(columns, name());
    }

    boolean exists(Session admin) throws IOException {
        return admin.holds(select("true"));
    }

    /**
     * It belongs to the link's role. Before PostgreSQL 16 only a superuser can be made an owner, which the role is only within this
     * transaction. Its commits do not wait for standbys: a comparison comes before anything relies on them.
     */
    void create(Session admin, String conninfo) throws IOException {
        var options = "create_slot = false, copy_data = false, streaming = off, synchronous_commit = off, slot_name = "
                + publication.slot();
        if (admin.version() >= FIRST_APPLYING_AS_TABLE_OWNER) {
            // PostgreSQL applies with the rights of each table's owner, unless row security binds that one.
            var needsOwnRights = admin.holds(
                    "SELECT EXISTS (SELECT FROM %s t WHERE relforcerowsecurity OR NOT pg_has_role('%s', relowner, 'USAGE'))"
                            .formatted(publication.scope().tables(), name()));
            options += ", password_required = false, run_as_owner = " + needsOwnRights;
        }
        var isTrusted = admin.holds("SELECT rolsuper FROM pg_roles WHERE rolname = '%s'".formatted(name()));
        admin.execute(
                """
                BEGIN; ALTER ROLE %1$s SUPERUSER; CREATE SUBSCRIPTION %1$s CONNECTION %2$s PUBLICATION %1$s WITH (%3$s);
                ALTER SUBSCRIPTION %1$s OWNER TO %1$s; ALTER ROLE %1$s %4$s; COMMIT""".formatted(name(), Quoting.literal(conninfo), options, isTrusted ? "SUPERUSER" : "NOSUPERUSER"));
    }

    /** A new primary on either side changes it. */
    void connectTo(Session admin, String conninfo) throws IOException {
        if (admin.holds(select("subconninfo <> " + Quoting.literal(conninfo)))) {
            admin.execute("ALTER SUBSCRIPTION %s CONNECTION %s".formatted(name(), Quoting.literal(conninfo)));
        }
    }

    boolean runs(Session admin) throws IOException {
        return admin.holds(
                select("EXISTS (SELECT FROM pg_stat_subscription WHERE subid = s.oid AND latest_end_lsn IS NOT NULL)"));
    }

    /** The end of the source's last commit that it has applied; 0/0 if there was none. */
    String applied(Session admin) throws IOException {
        return admin.value(select("coalesce(pg_replication_origin_progress('pg_' || s.oid, false), '0/0')"));
    }

    /**
     * Whether all that the source has committed until now is applied in time. The worker takes its messages in turn, so a keepalive at that
     * position proves it, and so does any message from beyond it. New WAL provokes one or the other.
     */
    boolean catchesUp(Session source, Session admin, Deadline deadline) throws IOException {
        var arrived = select(
                "EXISTS (SELECT FROM pg_stat_subscription WHERE subid = s.oid AND (latest_end_lsn >= %1$s OR received_lsn > %1$s))"
                        .formatted(source.flush()));
        source.flush();
        while (!host.until(
                host.waiting().deadline(NUDGE),
                Duration.ofMillis(2),
                () -> admin.holds(arrived) || deadline.hasPassed())) {
            source.flush();
        }
        return admin.holds(arrived);
    }

    /** Afterwards it applies nothing more. */
    void stop(Session admin) throws IOException {
        if (exists(admin)) {
            admin.execute("ALTER SUBSCRIPTION %s DISABLE".formatted(name()));
            var isGone =
                    select("NOT EXISTS (SELECT FROM pg_stat_subscription WHERE subid = s.oid AND pid IS NOT NULL)");
            host.until(
                    host.waiting().deadline(Duration.ofSeconds(10)), Duration.ofMillis(10), () -> admin.holds(isGone));
        }
    }

    /** It does not reach for the source, which may be gone. */
    void drop(Session admin) throws IOException {
        if (exists(admin)) {
            admin.execute(
                    "ALTER SUBSCRIPTION %1$s DISABLE; ALTER SUBSCRIPTION %1$s SET (slot_name = NONE); DROP SUBSCRIPTION %1$s"
                            .formatted(name()));
        }
    }
}
