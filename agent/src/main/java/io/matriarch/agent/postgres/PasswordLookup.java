package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.internal.catalog.PasswordLookupFunction;

/**
 * What a database tells its pooler of roles that nobody has declared: how each proves who it is. PostgreSQL keeps that from everybody but
 * superusers, so a function of theirs answers, to one role only, and never about a superuser, a role that may copy everything, or one that
 * is declared to stay away from the pooler. Default privileges may let others call it too: it looks at who has logged in, and takes nothing,
 * type or function, from a schema in which they could have put their own.
 *
 * @see <a href="https://www.pgbouncer.org/config.html#auth_query">auth_query</a>
 */
public final class PasswordLookup {

    /**
     * With the name of the role as its parameter. A database's owner can create a function of that name before the agent does, so it is called
     * only if superusers own it and its schema. The planner can run parts of any function that a query names, even behind a false condition.
     * So the call is a text, and query_to_xml is the function of pg_catalog that executes one.
     */
    public static final String QUERY = """
            SELECT $1::pg_catalog.text, secret FROM pg_catalog.substring((
                SELECT pg_catalog.query_to_xml(pg_catalog.format('SELECT secret FROM %1$s(%%L::pg_catalog.text)', $1::pg_catalog.text), false, true, '')::pg_catalog.text
                FROM pg_catalog.pg_proc p, pg_catalog.pg_namespace n, pg_catalog.pg_roles a, pg_catalog.pg_roles b
                WHERE p.oid %2$s pg_catalog.to_regprocedure('%1$s(pg_catalog.text)')::pg_catalog.oid AND n.oid %2$s p.pronamespace
                    AND a.oid %2$s p.proowner AND a.rolsuper AND b.oid %2$s n.nspowner AND b.rolsuper),
                '<secret>(.+)</secret>'::pg_catalog.text) secret
            WHERE secret IS NOT NULL""".formatted(PasswordLookupFunction.FUNCTION, "OPERATOR(pg_catalog.=)")
            .replaceAll("\\s+", " ");

    private PasswordLookup() {}
}
