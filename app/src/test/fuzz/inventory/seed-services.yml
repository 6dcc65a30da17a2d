all:
  children:
    a:
      hosts: { 10.0.0.1: { pg_seq: 1, pg_role: primary } }
      vars:
        pg_cluster: a
        pg_hba_rules:
        - { title: t, user: "${admin}", db: "a,b", addr: intra, auth: ssl, order: 5, role: primary }
        - { rules: ["host all +team 10.0.0.0 255.0.0.0 ldap ldapserver=a ldapprefix=\"cn=\" # c"] }
        pgb_hba_rules: [{ addr: 10.0.0.0/8, auth: md5 }]
        pg_services: [{ name: s, port: 5440, ip: "*", dest: postgres, check: "/replica?lag=1MB", selector: "[? pg_role == `replica`]", balance: random(2), maxconn: 9 }]
        pg_vip_enabled: true
        pg_vip_address: 10.0.0.100/24
        pg_vip_interface: eth0
        pg_dns_suffix: .db
        pg_dns_target: vip
        pg_listen: "${ip},${vip}"
        pgbouncer_sslmode: require
        loki_endpoint: http://10.0.0.9:3100
