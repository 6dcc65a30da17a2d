package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.protocol.logical.ImportPlan;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of a database that a link carries, as fragments of SQL.
 *
 * @param isWholeCluster for a fallback, which also has the extensions' tables, the roles and the other databases
 */
record Scope(boolean isWholeCluster, List<String> skippedSchemas, List<String> skippedTables) {

    /** A subquery of those that belong to no extension. */
    static final String EVENT_TRIGGERS =
            "(SELECT tableoid, * FROM pg_event_trigger WHERE oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_event_trigger'::regclass AND deptype = 'e'))";

    static final Scope WHOLE_CLUSTER = new Scope(true, List.of(), List.of());

    /** Matriarch's own schema belongs to each cluster. */
    static Scope of(ImportPlan plan) {
        var schemas = Stream.concat(Stream.of("matriarch"), plan.skippedSchemas().stream());
        return new Scope(false, schemas.toList(), plan.skippedTables());
    }

    /** A subquery of their OIDs. */
    String schemas() {
        return "(SELECT oid FROM pg_namespace WHERE nspname !~ '^pg_' AND nspname <> 'information_schema' AND nspname <> ALL (%s))"
                .formatted(Session.array(skippedSchemas));
    }

    /** A subquery of {@code pg_class} with {@code nspname}, for those kinds. */
    String relations(String kinds) {
        return """
                (SELECT c.*, n.nspname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
                 WHERE strpos(%s, c.relkind::text) > 0 AND n.oid IN %s AND n.nspname || '.' || c.relname <> ALL (%s)
                   AND (%b OR c.oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')))""".formatted(Quoting.literal(kinds), schemas(), Session.array(skippedTables), isWholeCluster);
    }

    /** The tables whose rows are published. A partitioned table has none of its own. */
    String tables() {
        return "(SELECT * FROM %s r WHERE relpersistence = 'p')".formatted(relations("r"));
    }

    /** A subquery of the objects in its schemas that are no part of an extension or of another object. */
    String objects() {
        return """
                (SELECT DISTINCT d.classid, d.objid FROM pg_depend d
                 WHERE d.refclassid = 'pg_namespace'::regclass AND d.refobjid IN %s AND d.deptype = 'n' AND NOT EXISTS (
                     SELECT FROM pg_depend e WHERE (e.classid, e.objid, e.objsubid) = (d.classid, d.objid, 0) AND e.deptype IN ('e', 'i')))""".formatted(schemas());
    }

    /** The expression for a name in quotes, which every version reads alike. */
    static String quoted(String name) {
        return "'\"' || replace(%s, '\"', '\"\"') || '\"'".formatted(name);
    }

    /** The same for a row of {@link #relations}. */
    static String qualified() {
        return quoted("nspname") + " || '.' || " + quoted("relname");
    }
}
