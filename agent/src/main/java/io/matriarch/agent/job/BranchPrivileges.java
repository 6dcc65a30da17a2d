package io.matriarch.agent.job;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.Sql;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Revokes on a branch the privileges that production does not grant on the object of the same name, and gives that
 * object production's owner. An object that production has dropped keeps its privileges: a branch is there to get it back.
 *
 * <p>Production's lists are passed in pages to a temporary table of the branch, which compares them. So the agent's
 * memory does not grow with the number of tables.
 */
enum BranchPrivileges {
    /** The shared objects, which every database shows. */
    SHARED("""
        SELECT 'DATABASE', quote_ident(datname), datdba, datacl, acldefault('d', datdba), oid FROM pg_database
        UNION ALL SELECT 'TABLESPACE', quote_ident(spcname), spcowner, spcacl, acldefault('t', spcowner), oid FROM pg_tablespace"""),

    IN_DATABASE("""
        SELECT CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, oid::regclass::text, relowner, relacl,
            acldefault((CASE relkind WHEN 'S' THEN 's' ELSE 'r' END)::"char", relowner), oid
        FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't'
        UNION ALL SELECT 'ROUTINE', oid::regprocedure::text, proowner, proacl, acldefault('f', proowner), oid
        FROM pg_proc WHERE pronamespace::regnamespace::text !~ '^pg_temp_'
        UNION ALL SELECT 'SCHEMA', quote_ident(nspname), nspowner, nspacl, acldefault('n', nspowner), oid
        FROM pg_namespace WHERE nspname !~ '^pg_(toast_)?temp_'
        UNION ALL SELECT 'LANGUAGE', quote_ident(lanname), lanowner, lanacl, acldefault('l', lanowner), oid
        FROM pg_language WHERE lanpltrusted
        UNION ALL SELECT 'FOREIGN SERVER', quote_ident(srvname), srvowner, srvacl, acldefault('S', srvowner), oid
        FROM pg_foreign_server
        UNION ALL SELECT 'FOREIGN DATA WRAPPER', quote_ident(fdwname), fdwowner, fdwacl, acldefault('F', fdwowner), oid
        FROM pg_foreign_data_wrapper""");

    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(2);
    private static final int PAGE = 500;

    /** A sequence of a column changes its owner with its table. An old function must not run with a new owner's rights. */
    private static final String OWNERS = """
        DO $$ DECLARE o record; BEGIN
            FOR o IN SELECT b.kind, b.name, b.id, p.owner FROM pg_temp.branch b JOIN pg_temp.production p USING (kind, name)
                WHERE b.owner <> p.owner AND b.kind <> 'FOREIGN DATA WRAPPER' AND NOT (b.kind = 'SEQUENCE' AND EXISTS (
                    SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = b.id
                        AND refclassid = 'pg_class'::regclass AND deptype IN ('a', 'i')))
            LOOP
                IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = o.owner) THEN
                    EXECUTE format('CREATE ROLE %I', o.owner);
                END IF;
                IF o.kind = 'ROUTINE' AND (SELECT prosecdef FROM pg_proc WHERE oid = o.id) THEN
                    EXECUTE format('ALTER ROUTINE %s SECURITY INVOKER', o.name);
                END IF;
                EXECUTE format('ALTER %s %s OWNER TO %I', replace(o.kind, 'FOREIGN ', ''), o.name, o.owner);
            END LOOP;
        END $$""";

    /**
     * A superuser's REVOKE removes only what the owner has granted. What another role has passed on goes with the grant
     * option that it came from.
     */
    private static final String REVOCATIONS = """
        DO $$ DECLARE statement text; BEGIN
            FOR statement IN
                WITH excess AS (
                    SELECT b.kind, b.name, b.grants, g.*, k.grantable IS NOT NULL AS option_only
                    FROM pg_temp.branch b JOIN pg_temp.production p USING (kind, name),
                        jsonb_to_recordset(b.grants) g(grantee text, privilege text, grantable bool, col text, direct bool),
                        LATERAL (SELECT bool_or(a.grantable) AS grantable
                            FROM jsonb_to_recordset(p.grants) a(grantee text, privilege text, grantable bool, col text)
                            WHERE a.grantee = g.grantee AND a.privilege = g.privilege AND (a.col IS NULL OR a.col = g.col)) k
                    WHERE b.grants <> p.grants AND (k.grantable IS NULL OR g.grantable > k.grantable))
                SELECT DISTINCT format('REVOKE %s%s%s ON %s %s FROM %s CASCADE',
                    CASE WHEN option_only THEN 'GRANT OPTION FOR ' END, privilege, '(' || quote_ident(col) || ')', kind, name,
                    CASE grantee WHEN '' THEN 'PUBLIC' ELSE quote_ident(grantee) END)
                FROM (SELECT kind, name, grantee, privilege, col, option_only FROM excess WHERE direct
                    UNION ALL SELECT kind, name, h.grantee, h.privilege, h.col, true FROM excess x,
                        jsonb_to_recordset(x.grants) h(grantee text, privilege text, grantable bool, col text, direct bool)
                    WHERE NOT x.direct AND h.direct AND h.grantable AND h.privilege = x.privilege) r
            LOOP
                EXECUTE statement;
            END LOOP;
        END $$""";

    private final String objects;

    BranchPrivileges(String objects) {
        this.objects = objects;
    }

    /**
     * Both are new sessions, in the same database.
     *
     * @throws BranchSource.Unknown if production does not answer
     */
    void follow(Sql production, Sql branch) throws IOException {
        var query = withPrivileges(objects);
        BranchSource.values(
                production,
                QUERY_TIMEOUT,
                "DECLARE objects NO SCROLL CURSOR WITH HOLD FOR SELECT to_jsonb(o) FROM (%s) o WHERE NOT untouched"
                        .formatted(query));
        branch.values(QUERY_TIMEOUT, "CREATE TEMPORARY VIEW branch AS " + query);
        branch.values(
                QUERY_TIMEOUT, "CREATE TEMPORARY TABLE production (kind text, name text, owner name, grants jsonb)");
        for (var page = fetch(production); !page.isEmpty(); page = fetch(production)) {
            branch.values(
                    QUERY_TIMEOUT,
                    "INSERT INTO pg_temp.production SELECT * FROM jsonb_populate_recordset(NULL::pg_temp.production, %s)"
                            .formatted(Quoting.literal("[" + String.join(",", page) + "]")));
        }
        branch.values(QUERY_TIMEOUT, "ANALYZE pg_temp.production");
        branch.values(QUERY_TIMEOUT, OWNERS);
        branch.values(QUERY_TIMEOUT, REVOCATIONS);
    }

    private static List<String> fetch(Sql production) throws IOException {
        return BranchSource.values(production, QUERY_TIMEOUT, "FETCH %d FROM objects".formatted(PAGE));
    }

    /** One row for each object, with its own privileges and those of its columns. PUBLIC has the empty name. */
    private static String withPrivileges(String objects) {
        return """
        SELECT kind, name, id, pg_get_userbyid(owner) AS owner, acl IS NULL AND id < 16384 AS untouched,
            (SELECT coalesce(jsonb_agg(jsonb_build_object(
                'grantee', CASE e.grantee WHEN 0 THEN '' ELSE pg_get_userbyid(e.grantee) END,
                'privilege', e.privilege_type, 'grantable', e.is_grantable, 'col', l.col, 'direct', e.grantor = owner)), '[]')
            FROM (SELECT NULL::name, coalesce(acl, initial) UNION ALL SELECT attname, attacl FROM pg_attribute
                WHERE kind = 'TABLE' AND attrelid = id AND attacl IS NOT NULL AND NOT attisdropped) l(col, items),
                aclexplode(nullif(l.items, '{}')) e) AS grants
        FROM (%s) o(kind, name, owner, acl, initial, id)""".formatted(objects);
    }
}
