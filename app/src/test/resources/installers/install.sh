#!/usr/bin/env bash
# Makes a Debian 13 test host a member of a Patroni cluster with the defaults of Pigsty 4 or Autobase 2.
# usage: install.sh packages | certificates SUBNET | wipe | pigsty|autobase SUBNET N STEP...
# Hosts 1 to 3 are the cluster and its etcd. With Pigsty, hosts 4 and 5 are a standby cluster.
set -euo pipefail
readonly PKI=/root/pki BIN=/usr/lib/postgresql/17/bin
readonly UNITS=(patroni vip-manager haproxy pgbouncer etcd)
cd /

packages() {
    mkdir -p /etc/postgresql-common/createcluster.d
    echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/none.conf
    printf '#!/bin/sh\nexit 101\n' | install /dev/stdin /usr/sbin/policy-rc.d
    apt-get update -q
    DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends \
        postgresql-17 patroni python3-etcd etcd-server etcd-client haproxy pgbouncer pgbackrest vip-manager2 curl
}

# Prints an archive of $PKI. Ansible writes keys in OpenSSL's traditional format.
certificates() { # SUBNET
    mkdir -p $PKI && cd $PKI
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=installer -addext keyUsage=keyCertSign -keyout ca.key -out ca.crt
    openssl genrsa -traditional -out server.key 2048
    openssl req -x509 -CA ca.crt -CAkey ca.key -key server.key -subj /CN=member -addext basicConstraints=CA:false \
        -addext "subjectAltName=$(printf "IP:$1.%s," 11 12 13 14 15)IP:127.0.0.1,DNS:pgnode01,DNS:pgnode02,DNS:pgnode03" -out server.crt
    tar -cz ca.crt server.key server.crt | base64 -w0
}

wipe() {
    systemctl disable "${UNITS[@]}"
    rm -f /var/lib/matriarch/*/agent/service.sh
    pkill -KILL -u postgres || true
    pkill -KILL -x etcd || true
    systemctl stop "${UNITS[@]}" 'matriarch-agent@*'
    pkill -KILL -u postgres || true
    ip address flush dev eth0 secondary
    find /var/lib/postgresql /run/postgresql /var/lib/etcd -mindepth 1 -delete
    rm -rf /pg /data /etc/tls /etc/postgresql/17 /var/lib/matriarch /etc/sudoers.d/{postgres,*matriarch*} /etc/patroni/* /tmp/.s.PGSQL* \
        /etc/systemd/system/{,*/}matriarch*
}

own() { install -D -o postgres -g postgres -m "${2:-600}" /dev/stdin "$1"; }
each() { for peer in 1 2 3; do echo -n "${1//@/$peer},"; done | sed 's/,$//'; }
etcd_admin() { etcdctl --endpoints "https://$address:2379" --cacert $PKI/ca.crt --cert $PKI/server.crt --key $PKI/server.key "$@"; }
is_pigsty() { [ "$kind" = pigsty ]; }

unit() { # NAME, then lines of its section Service
    printf '%s\n' '[Install]' WantedBy=multi-user.target '[Service]' "${@:2}" >"/etc/systemd/system/$1.service"
    systemctl daemon-reload
    systemctl enable --now "$1"
}

start_etcd() {
    local checks=true
    ! is_pigsty || checks=false
    unit etcd Restart=always "ExecStart=/usr/bin/etcd --name e$n --data-dir /var/lib/etcd/data --election-timeout 5000 --bcrypt-cost 6 \
        --listen-client-urls https://$address:2379 --advertise-client-urls https://$address:2379 \
        --listen-peer-urls http://$address:2380 --initial-advertise-peer-urls http://$address:2380 \
        --initial-cluster $(each "e@=http://$subnet.1@:2380") \
        --cert-file $PKI/server.crt --key-file $PKI/server.key --trusted-ca-file $PKI/ca.crt --client-cert-auth=$checks"
}

etcd_users() {
    etcd_admin --command-timeout 60s user add root:root-secret
    for user in pg-test pg-copy; do
        etcd_admin role add $user
        etcd_admin role grant-permission $user --prefix readwrite /pg/$user/
        etcd_admin user add $user:etcd-secret
        etcd_admin user grant-role $user $user
    done
    etcd_admin auth enable
}

# The data are behind the link /pg, and sudo allows no "disable".
pigsty_member() {
    install -d -o postgres -g postgres -m 700 /data/postgres{,"/$scope-17"{,/data,/log,/cert,/bin,/conf}}
    ln -s "/data/postgres/$scope-17" /pg
    for verb in start stop status reload restart; do echo "%postgres ALL=NOPASSWD: /bin/systemctl $verb patroni"; done >/etc/sudoers.d/postgres
    printf '#!/bin/sh\necho "$*" >>/pg/log/callbacks\n' | own /pg/bin/callback 755
    own /pg/conf/member.yml <<YAML
namespace: /pg/
scope: $scope
name: $name
etcd3: { hosts: '$(each "$subnet.1@:2379")', protocol: https, cacert: $tls/ca.crt, cert: $tls/server.crt, key: $tls/server.key,
  username: $scope, password: etcd-secret }
restapi: { listen: '$address:8008', connect_address: '$address:8008', allowlist: [ $(each "$subnet.1@") ],
  authentication: { username: postgres, password: rest-secret } }
tags: { nofailover: false, clonefrom: true, noloadbalance: false, nosync: false, version: '17', spec: 2C.4G.40G, conf: oltp.yml }
watchdog: { mode: 'off' }
bootstrap:
  initdb: [ data-checksums, no-sync, { encoding: UTF8 }, { locale-provider: builtin }, { builtin-locale: C } ]
  dcs:
    $([ "$n" -le 3 ] || echo "standby_cluster: { host: $subnet.100, port: 5432, primary_slot_name: site_b }")
    ttl: 30
    loop_wait: 5
    retry_timeout: 10
    primary_start_timeout: 25
    maximum_lag_on_failover: 1048576
    synchronous_mode: false
    failsafe_mode: true
    pg_cluster: $scope
    $([ "$n" -gt 3 ] || echo "slots: { site_b: { type: physical } }")
    postgresql:
      use_slots: true
      use_pg_rewind: true
      parameters: { wal_level: logical, wal_log_hints: 'on', track_commit_timestamp: 'on', max_wal_senders: 50, max_replication_slots: 50,
        ssl: 'on', ssl_cert_file: $tls/server.crt, ssl_key_file: $tls/server.key, ssl_ca_file: $tls/ca.crt, password_encryption: scram-sha-256,
        archive_mode: 'on', archive_timeout: 300, archive_command: /bin/true, sync_replication_slots: on, hot_standby_feedback: 'on',
        logging_collector: 'on', log_destination: csvlog, log_directory: /pg/log, log_filename: postgresql-%a.log, log_file_mode: '0640',
        log_statement: ddl, hash_mem_multiplier: 8.0, idle_in_transaction_session_timeout: 10min, cron.database_name: postgres,
        shared_preload_libraries: 'pg_stat_statements, auto_explain', auto_explain.log_nested_statements: true }
postgresql:
  bin_dir: $BIN
  data_dir: /pg/data
  config_dir: /pg/data
  pgpass: /var/lib/postgresql/.pgpass
  listen: 0.0.0.0:5432
  connect_address: $address:5432
  use_unix_socket: true
  parameters: { unix_socket_directories: '/var/run/postgresql, /tmp' }
  authentication: { superuser: { username: postgres }, replication: &repl { username: replicator, password: repl-secret }, rewind: *repl }
  callbacks: { $(printf 'on_%s: /pg/bin/callback, ' start stop reload restart role_change) }
  create_replica_methods: [ basebackup ]
  basebackup: [ { checkpoint: fast } ]
  pg_hba:
    - local all postgres ident
    - host replication replicator 127.0.0.1/32 scram-sha-256
    - host replication replicator 10.0.0.0/8 scram-sha-256
    - host postgres replicator 10.0.0.0/8 scram-sha-256
    - local all dbuser_monitor scram-sha-256
    - local all +dbrole_readonly scram-sha-256
    - host all +dbrole_readonly 10.0.0.0/8 scram-sha-256
YAML
    ln -s /pg/conf/member.yml /etc/patroni/patroni.yml
    service=(RuntimeDirectory=postgresql RuntimeDirectoryPreserve=yes WorkingDirectory=/var/lib/postgresql Restart=no)
}

# Debian's layout, with the configuration outside the data directory. SYNCHRONOUS=true also gives etcd by names that only the hosts know.
autobase_member() {
    local etcd=$subnet.1@
    [ "${SYNCHRONOUS:-}" != true ] || etcd=pgnode0@
    printf '%s\n' "$(each "$subnet.1@ pgnode0@" | tr , '\n')" >>/etc/hosts
    echo 'postgres ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/postgres
    pg_createcluster 17 main -- --no-sync
    find /var/lib/postgresql/17/main -mindepth 1 -delete
    systemctl disable postgresql
    own /etc/postgresql/17/main/pg_hba.conf 640 <<HBA
local all postgres trust
local all pgbouncer trust
local all all scram-sha-256
host all all 127.0.0.1/32 scram-sha-256
hostssl all all 0.0.0.0/0 scram-sha-256
local replication replicator trust
$(each "hostssl replication replicator $subnet.1@/32 scram-sha-256" | tr , '\n')
HBA
    own /etc/patroni/patroni.yml <<YAML
namespace: /service
scope: $scope
name: $name
etcd3: { hosts: '$(each "$etcd:2379")', protocol: https, cacert: $tls/ca.crt, cert: $tls/server.crt, key: $tls/server.key }
restapi: { listen: '0.0.0.0:8008', connect_address: '$address:8008', certfile: $tls/server.crt, keyfile: $tls/server.key, cafile: $tls/ca.crt,
  authentication: { username: patroni, password: rest-secret }, request_queue_size: 5 }
tags: { nosync: false, noloadbalance: false, nofailover: false, clonefrom: false }
watchdog: { mode: automatic, device: /dev/watchdog }
bootstrap:
  initdb: [ data-checksums, no-sync, { encoding: UTF8 } ]
  dcs:
    ttl: 30
    loop_wait: 10
    retry_timeout: 10
    master_start_timeout: 300
    maximum_lag_on_failover: 1048576
    synchronous_mode: ${SYNCHRONOUS:-false}
    synchronous_mode_strict: false
    synchronous_node_count: 1
    failsafe_mode: true
    postgresql:
      use_slots: true
      use_pg_rewind: true
      parameters: { wal_level: logical, wal_log_hints: 'on', max_replication_slots: '20', archive_mode: 'on', archive_command: cd .,
        ssl: 'on', ssl_cert_file: $tls/server.crt, ssl_key_file: $tls/server.key, ssl_ca_file: $tls/ca.crt, ssl_min_protocol_version: TLSv1.2,
        logging_collector: 'on', log_directory: /var/log/postgresql, hot_standby_feedback: 'on' }
postgresql:
  bin_dir: $BIN
  data_dir: /var/lib/postgresql/17/main
  config_dir: /etc/postgresql/17/main
  pgpass: /var/lib/postgresql/.pgpass_patroni
  listen: 0.0.0.0:5432
  connect_address: $address:5432
  use_unix_socket: true
  use_unix_socket_repl: true
  parameters: { unix_socket_directories: /var/run/postgresql }
  authentication:
    superuser: { username: postgres, password: super-secret, sslmode: require }
    replication: { username: replicator, password: repl-secret, sslmode: require }
  create_replica_methods: [ basebackup ]
  basebackup: { checkpoint: fast }
YAML
    service=(Restart=on-failure)
}

member() {
    "${kind}_member"
    for file in ca.crt server.crt server.key; do own "$tls/$file" <$PKI/$file; done
    unit patroni User=postgres Group=postgres KillMode=process 'ExecStart=/usr/bin/patroni /etc/patroni/patroni.yml' "${service[@]}"
    curl -sfk --retry 180 --retry-delay 1 --retry-all-errors -o /dev/null "$scheme://$address:8008/read-only"
}

contents() {
    runuser -u postgres -- psql -Xq -v ON_ERROR_STOP=1 -v pigsty="$(is_pigsty && echo on || echo off)" <<'SQL'
create role app login password 'app-secret';
create database app owner app connection limit 90;
\if :pigsty
    create role dbrole_readonly role app;
    create role dbuser_monitor login password 'monitor-secret' in role pg_monitor;
    grant pg_monitor to replicator;
\else
    create role pgbouncer login;
    create function lookup(text, out name, out text) security definer language sql as 'select usename, passwd from pg_shadow where usename = $1';
\endif
\c app
set role app;
create table writes (client text, at timestamptz default clock_timestamp());
SQL
}

# Clients go through vip-manager's address to HAProxy, and from there to PgBouncer.
access() {
    local checks='inter 3s fastinter 1s fall 3 rise 4 check-ssl verify none' reads='/replica?lag=100MB' login=()
    # shellcheck disable=SC2016 # PgBouncer's parameter
    local pooler=(pool_mode=session so_reuseport=1 auth_user=pgbouncer auth_dbname=postgres 'auth_query=select * from lookup($1)'
        client_tls_sslmode=require "client_tls_key_file=$tls/server.key" "client_tls_cert_file=$tls/server.crt")
    if is_pigsty; then
        checks='inter 2s fastinter 1s downinter 2s fall 3 rise 3' reads=/replica login=("etcd-user: $scope" 'etcd-password: etcd-secret')
        pooler=('pool_mode   = transaction' auth_file=/etc/pgbouncer/userlist.txt)
        echo '"app" "app-secret"' | own /etc/pgbouncer/userlist.txt
    fi
    printf '%s\n' '[databases]' '* = host=/var/run/postgresql' '[pgbouncer]' listen_addr=0.0.0.0 auth_type=scram-sha-256 unix_socket_dir= \
        log_connections=0 log_disconnections=0 'ignore_startup_parameters = extra_float_digits, search_path' \
        "${pooler[@]}" | own /etc/pgbouncer/pgbouncer.ini
    unit pgbouncer User=postgres 'ExecStart=/usr/sbin/pgbouncer /etc/pgbouncer/pgbouncer.ini'
    {
        printf '%s\n' global 'log stdout format raw daemon notice' 'maxconn 200' defaults 'mode tcp' 'log global' 'timeout connect 5s' \
            'timeout check 15s' 'timeout client 1h' 'timeout server 1h' 'option log-health-checks'
        for listener in "5000 /primary" "5001 $reads"; do
            printf '%s\n' "listen port${listener% *}" "bind :${listener% *}" "option httpchk OPTIONS ${listener#* }" 'http-check expect status 200' \
                "default-server $checks on-marked-down shutdown-sessions" "$(each "server s@ $subnet.1@:6432 check port 8008" | tr , '\n')"
        done
    } >/etc/haproxy/haproxy.cfg
    unit haproxy 'ExecStart=/usr/sbin/haproxy -db -f /etc/haproxy/haproxy.cfg'
    printf '%s\n' 'interval: 1000' "trigger-key: $prefix/leader" "trigger-value: $name" "ip: $subnet.100" 'netmask: 24' 'interface: eth0' \
        'hosting-type: basic' 'dcs-type: etcd' "dcs-endpoints: [ $(each "https://$subnet.1@:2379") ]" "etcd-ca-file: $tls/ca.crt" \
        "etcd-cert-file: $tls/server.crt" "etcd-key-file: $tls/server.key" "${login[@]}" >/etc/vip-manager.yml
    unit vip-manager Restart=always RestartSec=1 'ExecStart=/usr/bin/vip-manager --config=/etc/vip-manager.yml'
}

# Autobase's confd, which Debian lacks, takes a server out of HAProxy when its member key goes.
member_keys() {
    local login=()
    ! is_pigsty || login=(--user root:root-secret)
    etcd_admin "${login[@]}" get --prefix "$prefix/members/" -w fields | grep -E '"(Key|CreateRevision)"'
}

case $1 in
    packages | wipe) "$1" ;;
    certificates) certificates "$2" 2>/dev/null ;;
    *)
        kind=$1 subnet=$2 n=$3 address=$2.1$3
        if is_pigsty; then
            scope=pg-test name=pg-test-$n tls=/pg/cert scheme=http
            [ "$n" -le 3 ] || scope=pg-copy name=pg-copy-$((n - 3))
            prefix=/pg/$scope
        else
            scope=postgres-cluster name=pgnode0$n tls=/etc/tls scheme=https prefix=/service/postgres-cluster
        fi
        for step in "${@:4}"; do "$step"; done
        ;;
esac
