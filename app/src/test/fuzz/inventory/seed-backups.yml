all:
  children:
    a:
      hosts: { 10.0.0.1: { pg_seq: 1, pg_role: primary } }
      vars:
        pg_cluster: a
        pgbackrest_enabled: true
        pgbackrest_method: s3
        pgbackrest_repo:
          s3: { type: s3, s3_endpoint: s3, s3_region: r, s3_bucket: pgsql, s3_key: k, s3_key_secret: s, path: /b, storage_port: 9000,
            bundle: y, bundle_size: 20MiB, cipher_type: aes-256-cbc, cipher_pass: p, retention_full_type: time, retention_full: 14 }
        pg_crontab: ["00 01 * * 1 /pg/bin/pg-backup full", "*/30 2-4 * * 2,3 /pg/bin/pg-backup"]
        pg_pitr: { cluster: b, time: "2026-01-02 03:04:05+00", timeline: 2, set: 20260101-000000F }
