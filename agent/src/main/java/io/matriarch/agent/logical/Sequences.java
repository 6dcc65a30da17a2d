package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.Quoting;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/** Logical replication does not carry sequences. Their names come from the source, and reach the target only as values. */
record Sequences(Scope scope) {

    /** One long UNION is planned in quadratic time. */
    private static final int AT_ONCE = 100;

    /** The values that the source may have given out since they were last copied. */
    private static final int MARGIN = 1_000_000;

    /** Returns how many there are. */
    int copy(Session source, Session admin) throws IOException {
        var names = source.column("SELECT %s FROM %s s".formatted(Scope.qualified(), scope.relations("S")));
        for (var batch : names.stream().gather(Gatherers.windowFixed(AT_ONCE)).toList()) {
            var values = source
                    .rows(batch.stream()
                            .map(name ->
                                    "SELECT %s, last_value, is_called FROM %s".formatted(Quoting.literal(name), name))
                            .collect(Collectors.joining(" UNION ALL ")))
                    .stream()
                    .map(row -> row.stream().map(Quoting::literal).collect(Collectors.joining(", ", "(", ")")))
                    .collect(Collectors.joining(", "));
            // One that the target lacks is DDL, which the check of the catalog finds.
            admin.execute(
                    "SELECT count(setval(to_regclass(name), value::bigint, called::boolean)) FROM (VALUES %s) s (name, value, called)"
                            .formatted(values));
        }
        return names.size();
    }

    /** Moves each beyond its column's values, and then by the margin, but by at most half of what it has left. */
    void advance(Session reader, Session admin) throws IOException {
        var sequences =
                admin.rows("""
                SELECT s.oid, (SELECT format('SELECT %%s(%%I) FROM %%s', CASE WHEN seqincrement > 0 THEN 'max' ELSE 'min' END, attname, attrelid::regclass)
                    FROM pg_depend JOIN pg_attribute ON (attrelid, attnum) = (refobjid, refobjsubid)
                    WHERE (classid, objid, refclassid) = ('pg_class'::regclass, s.oid, 'pg_class'::regclass) AND atttypid IN (20, 21, 23)
                      AND has_table_privilege(%s, attrelid, 'SELECT') LIMIT 1)
                FROM %s s JOIN pg_sequence ON seqrelid = s.oid""".formatted(Quoting.literal(reader.value("SELECT current_user")), scope.relations("S")));
        for (var sequence : sequences) {
            var used = sequence.getLast().isEmpty() ? "" : furthest(reader, sequence.getLast());
            admin.execute("""
                    SELECT setval(seqrelid, (reached + seqincrement * least(%d, trunc((bound - reached) / seqincrement / 2)))::bigint)
                    FROM pg_sequence, coalesce(pg_sequence_last_value(seqrelid), seqstart) last, CAST(nullif(%s, '') AS bigint) used, LATERAL (SELECT
                        CASE WHEN seqincrement > 0 THEN least(seqmax, greatest(last, used)) ELSE greatest(seqmin, least(last, used)) END::numeric reached,
                        CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END::numeric bound) limits
                    WHERE seqrelid = %s""".formatted(MARGIN, Quoting.literal(used), sequence.getFirst()));
        }
    }

    /** Clients wait, so a column that cannot be read at once has only the margin. */
    private static String furthest(Session reader, String query) throws IOException {
        try {
            return reader.value("BEGIN READ ONLY; SET LOCAL statement_timeout = '2s'; " + query);
        } catch (Session.Failure slowOrRefused) {
            return "";
        } finally {
            reader.execute("ROLLBACK");
        }
    }
}
