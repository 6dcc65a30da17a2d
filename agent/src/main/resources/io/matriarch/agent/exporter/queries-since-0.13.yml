
# The built-in collectors have these series for every table of the database postgres; here only the 50 largest have them.
# A column that is not listed becomes an untyped metric. Reading the size of a locked table would wait for the lock.
# OFFSET 0 keeps the planner from computing the view for all tables.
pg_stat_user_tables:
  cache_seconds: 30
  query: >
    SELECT current_database() AS datname, schemaname, relname, seq_scan, seq_tup_read, coalesce(idx_scan, 0) AS idx_scan,
    coalesce(idx_tup_fetch, 0) AS idx_tup_fetch, n_tup_ins, n_tup_upd, n_tup_del, n_tup_hot_upd, n_live_tup, n_dead_tup,
    n_mod_since_analyze, vacuum_count, autovacuum_count, analyze_count, autoanalyze_count,
    coalesce(last_vacuum, 'epoch') AS last_vacuum, coalesce(last_autovacuum, 'epoch') AS last_autovacuum,
    coalesce(last_analyze, 'epoch') AS last_analyze, coalesce(last_autoanalyze, 'epoch') AS last_autoanalyze,
    CASE WHEN relid NOT IN (SELECT relation FROM pg_locks WHERE locktype = 'relation' AND mode = 'AccessExclusiveLock')
    THEN pg_total_relation_size(relid) END AS size_bytes
    FROM (SELECT oid FROM pg_class WHERE relkind IN ('r', 'm', 'p') AND oid >= 16384 ORDER BY relpages DESC, oid LIMIT 50) largest,
    LATERAL (SELECT * FROM pg_stat_user_tables WHERE relid = largest.oid OFFSET 0) one
  metrics: &table
    - datname: { usage: LABEL }
    - schemaname: { usage: LABEL }
    - relname: { usage: LABEL }

pg_statio_user_tables:
  cache_seconds: 30
  query: >
    SELECT current_database() AS datname, schemaname, relname, heap_blks_read AS heap_blocks_read, heap_blks_hit AS heap_blocks_hit,
    coalesce(idx_blks_read, 0) AS idx_blocks_read, coalesce(idx_blks_hit, 0) AS idx_blocks_hit,
    coalesce(toast_blks_read, 0) AS toast_blocks_read, coalesce(toast_blks_hit, 0) AS toast_blocks_hit,
    coalesce(tidx_blks_read, 0) AS tidx_blocks_read, coalesce(tidx_blks_hit, 0) AS tidx_blocks_hit
    FROM (SELECT oid FROM pg_class WHERE relkind IN ('r', 'm', 'p') AND oid >= 16384 ORDER BY relpages DESC, oid LIMIT 50) largest,
    LATERAL (SELECT * FROM pg_statio_user_tables WHERE relid = largest.oid OFFSET 0) one
  metrics: *table
