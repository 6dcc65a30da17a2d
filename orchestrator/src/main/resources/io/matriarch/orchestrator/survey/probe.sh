#!/bin/sh
# Reports facts about a host and changes nothing. Runs as root, or as the user of PostgreSQL with what that user may see.
# Arguments: that user, then questions "kind:subject". Prints lines "kind <tab> subject <tab> answer"; no line means "no".
set -u
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
export LC_ALL=C
user=$1
shift
cd /

say() { printf '%s\t%s\t%s\n' "$1" "$2" "${3-yes}"; }
is_root() { [ "$(id -u)" -eq 0 ]; }
as_user() { if is_root; then runuser -u "$user" -- "$@"; else "$@"; fi 2>/dev/null; }
# For files and programs that the user may have replaced, for example by a link. Without that account it has replaced nothing.
unprivileged() { if getent passwd "$user" >/dev/null; then as_user "$@"; else "$@" 2>/dev/null; fi; }

account() {
    entry=$(getent passwd "$user") || return 0
    say account uid "$(echo "$entry" | cut -d: -f3)"
    say account shell "$(echo "$entry" | cut -d: -f7)"
}

authorized_key() {
    home=$(getent passwd "$user" | cut -d: -f6)
    if unprivileged grep -sv '^ *#' "$home/.ssh/authorized_keys" | grep -qF -- "$1"; then say key "$1"; fi
}

java_25() { # the configured home, or nothing
    if [ -n "$1" ]; then set -- "$1"; else
        on_path=$(readlink -f "$(command -v java)" 2>/dev/null)
        set -- "${on_path%/bin/java}" /usr/lib/jvm/*
    fi
    for home in "$@"; do
        version=$(unprivileged sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$home/release")
        if [ "${version:-0}" -ge 25 ]; then say host java "$home"; fi
    done
}

postgresql() { # the configured bin directory, or nothing
    if [ -n "$1" ]; then set -- "$1"; else set -- /usr/lib/postgresql/*/bin /usr/pgsql-*/bin; fi
    for bin in "$@"; do
        [ -x "$bin/initdb" ] || continue
        major=$(unprivileged "$bin/postgres" --version | sed -n 's/.*(PostgreSQL) \([0-9]*\).*/\1/p')
        [ -z "$major" ] || say postgresql "$major" "$bin"
    done
}

extension() {
    for file in /usr/share/postgresql/*/extension/"$1".control /usr/lib/postgresql/*/lib/"$1".so; do
        if [ -e "$file" ]; then say extension "$1 $(echo "$file" | cut -d/ -f5)"; fi
    done
    for file in /usr/pgsql-*/share/extension/"$1".control /usr/pgsql-*/lib/"$1".so; do
        if [ -e "$file" ]; then say extension "$1 $(echo "${file#/usr/pgsql-}" | cut -d/ -f1)"; fi
    done
}

# Only Debian and Ubuntu rename the exporter.
path_of() { command -v "$1" || { [ "$1" = prometheus-postgres-exporter ] && command -v postgres_exporter; }; }

version_of() { # SUBJECT PROGRAM OPTION TEXT_BEFORE_THE_VERSION
    path=$(path_of "$2") || return 0
    say version "$1" "$(timeout 20 "$path" "$3" 2>&1 | grep -o "${4}[0-9][0-9.]*" | head -n 1)"
}

versions() {
    version_of haproxy haproxy -v 'version '
    version_of pgbouncer pgbouncer --version 'PgBouncer '
    version_of pgbackrest pgbackrest version 'pgBackRest '
    version_of exporter prometheus-postgres-exporter --version 'exporter, version '
    version_of openssh sshd -V OpenSSH_ # an sshd without that option prints its version with the usage
    version_of patroni patroni --version 'patroni '
}

instance() {
    if [ -e "$1/agent/config.json" ]; then say deployed "$1"; fi
    for data in "$1/pgdata" "$1/data"; do
        if version=$(unprivileged head -n 1 "$data/PG_VERSION"); then say data-version "$1" "$version"; fi
    done
}

directory() {
    nearest=$1
    while [ ! -e "$nearest" ]; do nearest=$(dirname "$nearest"); done
    if as_user test -d "$nearest" -a -w "$nearest" -a -x "$nearest"; then say writable "$1"; fi
    if [ "$nearest" = "$1" ]; then
        say exists "$1"
        if [ -d "$1" ] && [ -r "$1" ] && [ -z "$(find "$1/" -mindepth 1 -maxdepth 1 ! -name lost+found -print -quit)" ]; then
            say empty "$1"
        fi
    fi
    say disk "$1" "$(df -Pk "$nearest" | awk 'NR == 2 { print $4, $3 + $4 }')"
    case ,$(findmnt -n -o OPTIONS -T "$nearest" 2>/dev/null | tail -n 1), in *,noexec,*) say noexec "$1" ;; esac
}

checksum() {
    if [ -r "$1" ]; then
        say checksum "$1" "$(sha256sum <"$1" | cut -d' ' -f1)"
    elif [ -e "$1" ] || { [ -d "${1%/*}" ] && [ ! -x "${1%/*}" ]; }; then
        say checksum "$1" unreadable
    fi
}

may_sudo() {
    # shellcheck disable=SC2086 # a command with its arguments
    if is_root; then sudo -n -l -U "$user" $1; else sudo -n -l $1; fi >/dev/null 2>&1 && say sudo "$1"
}

listener_of() { ss -Hltnp "sport = :$1" 2>/dev/null | sed -n 's/.*pid=\([0-9]*\).*/\1/p' | head -n 1; }
unit_of() { sed -n 's|.*/\([^/]*\.service\)$|\1|p' "/proc/${1:-0}/cgroup" 2>/dev/null | head -n 1; }

# The unit of the Patroni that listens on that port.
patroni() {
    pid=$(listener_of "$1")
    tr '\0' '\n' 2>/dev/null <"/proc/${pid:-0}/cmdline" | head -n 3 | grep -qE '(^|/)patroni(\.py)?$' || return 0
    unit=$(unit_of "$pid")
    case $unit in *patroni*) ;; *) [ "$(systemctl show -p MainPID "$unit" 2>/dev/null)" = "MainPID=$pid" ] || unit=none ;; esac
    say patroni "$1" "$unit"
    for verb in disable enable; do as_user sudo -n -l /usr/bin/systemctl $verb --now "$unit" >/dev/null || return 0; done
    say patroni-sudo "$1"
}

# The unit of Patroni or of a Debian cluster, and the checksum of our drop-in for it.
former_unit() { # the port of a process in it, or the directory of an instance that was adopted from it
    case $1 in
        /*) unit=$(unprivileged sed -n '2{/^[A-Za-z0-9_.@-]*patroni[A-Za-z0-9_.@-]*\.service$/p}' "$1/adopted/patroni.running") ;;
        *) unit=$(unit_of "$(listener_of "$1")") ;;
    esac
    case $unit in matriarch-*) return 0 ;; *patroni* | postgresql@*) ;; *) return 0 ;; esac
    say former-unit "$1" "$unit"
    checksum "/etc/systemd/system/$unit.d/matriarch.conf"
}

listeners() {
    awk '$4 == "0A" { printf "listener\t%s\t%s\n", $2, $8 }' /proc/net/tcp /proc/net/tcp6 2>/dev/null
    ss -Hltnp 2>/dev/null | sed -n 's/^[^ ]* *[^ ]* *[^ ]* *[^ ]*:\([0-9]*\) .*users:(("\([^"]*\)".*/process\t\1\t\2/p'
    for start in /etc/postgresql/*/*/start.conf; do
        unprivileged grep -qs '^auto' "$start" || continue
        cluster=$(echo "$start" | cut -d/ -f4,5)
        say debian-cluster "$(unprivileged pg_conftool -s "${cluster%/*}" "${cluster#*/}" show port)" "${cluster%/*} ${cluster#*/}"
    done
}

# Of an etcd's settings only the retention is printed: the others may hold secrets.
retention() {
    sed -n -e 's/^ *ETCD_AUTO_COMPACTION_RETENTION=//p' -e 's/^ *auto-compaction-retention: *//p' \
        -e 's/.*--auto-compaction-retention[= ]\([^ ]*\).*/\1/p' | tr -d "\"'" | tail -n 1
}

etcd_facts() {
    ours=/etc/default/matriarch-etcd
    settings=$ours
    if [ -e $ours ]; then
        say etcd initial-cluster "$(sed -n 's/^ETCD_INITIAL_CLUSTER=//p' $ours 2>/dev/null)"
    else
        settings="/etc/default/etcd /etc/etcd/*"
    fi
    if [ -d /var/lib/matriarch-etcd/member ]; then say etcd data; fi
    if [ "$(dpkg-query -W -f '${db:Status-Status}' etcd-server 2>/dev/null)" = installed ]; then say etcd package; fi
    pid=$(grep -lsx etcd /proc/[0-9]*/comm | head -n 1 | cut -d/ -f3)
    if [ -n "$pid" ]; then say etcd other "process $pid"; fi
    for path in /var/lib/etcd/member /var/lib/etcd/*/member /etc/etcd/*; do
        if [ -e "$path" ]; then say etcd other "$path"; fi
    done
    if grep -qs '^ *[A-Z]' /etc/default/etcd; then say etcd other /etc/default/etcd; fi
    # Of several processes it is unknown which is the member that was asked about.
    [ "$(grep -lsx etcd /proc/[0-9]*/comm)" = "/proc/$pid/comm" ] || return 0
    # shellcheck disable=SC2086 # a list of files
    value=$({ cat $settings; tr '\0' '\n' <"/proc/$pid/environ"; tr '\0' ' ' <"/proc/$pid/cmdline"; echo; } 2>/dev/null | retention)
    if [ -n "$value" ] || [ -r "/proc/$pid/environ" ]; then say etcd retention "${value:-0}"; fi
}

say host architecture "$(uname -m)"
say host distribution "$(sed -n 's/^ID\(_LIKE\)\{0,1\}=//p' /etc/os-release 2>/dev/null | tr -d "\"'" | tr '\n' ' ')"
if libc=$(getconf GNU_LIBC_VERSION 2>/dev/null); then say host libc "$libc"; fi
if grep -qsx 1 /sys/fs/selinux/enforce; then say host selinux; fi
if [ -d /run/systemd/system ]; then say host systemd; fi
if sudo_rs=$(sudo --version 2>&1 | grep -m 1 '^sudo-rs'); then say host sudo-rs "${sudo_rs#sudo-rs }"; fi
account
listeners
for question in "$@"; do
    subject=${question#*:}
    case ${question%%:*} in
        program) if path_of "$subject" >/dev/null; then say program "$subject"; fi ;;
        versions) versions ;;
        unit)
            say unit-enabled "$subject" "$(systemctl is-enabled "$subject" 2>/dev/null)"
            say unit-active "$subject" "$(systemctl is-active "$subject" 2>/dev/null)"
            ;;
        key) authorized_key "$subject" ;;
        java) java_25 "$subject" ;;
        postgresql) postgresql "$subject" ;;
        extension) extension "$subject" ;;
        instance) instance "$subject" ;;
        directory) directory "$subject" ;;
        checksum) checksum "$subject" ;;
        sudo) may_sudo "$subject" ;;
        etcd) etcd_facts ;;
        patroni) patroni "$subject" ;;
        former-unit) former_unit "$subject" ;;
    esac
done
exit 0
