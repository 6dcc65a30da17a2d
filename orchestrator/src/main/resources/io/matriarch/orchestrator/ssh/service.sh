# What the systemd units run. The orchestrator stores it as agent/service.sh, after lines that set $action and the agent's command.
# shellcheck shell=sh disable=SC2154 # variables of common.sh and launch.sh

# Starts an agent, in place of the running one if there is one, and exits as it does.
run() {
    running=$(recorded)
    is_agent "${running:-0}" || running=
    launch "$running" "$@"
    await_agent 2400
    if [ "$outcome" = died ]; then
        ! is_retired || return 0
        echo "the agent exited while starting; see $agent/agent.log" >&2
        sleep 2 # systemd tries again at once
        return 1
    fi
    wait "$pid"
}

# Waits until the agent that run() has started listens.
await() {
    while kill -0 "${MAINPID:-none}" 2>/dev/null; do
        if grep -qs "^PPid:.$MAINPID\$" "/proc/$(recorded)/status" && listens; then return 0; fi
        sleep 0.1
    done
    is_retired
}

# The agent of a removed instance deletes this file. After a failure systemd would try again for ever.
is_retired() { [ ! -e "$agent/service.sh" ]; }

# Whether PostgreSQL runs; sets $postmaster.
find_postmaster() {
    postmaster=$(head -n 1 "$data/postmaster.pid" 2>/dev/null)
    in_data_directory "${postmaster:-0}"
}

# Repeats the scan, because a process may have forked during it.
kill_postgres() {
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        killed=
        for process in /proc/[0-9]*; do
            if in_data_directory "${process#/proc/}" && kill -KILL "${process#/proc/}" 2>/dev/null; then killed=yes; fi
        done
        [ -n "$killed" ] || return 0
        sleep 0.1
    done
}

# A server that the watchdog process has frozen may have been replaced, so it must not run again.
kill_if_frozen() {
    if find_postmaster && grep -qs '^State:.T' "/proc/$postmaster/status"; then kill_postgres; fi
}

# A fast shutdown, in which a primary sends all its WAL to the standbys.
stop_postgres() {
    find_postmaster || return 0
    stopping=$postmaster
    remaining=1200
    kill -INT "$stopping"
    while [ "$remaining" -gt 0 ] && in_data_directory "$stopping"; do
        kill_if_frozen
        remaining=$((remaining - 1))
        sleep 0.1
    done
}

# shellcheck disable=SC3013 # every sh has -ef
in_data_directory() { [ "/proc/$1/cwd" -ef "$data" ]; }

stop_agent() {
    for process in $(agents); do kill -TERM "$process" 2>/dev/null; done
    gone_within 100 || kill_agents
}

# The agent asks for a switchover, and removes the file when that has ended or cannot be had.
hand_over() {
    [ ! -e "$data/standby.signal" ] && touch "$agent/host-stops" || return 0
    remaining=1050
    while [ "$remaining" -gt 0 ] && [ -e "$agent/host-stops" ] && listens && is_agent "$(recorded)"; do
        remaining=$((remaining - 1))
        sleep 0.2
    done
    rm -f "$agent/host-stops"
    # For the held clients to be passed on, and the other hosts' proxies to notice.
    sleep 2
}

shut_down() {
    kill_if_frozen
    if [ -n "$(agents)" ]; then
        hand_over
        # With the agent running: it renews the lease during the shutdown checkpoint and reports the end of WAL.
        stop_postgres
        sleep 1
        stop_agent
    fi
    # The agent may have started it again.
    stop_postgres
    # Next, systemd ends the watchdog process and sends SIGCONT to all. What is left may be frozen by then.
    kill_postgres
}

# PostgreSQL is stopped only when the host goes down. $MAINPID is unset when the agent has exited by itself.
stop() {
    if [ "$(systemctl is-system-running 2>/dev/null)" = stopping ]; then
        shut_down
    elif [ -n "${MAINPID:-}" ] && ! systemctl list-jobs --no-legend "$unit" | grep -q ' restart '; then
        stop_agent
    fi
}

# Answers the orchestrator's inspections on stdin and stdout, with the agent's Java and jar. Nothing else may write to stdout.
inspect() {
    for word in "$@"; do
        shift
        case $word in
            -XX:AOTCache=*) if is_usable_cache "${word#*=}"; then set -- "$@" "$word"; fi ;;
            -jar) set -- "$@" -Xmx192m -Xlog:disable -Dmatriarch.log.level=OFF -cp ;;
            agent) set -- "$@" io.matriarch.agent.inspection.InspectorMain ;;
            --config) ;;
            *) set -- "$@" "$word" ;;
        esac
    done
    exec "$@"
}

case $action in
    run) run "$@" ;;
    await) await ;;
    stop) stop ;;
    inspect) inspect "$@" ;;
    *)
        echo "usage: service.sh run|await|stop|inspect" >&2
        exit 2
        ;;
esac
