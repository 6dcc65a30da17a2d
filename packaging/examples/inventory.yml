# One etcd member and a cluster of three instances. Copy it, change the addresses and the password, then run
#   matriarch apply inventory.yml --dry-run
# Every key is described in /usr/share/doc/matriarch/docs/inventory.md.
all:
  children:
    etcd:
      hosts:
        10.10.10.10: { etcd_seq: 1 }
      vars:
        etcd_cluster: etcd
    pg-test:
      hosts:
        10.10.10.11: { pg_seq: 1, pg_role: primary }
        10.10.10.12: { pg_seq: 2, pg_role: replica }
        10.10.10.13: { pg_seq: 3, pg_role: replica }
      vars:
        pg_cluster: pg-test
        pg_rpo: 0 # synchronous replication: a failover loses no acknowledged commit
        pg_users: [ { name: app, password: change-me, login: true } ]
        pg_databases: [ { name: app, owner: app } ]
