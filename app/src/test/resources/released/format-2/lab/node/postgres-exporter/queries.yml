pg_replication_slots:
  query: >
    SELECT slot_name, coalesce(database, '') AS database, active::int AS active,
    pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_receive_lsn() ELSE pg_current_wal_lsn() END,
    restart_lsn) AS pg_wal_lsn_diff
    FROM pg_replication_slots WHERE restart_lsn IS NOT NULL
  metrics:
    - slot_name: { usage: LABEL, description: Name of the replication slot }
    - database: { usage: LABEL, description: Name of the database }
    - active: { usage: GAUGE, description: Flag indicating if the slot is active }
    - pg_wal_lsn_diff: { usage: GAUGE, description: Replication lag in bytes }
