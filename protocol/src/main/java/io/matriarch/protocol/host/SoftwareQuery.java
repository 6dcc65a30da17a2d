package io.matriarch.protocol.host;

import java.util.List;

/** The SQL behind {@link Software}, for agents and for psql. It only reads, needs a superuser, and runs on a standby. */
public final class SoftwareQuery {

    /** The databases to ask. */
    public static final String DATABASES =
            "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY 1";

    /**
     * Returns statements, which return the rows for {@link Software#of}. Each ends in a comment with the row that stands for its failure. Columns that
     * have changed their names are read through {@code to_jsonb}. PostgreSQL 14 has no version for a database's locale, so that of the
     * collation of that name stands in.
     */
    public static final String STATEMENTS = """
        WITH db AS (SELECT oid, datname, datcollate::text, to_jsonb(d) AS j FROM pg_database d WHERE datname = current_database()),
        used AS (
          SELECT unnest(indcollation) AS oid FROM pg_index UNION SELECT unnest(partcollation) FROM pg_partitioned_table
          UNION SELECT rngcollation FROM pg_range UNION SELECT 100 FROM db WHERE datname NOT IN ('postgres', 'template1')),
        collations AS (
          SELECT c.oid::regcollation::text AS name, collprovider::text AS provider, collversion AS recorded,
            coalesce(j->>'colllocale', j->>'colliculocale', j->>'collcollate') AS locale, j->>'collicurules' AS rules,
            format('pg_collation_actual_version(%s)', c.oid) AS actual
          FROM pg_collation c JOIN used USING (oid), to_jsonb(c) j
          UNION ALL
          SELECT '"default"', coalesce(j->>'datlocprovider', 'c'), coalesce(j->>'datcollversion', c.collversion),
            coalesce(j->>'datlocale', j->>'daticulocale', datcollate), j->>'daticurules',
            CASE WHEN c.oid IS NOT NULL THEN format('pg_collation_actual_version(%s)', c.oid)
              WHEN j->>'datlocprovider' IS NULL THEN 'NULL' ELSE format('pg_database_collation_actual_version(%s)', db.oid) END
          FROM db LEFT JOIN pg_collation c ON j->>'datlocprovider' IS NULL AND collname = replace(datcollate, 'UTF-8', 'utf8')
          WHERE 100 IN (TABLE used)),
        labelled AS (
          SELECT *, regexp_replace(concat_ws(' ', CASE provider WHEN 'c' THEN 'libc' ELSE 'ICU' END, left(locale, 100),
            left(md5(rules), 6), nullif(getdatabaseencoding(), 'UTF8')), '[^ -{]', '_', 'g') AS label
          FROM collations WHERE provider IN ('c', 'i') AND locale NOT IN ('C', 'POSIX')),
        libraries AS (
          SELECT probin AS name FROM pg_proc WHERE oid >= 16384 AND prolang = 13
          UNION SELECT plugin::text FROM pg_replication_slots
          UNION SELECT btrim(regexp_split_to_table(substring(setting FROM '^(?:shared|session)_preload_libraries=(.*)'), ','), ' "')
            FROM (SELECT unnest(setconfig) FROM pg_db_role_setting
              UNION SELECT 'shared_preload_libraries=' || current_setting('matriarch.declared_libraries', true)
              UNION SELECT list || '=' || current_setting(list)
                FROM unnest(ARRAY['shared_preload_libraries', 'session_preload_libraries']) list) settings (setting)),
        missing AS (
          SELECT 'extension ' || extname AS what FROM pg_extension
          WHERE extname <> 'plpgsql' AND extname NOT IN (SELECT name FROM pg_available_extensions())
          UNION SELECT 'library ' || replace(l.name, '$libdir/', '') FROM libraries l WHERE l.name <> '' AND NOT EXISTS (
            SELECT FROM pg_config c, unnest(ARRAY['', '.so']) suffix, unnest(l.name || ARRAY(
              SELECT place || '/' || replace(l.name, '$libdir/', '')
              FROM regexp_split_to_table(current_setting('dynamic_library_path'), ':') place)) path
            WHERE c.name = 'PKGLIBDIR' AND NOT (pg_stat_file(replace(path, '$libdir', c.setting) || suffix, true)).isdir))
        (SELECT format($sample$SELECT format('collation|%%s|%%s|%%s|%%s', %L, %s, %L,
            left(md5(string_agg(word, ' ' ORDER BY word COLLATE %s, word COLLATE "C")), 12))
          FROM (SELECT generate_series(32, 126) UNION ALL SELECT generate_series(161, 383, 3)
              UNION ALL SELECT generate_series(945, 1103, 16) UNION ALL SELECT generate_series(19968, 40000, 2000)) points (n),
            unnest(ARRAY['~', '~b', 'a~', 'a~B', '1~1']) form, replace(form, '~', chr(n)) word
          WHERE n < 127 OR getdatabaseencoding() = 'UTF8' -- missing|locale %1$s$sample$, label, actual, recorded, name)
          FROM labelled ORDER BY label LIMIT 64)
        UNION ALL (SELECT format('SELECT %L', 'missing|' || regexp_replace(left(what, 100), '[^ -{]', '_', 'g')) FROM missing ORDER BY 1 LIMIT 64)
        """;

    /** The SQLSTATEs of a locale that the host lacks: for libc, and for a build without ICU. */
    public static final List<String> NO_LOCALE = List.of("22023", "0A000");

    private SoftwareQuery() {}
}
