# Three hosts, each with PostgreSQL and etcd. Copy it, change the addresses and the password, then run
#   sudo matriarch prepare inventory.yml
#   matriarch apply inventory.yml
# Every key is described in /usr/share/doc/matriarch/docs/inventory.md.
all:
  children:
    etcd:
      hosts:
        10.10.10.11: { etcd_seq: 1 }
        10.10.10.12: { etcd_seq: 2 }
        10.10.10.13: { etcd_seq: 3 }
    pg-test:
      hosts:
        10.10.10.11: { pg_seq: 1, pg_role: primary }
        10.10.10.12: { pg_seq: 2, pg_role: replica }
        10.10.10.13: { pg_seq: 3, pg_role: replica }
      vars:
        pg_cluster: pg-test
        pg_users: [ { name: app, password: change-me, login: true } ]
        pg_databases: [ { name: app, owner: app } ]
