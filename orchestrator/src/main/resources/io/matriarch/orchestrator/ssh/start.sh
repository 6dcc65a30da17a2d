# Starts the agent and waits for its socket. Arguments: the names of the jar and the shipped runtime, tenths of a second to wait,
# the process id of the agent that the new one replaces or nothing, then the command.
# Answers "ready", "died" or "late", or "running PID" when another orchestrator was faster.
jar=$1
runtime=$2
tenths=$3
replaced=$4
shift 4
systemctl=/usr/bin/systemctl

# Whether systemd has an enabled unit for this very directory, and this user may start it.
has_unit() {
    [ -d /run/systemd/system ] &&
        $systemctl is-enabled --quiet "$unit" 2>/dev/null &&
        [ "$($systemctl show --property=WorkingDirectory --value "$unit")" -ef "$home" ] &&
        sudo -n -l $systemctl start "$unit" >/dev/null 2>&1
}

start_unit() {
    verb=start
    [ -z "$replaced" ] || verb=restart
    if sudo -n $systemctl $verb "$unit" </dev/null 9>&-; then outcome=ready; else outcome=died; fi
}

is_in_use() {
    for process in /proc/[0-9]*; do
        if [ "$process/exe" -ef "$1" ]; then return 0; fi
    done
    return 1
}

# Arguments: the agent's command. The watchdog process of an earlier agent may still use its runtime.
remove_other_builds() {
    for old in "$agent"/matriarch-*; do
        case $old in "$agent/${jar%.jar}".*) ;; *) rm -f "$old" ;; esac
    done
    for old in "$agent"/cache-*; do
        case "$*" in *"$old/"*) ;; *) rm -rf "$old" ;; esac
    done
    for old in "$agent"/runtime-*; do
        [ "$old" = "$agent/$runtime" ] || is_in_use "$old/bin/java" || rm -rf "$old"
    done
}

# The orchestrator has found the member on this machine, whichever addresses that had before.
rm -f "$agent/local-address"

# Two orchestrators may both think that they have to. The agent does not get the lock, or it would hold it while it lives.
exec 9>"$agent/start.lock"
if command -v flock >/dev/null; then flock -w 10 9 || { echo "another start of this agent hangs" >&2; exit 1; }; fi
for pid in $(agents); do
    [ "$pid" != "$replaced" ] || continue
    echo "running $pid"
    tell_socket
    exit 0
done

if has_unit; then
    start_unit
else
    launch "$replaced" "$@"
    exec 9>&-
    await_agent "$tenths"
fi
echo "$outcome"
case $outcome in
    ready)
        remove_other_builds "$@"
        tell_socket
        ;;
    died) tail -n 5 "$agent/agent.log" | cut -c 1-400 >&2 ;;
esac
