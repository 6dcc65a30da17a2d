#!/usr/bin/env bash
# The same cluster with Patroni on the lab's hosts.
#
#   lab/patroni.sh up TTL LOOP_WAIT RETRY_TIMEOUT    on hosts that net.sh has made; Patroni's defaults are 30 10 10
#   lab/patroni.sh up TTL LOOP_WAIT RETRY_TIMEOUT sync    with synchronous_mode_strict and one synchronous standby
#   lab/patroni.sh ready | switchover | boot I | agent I     as in matriarch.sh
#   lab/patroni.sh start I                           starts Patroni on host I again after it was killed
#   lab/patroni.sh ctl ARGS...                       patronictl
#
# With LAB_PATRONI_STACK=1 it has what Matriarch has by default: TLS, SCRAM, and HAProxy before PgBouncer on port 5433.
# With LAB_PATRONI_STACK=sample, HAProxy checks as in Patroni's own haproxy.cfg.
set -euo pipefail
lab=$(dirname "$(readlink -f "$0")")
# shellcheck source=lab/env.sh
. "$lab/env.sh"
export PGUSER=postgres PGDATABASE=postgres PGPASSWORD=postgres
D=$LAB_DIR
method=trust ssl=() login='username: postgres, password: x'
if [ -n "${LAB_PATRONI_STACK:-}" ]; then
    method=scram-sha-256 ssl=(ssl=on "ssl_cert_file=$D/tls.crt" "ssl_key_file=$D/tls.key")
    login="username: postgres, password: postgres, sslmode: verify-full, sslrootcert: $D/tls.crt"
fi

settings() { # HOST TTL LOOP_WAIT RETRY_TIMEOUT SYNCHRONOUS
    cat <<Y
scope: pg-test
name: pg-test-$1
namespace: /pg/
restapi: { listen: "$(address "$1"):8008", connect_address: "$(address "$1"):8008" }
etcd3: { hosts: ["$(address etcd):2379"] }
bootstrap:
  dcs:
    ttl: $2
    loop_wait: $3
    retry_timeout: $4
    maximum_lag_on_failover: 1048576
    synchronous_mode: $5
    synchronous_mode_strict: $5
    postgresql:
      use_pg_rewind: true
      use_slots: true
      parameters: $(parameters wal_level=replica hot_standby=on max_wal_senders=10 max_replication_slots=10 wal_log_hints=on wal_keep_size=256MB)
  initdb: [{ encoding: UTF8 }, data-checksums]
  pg_hba: [local all all $method, host all all 0.0.0.0/0 $method, host replication all 0.0.0.0/0 $method]
postgresql:
  listen: $(address "$1"):5432
  connect_address: $(address "$1"):5432
  data_dir: $D/d$1
  bin_dir: $PG_BIN
  pgpass: $D/pgpass$1
  authentication: { replication: { $login }, superuser: { $login } }
  parameters: $(parameters "unix_socket_directories=$D/s$1" shared_buffers=64MB "${ssl[@]}")
Y
}
start_agent() {
    [ -z "${LAB_PATRONI_STACK:-}" ] || "$lab/patroni-stack.sh" "$1"
    start_patroni "$1"
}
start_patroni() {
    on "$1" env -u PGPASSWORD HOME=/var/lib/postgresql patroni "$D/p$1.yml" >>"$D/patroni$1.log" 2>&1 &
}
ctl() { on ctl patronictl -c "$D/p1.yml" "$@"; }
ready() {
    local leader others members
    others=$(($(wc -w <<<"$LAB_HOSTS") - 1))
    leader=$(writable)
    [ "$(wc -w <<<"$leader")" = 1 ] &&
        [ "$(query "$leader" "select count(*) from pg_stat_replication where state = 'streaming'")" = "$others" ] &&
        members=$(ctl list -f tsv 2>/dev/null) &&
        [ "$(grep -cE 'Leader.*running|(Replica|Sync Standby).*(running|streaming)' <<<"$members")" = "$((others + 1))" ] &&
        { ! synchronous || grep -q 'Sync Standby' <<<"$members"; }
}
synchronous() { grep -q 'synchronous_mode: true' "$D/p1.yml"; }
candidate() { # PRIMARY: in synchronous mode Patroni promotes only the synchronous standby
    if synchronous; then
        query "$1" "select application_name from pg_stat_replication where sync_state = 'sync' limit 1"
    else
        echo "pg-test-$(($1 % $(wc -w <<<"$LAB_HOSTS") + 1))"
    fi
}
leads() { grep -q 'the leader with the lock' "$D/patroni$1.log"; }
up() { # TTL LOOP_WAIT RETRY_TIMEOUT SYNCHRONOUS
    local host first=${LAB_HOSTS%% *}
    fresh_directory
    start_etcd
    sleep 1
    for host in $LAB_HOSTS; do
        settings "$host" "$@" >"$D/p$host.yml"
        mkdir -p "$D/s$host"
        chown postgres "$D/s$host" "$D/p$host.yml"
        start_agent "$host"
        [ "$host" != "$first" ] || wait_for 60 leads "$host"
    done
    wait_for 120 ready
    table "$first"
}

case ${1:-} in
    up)
        case ${5:-} in
            '') up "${2:-30}" "${3:-10}" "${4:-10}" false ;;
            sync) up "$2" "$3" "$4" true ;;
            *) echo "error: expected sync or nothing after RETRY_TIMEOUT, got $5" >&2 && exit 64 ;;
        esac
        ;;
    ready) ready ;;
    switchover)
        now=$(writable)
        ctl switchover pg-test --leader "pg-test-$now" --candidate "$(candidate "$now")" --force
        ;;
    boot)
        "$lab/net.sh" heal "${2:?}"
        start_agent "$2"
        ;;
    start) start_patroni "${2:?}" ;;
    agent) processes "${2:?}" '^[^ ]*python3? [^ ]*/patroni ' ;;
    ctl) ctl "${@:2}" ;;
    *)
        sed -n '2,/^set/{/^set/d;s/^# \{0,1\}//;p}' "$0" >&2
        exit 64
        ;;
esac
