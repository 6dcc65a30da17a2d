package io.matriarch.agent.logical;

import io.matriarch.agent.access.AccessRules;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.ScramVerifier;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The role with which a link restores, applies and compares. All three can run an owner's code, so it has the owners' rights and is no
 * superuser. The access rules admit it from the members, through its group.
 */
record LinkRole(String name) {

    /** A condition on the row {@code r} of {@code pg_roles}. */
    static final String CAN_BECOME_SUPERUSER =
            "EXISTS (SELECT FROM pg_roles s WHERE (s.rolsuper OR s.rolname ~ '^pg_.*_server_' OR s.rolcreaterole AND current_setting('server_version_num') < '16') AND pg_has_role(r.oid, s.oid, 'MEMBER'))";

    /** Links that start or end side by side share the group. */
    private static final ReentrantLock GROUP = new ReentrantLock();

    /** Creates it unless it exists, and sets its password. */
    void create(Session admin, String attributes, Secret password) throws IOException {
        GROUP.lock();
        try {
            if (!new LinkRole(AccessRules.LINK_GROUP).exists(admin)) {
                admin.execute("CREATE ROLE " + AccessRules.LINK_GROUP);
            }
            if (!exists(admin)) {
                admin.execute("CREATE ROLE %s IN ROLE %s".formatted(name, AccessRules.LINK_GROUP));
            }
            admin.execute("ALTER ROLE %s LOGIN %s PASSWORD %s"
                    .formatted(name, attributes, Quoting.literal(ScramVerifier.of(password.value()))));
        } finally {
            GROUP.unlock();
        }
    }

    boolean exists(Session admin) throws IOException {
        return admin.holds("SELECT to_regrole(%s) IS NOT NULL".formatted(Quoting.literal(name)));
    }

    void join(Session admin, List<String> owners) throws IOException {
        for (var owner : owners) {
            admin.execute("GRANT %s TO %s".formatted(Quoting.identifier(owner), name));
        }
    }

    /** In the session's database: the rights of each owner, and plain grants where that would make it a superuser. */
    void admit(Session admin, Scope scope) throws IOException {
        var relations = scope.relations("rS");
        join(
                admin,
                admin.column(
                        "SELECT rolname FROM pg_roles r WHERE r.oid IN (SELECT relowner FROM %s t) AND rolname !~ '^pg_' AND NOT %s"
                                .formatted(relations, CAN_BECOME_SUPERUSER)));
        admin.execute(String.join(";", admin.column("""
                SELECT format('GRANT CONNECT ON DATABASE %%I TO %1$s', current_database())
                UNION ALL SELECT format('GRANT USAGE ON SCHEMA %%s TO %1$s', oid::regnamespace) FROM %2$s n WHERE NOT has_schema_privilege('%1$s', oid, 'USAGE')
                UNION ALL SELECT format('GRANT %%s ON %%s TO %1$s', CASE relkind WHEN 'S' THEN 'SELECT' ELSE 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE' END, oid::regclass)
                FROM %3$s t WHERE NOT pg_has_role('%1$s', relowner, 'USAGE')""".formatted(name, scope.schemas(), relations))));
    }

    /** Revokes what it was granted in the session's database. */
    void dismiss(Session admin) throws IOException {
        if (exists(admin)) {
            admin.execute("DROP OWNED BY " + name);
        }
    }

    /** After {@link #dismiss} in every database. */
    void drop(Session admin) throws IOException {
        GROUP.lock();
        try {
            admin.execute("DROP ROLE IF EXISTS " + name);
            if (admin.rows("SELECT FROM pg_auth_members WHERE roleid = to_regrole('%s')"
                            .formatted(AccessRules.LINK_GROUP))
                    .isEmpty()) {
                admin.execute("DROP ROLE IF EXISTS " + AccessRules.LINK_GROUP);
            }
        } finally {
            GROUP.unlock();
        }
    }
}
