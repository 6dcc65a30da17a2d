all:
  children:
    a:
      hosts: { 10.0.0.1: { pg_seq: 1, pg_role: primary } }
      vars:
        pg_cluster: a
        pg_default_roles: [{ name: team, login: false }]
        pg_admin_username: dba
        pg_admin_password: secret
        pg_monitor_username: watcher
        pg_monitor_password: secret
        pg_users:
        - { name: app, password: p, roles: [team, { name: pg_monitor, admin: true }], expire_at: 2030-12-31, connlimit: 5, pool_mode: session }
        - { name: old, state: absent }
        - { name: temp, expire_in: 9, comment: c, parameters: { search_path: "a, b" } }
        pg_databases:
        - { name: d, owner: app, schemas: [s, { name: t, owner: app }], extensions: [{ name: citext, schema: s }], pool_size: 4, baseline: baseline.sql }
        - { name: e, locale_provider: icu, icu_locale: en, strategy: wal_log, tablespace: fast, revokeconn: true }
        pg_default_privileges: [GRANT SELECT ON TABLES TO team]
        pg_parameters: { work_mem: 4MB, jit: off, random_page_cost: 1.1, max_connections: 010 }
        pg_extensions: [pgvector, "postgresql-15-cron"]
