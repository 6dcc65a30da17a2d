all:
  hosts: { 10.0.0.1: { pg_seq: 1, pg_role: primary } }
  vars:
    pg_cluster: a
    pg_default_roles: [{ name: "" }]
