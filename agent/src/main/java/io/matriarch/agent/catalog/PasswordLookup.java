package io.matriarch.agent.catalog;

/**
 * PgBouncer's auth_query, by which it gets the password verifiers of roles that are not declared. Only superusers may
 * read those, so a SECURITY DEFINER function returns them. It answers only one role, and never about a superuser, a
 * replication role, or a role that is declared not to use PgBouncer. Default privileges may let other roles call it, so
 * it checks the session user. It uses no type or function from a schema that they could write to.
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
