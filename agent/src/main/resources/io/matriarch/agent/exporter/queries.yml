# Queries for every version of postgres_exporter. A metric is named after its section and its column.
# ExporterQueries expands the function "label". The exporter panics on a label that is not UTF-8, so no built-in query may select a name.

# The built-in query of 0.11 fails on a standby.
pg_replication_slots:
  query: >
    SELECT slot_name, coalesce(label(database), '') AS database, active::int AS active,
    pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_receive_lsn() ELSE pg_current_wal_lsn() END,
    restart_lsn) AS pg_wal_lsn_diff
    FROM pg_replication_slots WHERE restart_lsn IS NOT NULL
  metrics:
    - slot_name: { usage: LABEL }
    - database: { usage: LABEL }
    - active: { usage: GAUGE, description: Flag indicating if the slot is active }
    - pg_wal_lsn_diff: { usage: GAUGE, description: Replication lag in bytes }

pg_wraparound:
  query: SELECT label(datname) AS datname, age(datfrozenxid) AS xid_age, mxid_age(datminmxid) AS multixact_age FROM pg_database
  metrics:
    - datname: { usage: LABEL }
    - xid_age: { usage: GAUGE, description: Age of the oldest unfrozen transaction ID }
    - multixact_age: { usage: GAUGE, description: Age of the oldest multixact ID }

# Reading pg_locks briefly stops the lock manager, so it is read only while a session waits. A wait for a row has no database there,
# and a login that waits is not yet in pg_stat_activity. Applications wait for advisory locks on purpose, as in an election.
pg_lock_wait:
  query: >
    SELECT label(datname) AS datname, count(pid) AS sessions,
    coalesce(max(seconds) FILTER (WHERE locktype <> 'advisory'), 0) AS longest_seconds,
    coalesce(max(seconds) FILTER (WHERE locktype = 'advisory'), 0) AS longest_advisory_seconds
    FROM pg_database LEFT JOIN (
      SELECT coalesce(datid, database) AS oid, pid, locktype, greatest(date_part('epoch', now() - waitstart), 0) AS seconds
      FROM pg_locks LEFT JOIN pg_stat_activity USING (pid)
      WHERE NOT granted AND EXISTS (SELECT FROM pg_stat_activity WHERE wait_event_type = 'Lock')) waits USING (oid)
    GROUP BY pg_database.datname
  metrics:
    - datname: { usage: LABEL }
    - sessions: { usage: GAUGE, description: Sessions that wait for a lock }
    - longest_seconds: { usage: GAUGE, description: Longest current wait for a lock that is not advisory }
    - longest_advisory_seconds: { usage: GAUGE, description: Longest current wait for an advisory lock }

# An open transaction's ID is also the xmin of every later snapshot, here and on the standbys, so each ID counts only for its first holder.
# VACUUM ignores the snapshots of other VACUUMs. A slot's catalog_xmin keeps only rows of catalogs, and has a finding of its own.
pg_vacuum_horizon:
  query: >
    SELECT holder, coalesce(max(age), 0) AS xid_age
    FROM unnest('{session,prepared_transaction,standby,slot}'::text[]) holder LEFT JOIN (
      SELECT DISTINCT ON (age(id)) age(id), holder FROM (
        SELECT transaction, 1, 'prepared_transaction' FROM pg_prepared_xacts
        UNION ALL SELECT backend_xid, 2, 'session' FROM pg_stat_activity
        UNION ALL SELECT xmin, 3, CASE WHEN active AND slot_type = 'physical' THEN 'standby' ELSE 'slot' END FROM pg_replication_slots
        UNION ALL SELECT backend_xmin, 4, CASE WHEN datid IS NULL THEN 'standby' ELSE 'session' END FROM pg_stat_activity
          WHERE pid <> pg_backend_pid() AND coalesce(leader_pid, pid) NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
      ) held (id, rank, holder) WHERE id IS NOT NULL ORDER BY age(id), rank) oldest USING (holder)
    GROUP BY holder
  metrics:
    - holder: { usage: LABEL }
    - xid_age: { usage: GAUGE, description: Transactions since the oldest one whose dead rows this kind of holder keeps from VACUUM }

# The size costs a system call for each file, and the built-in collector reads it in every scrape.
pg_database:
  cache_seconds: 300
  query: >
    SELECT label(datname) AS datname, CASE WHEN clock_timestamp() < statement_timestamp() + '3s' THEN pg_database_size(oid) END AS size_bytes,
      datconnlimit AS connection_limit FROM pg_database
  metrics:
    - datname: { usage: LABEL }
    - size_bytes: { usage: GAUGE, description: Disk space used by the database }
    - connection_limit: { usage: GAUGE, description: Connection limit set for the database }

# Years of totals would hide a statement that became slow today, so the session keeps the previous totals in a setting and
# ranks the growth. The extension can be missing, outdated, not loaded or not readable; there are no rows then.
# The text of a statement can hold a password, and is never read.
pg_top_statement:
  cache_seconds: 30
  query: |
    DO $$
    DECLARE
      home regnamespace := (SELECT extnamespace FROM pg_extension WHERE extname = 'pg_stat_statements');
      earlier jsonb := nullif(current_setting('exporter.totals', true), '');
      totals jsonb;
      top text;
    BEGIN
      IF home IS NULL THEN RETURN; END IF;
      EXECUTE format($query$
        WITH statement AS (
          SELECT dbid, queryid, dbid || '/' || queryid AS key, sum(calls)::bigint AS calls,
            (sum(total_exec_time) * 1000)::bigint AS micros
          FROM %s.pg_stat_statements(false) WHERE queryid IS NOT NULL GROUP BY dbid, queryid),
        growth AS (
          SELECT dbid, queryid, calls - coalesce(($1 -> key -> 0)::bigint, 0) AS calls,
            (micros - coalesce(($1 -> key -> 1)::bigint, 0))::float8 / 1e6 AS seconds
          FROM statement)
        SELECT (SELECT jsonb_object_agg(key, ARRAY[calls, micros]) FROM statement), (SELECT json_agg(top) FROM (
          SELECT label(datname) AS datname, queryid::text, seconds / $2 AS load, calls / $2 AS calls_per_second, seconds / calls AS mean_seconds
          FROM growth JOIN pg_database ON oid = dbid
          WHERE calls > 0 AND seconds >= 0 AND $2 > 0 ORDER BY seconds DESC LIMIT 20) top)
        $query$, home)
      INTO totals, top
      USING earlier, date_part('epoch', now()) - nullif(current_setting('exporter.read_at', true), '')::float8;
      PERFORM set_config('exporter.totals', totals::text, false), set_config('exporter.top', top, true),
        set_config('exporter.read_at', date_part('epoch', now())::text, false);
    EXCEPTION WHEN object_not_in_prerequisite_state OR insufficient_privilege OR undefined_column OR undefined_function THEN
      RETURN;
    END $$;
    SELECT * FROM json_to_recordset(nullif(current_setting('exporter.top', true), '')::json)
      AS top (datname text, queryid text, load float8, calls_per_second float8, mean_seconds float8)
  metrics:
    - datname: { usage: LABEL }
    - queryid: { usage: LABEL }
    - load: { usage: GAUGE, description: Seconds of execution per second since the previous reading }
    - calls_per_second: { usage: GAUGE, description: Executions per second since the previous reading }
    - mean_seconds: { usage: GAUGE, description: Mean execution time since the previous reading }

# The remaining sections have the names and labels that Pigsty's alerts select.
pg:
  query: >
    SELECT date_part('epoch', now() - pg_postmaster_start_time()) AS uptime, pg_is_in_recovery()::int AS in_recovery,
    current_setting('max_connections')::int AS setting_max_connections
  metrics:
    - uptime: { usage: GAUGE, description: Seconds since PostgreSQL started }
    - in_recovery: { usage: GAUGE, description: 1 on a standby and 0 on a primary }
    - setting_max_connections: { usage: GAUGE, description: The parameter max_connections }

pg_db:
  query: >
    SELECT label(datname) AS datname, age(datfrozenxid) AS age, datconnlimit AS conn_limit, pg_stat_get_db_numbackends(oid) AS numbackends,
    pg_stat_get_db_active_time(oid) / 1000 AS active_time FROM pg_database
  metrics:
    - datname: { usage: LABEL }
    - age: { usage: GAUGE, description: Age of the oldest unfrozen transaction ID }
    - conn_limit: { usage: GAUGE, description: Connection limit of the database or -1 for none }
    - numbackends: { usage: GAUGE, description: Connections to the database }
    - active_time: { usage: COUNTER, description: Seconds spent executing statements }

pg_activity:
  query: >
    SELECT label(datname) AS datname, state, count(*) FROM pg_stat_activity
    WHERE backend_type = 'client backend' AND datname IS NOT NULL AND state IS NOT NULL GROUP BY datname, state
  metrics:
    - datname: { usage: LABEL }
    - state: { usage: LABEL }
    - count: { usage: GAUGE, description: Client sessions in this state }

# The count has to fall to 0 with the last standby, because the end of a series is no change of its value.
pg_downstream:
  query: >
    SELECT state, count(pid) FROM unnest('{startup,catchup,streaming,backup,stopping}'::text[]) AS known (state)
    LEFT JOIN pg_stat_replication USING (state) GROUP BY state
  metrics:
    - state: { usage: LABEL }
    - count: { usage: GAUGE, description: WAL senders in this state }

# In quorum mode a standby's name ends with the epoch. Two connections can have the same name.
pg_repl:
  query: >
    SELECT regexp_replace(application_name, '@[0-9]+$', '') AS appname,
    greatest(CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
    ELSE pg_current_wal_lsn() END - min(replay_lsn), 0) AS replay_diff,
    coalesce(date_part('epoch', max(replay_lag)), 0) AS replay_lag
    FROM pg_stat_replication WHERE replay_lsn IS NOT NULL GROUP BY 1
  metrics:
    - appname: { usage: LABEL }
    - replay_diff: { usage: GAUGE, description: Bytes of WAL that the standby has not replayed }
    - replay_lag: { usage: GAUGE, description: Replay lag of the standby in seconds }

# These replace built-in queries, and keep their series.
pg_stat_database_conflicts:
  query: >
    SELECT *, label(datname) AS datname FROM pg_stat_database_conflicts
  metrics:
    - datid: { usage: LABEL }
    - datname: { usage: LABEL }
    - confl_tablespace: { usage: COUNTER, description: Queries canceled by dropped tablespaces }
    - confl_lock: { usage: COUNTER, description: Queries canceled by lock timeouts }
    - confl_snapshot: { usage: COUNTER, description: Queries canceled by old snapshots }
    - confl_bufferpin: { usage: COUNTER, description: Queries canceled by pinned buffers }
    - confl_deadlock: { usage: COUNTER, description: Queries canceled by deadlocks }

pg_locks:
  query: >
    SELECT label(datname) AS datname, known AS mode, coalesce(held, 0) AS count
    FROM pg_database d CROSS JOIN unnest('{accesssharelock,rowsharelock,rowexclusivelock,shareupdateexclusivelock,sharelock,
    sharerowexclusivelock,exclusivelock,accessexclusivelock,sireadlock}'::text[]) known
    LEFT JOIN (SELECT database, lower(mode), count(*) FROM pg_locks GROUP BY 1, 2) locks (id, kind, held) ON id = d.oid AND kind = known
  metrics:
    - datname: { usage: LABEL }
    - mode: { usage: LABEL }
    - count: { usage: GAUGE, description: Number of locks }
