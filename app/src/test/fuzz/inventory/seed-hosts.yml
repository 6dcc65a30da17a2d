all:
  vars: { admin_ip: 10.0.0.9, ansible_user: admin, ansible_port: 22, dns_records: ["${admin_ip} admin.example"], node_etc_hosts: [10.0.0.8 s3] }
  children:
    etcd: { hosts: { 10.0.0.1: { etcd_port: 2379 } } }
    infra: { hosts: { 10.0.0.9: {} } }
    a:
      hosts:
        10.0.0.1: { pg_seq: 1, pg_role: primary, pg_data: /data/a, pg_max_conn: 200 }
        10.0.0.2: &standby { pg_seq: 2, pg_role: replica, pg_weight: 10, patroni_tags: { nosync: true, failover_priority: 2, dc: b } }
        10.0.0.3: { <<: *standby, pg_seq: 3, pg_role: delayed, pg_delay: 1h, pg_upstream: 10.0.0.2 }
      vars: { pg_cluster: a, pg_rto: 30s, pg_rpo: 1MB, pg_port: 5432, pg_version: 15, pg_conf: oltp.yml, pg_shared_buffer_ratio: 0.25 }
    b:
      hosts: { "fd00::1": { pg_seq: 0x1, pg_role: primary, pg_upstream: 10.0.0.1, pg_replication_password: p } }
      vars: { pg_cluster: b, pg_quarantine_retention: 3d, pg_etcd_quota: 8GB, pg_namespace: /pg, pg_libs: "pg_stat_statements, auto_explain" }
