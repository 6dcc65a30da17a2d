# What the systemd unit runs. The orchestrator stores it as agent/service.sh, after lines that set $action and the agent's command.
# shellcheck shell=sh disable=SC2154 # variables of common.sh and launch.sh

start() {
    running=$(recorded)
    is_agent "${running:-0}" || running=
    launch "$running" "$@"
    await_agent 2400
    [ "$outcome" = died ] || return 0
    echo "the agent exited while starting; see $agent/agent.log" >&2
    sleep 2 # systemd tries again at once
    return 1
}

# A fast shutdown, in which a primary sends all its WAL to the standbys.
stop_postgres() {
    postmaster=$(head -n 1 "$data/postmaster.pid" 2>/dev/null)
    remaining=1200
    in_data_directory "${postmaster:-0}" || return 0
    kill -INT "$postmaster"
    while [ "$remaining" -gt 0 ] && in_data_directory "$postmaster"; do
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

# systemd stops the agent's main process itself. PostgreSQL is stopped only when the host goes down.
stop() {
    [ "$(systemctl is-system-running 2>/dev/null)" = stopping ] || return 0
    # With the agent running: it renews the lease during the shutdown checkpoint and reports the end of WAL.
    stop_postgres
    sleep 1
    stop_agent
    # The agent may have started it again.
    stop_postgres
}

case $action in
    start) start "$@" ;;
    stop) stop ;;
    *)
        echo "usage: service.sh start|stop" >&2
        exit 2
        ;;
esac
