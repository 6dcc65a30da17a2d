#!/usr/bin/env bash
# Test hosts as network namespaces on this machine: a switch, a host for etcd, one for clients, and database hosts.
#
#   lab/net.sh up          makes the hosts of LAB_HOSTS
#   lab/net.sh far I...    adds those database hosts behind a link with a round trip of 20 ms, or LAB_ROUND_TRIP_MS
#   lab/net.sh down        ends every process on them, and removes them and their disks
#   lab/net.sh cut I       database host I loses its cable; `heal I` gives it back
#   lab/net.sh drop I S    all packets of database host I are lost for S seconds, while its link stays up
#   lab/net.sh crash I     database host I vanishes: nobody hears a word of it, and all its processes are gone
#   lab/net.sh power-off I the same, and its disk (LAB_DISK_GB) loses all that was not synced
#
# Needs root. env.sh has the settings: two labs with different LAB_PREFIX and LAB_NET do not know of one another.
set -euo pipefail
lab=$(dirname "$(readlink -f "$0")")
# shellcheck source=lab/env.sh
. "$lab/env.sh"
# shellcheck source=scripts/machine-lock.sh
. "$lab/../scripts/machine-lock.sh"
switch=$LAB_PREFIX-sw

add() { # HOST
    local ns cable
    ns=$(namespace "$1")
    cable=v-${ns#"$LAB_PREFIX-"}
    ip netns add "$ns"
    ip -n "$ns" link set lo up
    ip -n "$switch" link add "$cable" type veth peer name eth0 netns "$ns"
    ip -n "$switch" link set "$cable" master br0 up
    ip -n "$ns" addr add "$(address "$1")/24" dev eth0
    ip -n "$ns" link set eth0 up
}
end_processes() { # NAMESPACE: all of them, until none is left
    local pids
    while pids=$(ip netns pids "$1") && [ -n "$pids" ]; do
        # shellcheck disable=SC2086 # several
        kill -9 $pids 2>/dev/null || true
        sleep 0.02
    done
}

case ${1:-} in
    up)
        lock_machine --shared
        ip netns add "$switch"
        ip netns exec "$switch" setsid -f sleep infinity </dev/null >/dev/null 2>&1 # holds the lock until "down"
        ip -n "$switch" link set lo up
        ip -n "$switch" link add br0 type bridge
        ip -n "$switch" addr add "$LAB_NET.1/24" dev br0
        ip -n "$switch" link set br0 up
        for host in etcd ctl $LAB_HOSTS; do add "$host"; done
        ;;
    far)
        ip -n "$switch" link add br1 up type bridge
        for side in 0 1; do
            ip -n "$switch" tuntap add "wan$side" mode tap
            ip -n "$switch" link set "wan$side" master "br$side" up
        done
        for host in "${@:2}"; do
            add "$host"
            ip -n "$switch" link set "v-n$host" master br1
        done
        # dpipe fails as the leader of a session. With a longer queue, the pipes of both directions can fill and block each other.
        setsid -f ip netns exec "$switch" sh -c "dpipe vde_plug tap://wan0 = wirefilter -d $((${LAB_ROUND_TRIP_MS:-20} / 2)) -c 500K = vde_plug tap://wan1; exit" </dev/null >/dev/null 2>&1
        ;;
    down)
        "$lab/disk.sh" thaw # a process that waits for a frozen file system cannot be killed
        for ns in $(ip netns list | awk -v p="$LAB_PREFIX-" '
            index($1, p) == 1 && substr($1, length(p) + 1) ~ /^(sw|etcd|ctl|n[0-9]+)$/ { print $1 }'); do
            end_processes "$ns"
            ip netns del "$ns"
        done
        "$lab/disk.sh" remove
        ;;
    cut) ip -n "$switch" link set "v-n${2:?}" down ;;
    heal) ip -n "$switch" link set "v-n${2:?}" up ;;
    drop)
        seconds=${3:?}
        ip -n "$switch" link set "v-n$2" nomaster
        trap 'ip -n "$switch" link set "v-n$2" master br0' EXIT
        sleep "$seconds"
        ;;
    crash)
        ip -n "$switch" link set "v-n${2:?}" down
        end_processes "$(namespace "$2")"
        ;;
    power-off)
        ip -n "$switch" link set "v-n${2:?}" down
        "$lab/disk.sh" cut-power "$2"
        end_processes "$(namespace "$2")"
        "$lab/disk.sh" remount "$2"
        ;;
    *)
        sed -n '2,/^set/{/^set/d;s/^# \{0,1\}//;p}' "$0" >&2
        exit 64
        ;;
esac
