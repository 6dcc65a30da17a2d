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
     * only if a superuser owns it. The subquery keeps the planner from calling it first.
     */
    public static final String QUERY = "SELECT name, secret FROM " + PasswordLookupFunction.FUNCTION
            + "((SELECT $1::pg_catalog.text)) WHERE (SELECT r.rolsuper FROM pg_catalog.pg_proc p, pg_catalog.pg_roles r"
            + " WHERE r.oid OPERATOR(pg_catalog.=) p.proowner AND p.oid OPERATOR(pg_catalog.=) pg_catalog.to_regprocedure('"
            + PasswordLookupFunction.FUNCTION + "(pg_catalog.text)')::pg_catalog.oid)";

    private PasswordLookup() {}
}
