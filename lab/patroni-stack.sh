#!/usr/bin/env bash
# Starts HAProxy and PgBouncer on one of Patroni's hosts, with Matriarch's check intervals, timeouts and pool size: patroni-stack.sh I.
# A failed check ends the server's sessions, as in Patroni's sample haproxy.cfg, because nothing else would end them after a failover.
# With LAB_PATRONI_STACK=sample the checks are also as slow as there, so that sessions outlast a longer silence.
# The first call makes the certificate of all hosts.
set -euo pipefail
# shellcheck source=lab/env.sh
. "$(dirname "$(readlink -f "$0")")/env.sh"
host=${1:?usage: lab/patroni-stack.sh I}
D=$LAB_DIR
checks='inter 1000ms fastinter 250ms downinter 500ms rise 2 fall 2' check_timeout=7s connect_timeout=1s
[ "${LAB_PATRONI_STACK:-}" != sample ] || checks='inter 3s fall 3 rise 2' check_timeout=5s connect_timeout=4s

if [ ! -f "$D/tls.crt" ]; then
    names=$(for each in $LAB_HOSTS; do printf 'IP:%s,DNS:%s,' "$(address "$each")" "$(address "$each")"; done)
    on ctl openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pg-test \
        -addext "subjectAltName=${names%,}" -keyout "$D/tls.key" -out "$D/tls.crt"
    echo '"postgres" "postgres"' >"$D/users.txt"
fi
cat >"$D/pgbouncer$host.ini" <<C
[databases]
* = host=$D/s$host
[pgbouncer]
listen_addr = $(address "$host")
unix_socket_dir =
auth_type = scram-sha-256
auth_file = $D/users.txt
client_tls_sslmode = allow
client_tls_cert_file = $D/tls.crt
client_tls_key_file = $D/tls.key
pool_mode = transaction
default_pool_size = 32
ignore_startup_parameters = extra_float_digits
log_connections = 0
log_disconnections = 0
tcp_keepidle = 5
tcp_keepintvl = 5
tcp_keepcnt = 8
server_connect_timeout = 30
server_login_retry = 0.1
C
cat >"$D/haproxy$host.cfg" <<C
listen primary
    bind $(address "$host"):5433
    option redispatch 1
    timeout connect $connect_timeout
    timeout client 24d
    timeout server 24d
    timeout check $check_timeout
    option tcpka
$(for side in cli srv; do printf "    ${side}tcpka-%s\n" 'idle 5s' 'intvl 5s' 'cnt 8'; done)
    option httpchk OPTIONS /primary
    default-server $checks on-marked-down shutdown-sessions
$(for each in $LAB_HOSTS; do echo "    server pg-test-$each $(address "$each"):6432 check port 8008"; done)
C
on "$host" /usr/sbin/pgbouncer "$D/pgbouncer$host.ini" >>"$D/pgbouncer$host.log" 2>&1 &
on "$host" /usr/sbin/haproxy -db -n 500 -f "$D/haproxy$host.cfg" >>"$D/haproxy$host.log" 2>&1 &
