# One step of a host's maintenance: HOME OPERATION check|command|upgrade|reboot start|await
# It may be repeated at any time, and prints "done", "running" or "failed WHY".
# shellcheck shell=sh
set -eu
program=/usr/local/sbin/matriarch-maintain
directory=$1/maintenance/$2
action=$3

# The command runs once and outlives this session. The lock is held for as long as it runs.
run_command() {
    exec 9>>lock
    if ! flock -n 9; then
        echo running
    elif [ "$(cat status 2>/dev/null)" = 0 ]; then
        echo "done"
    elif [ -s status ]; then
        echo "failed the command exited with $(cat status); see $directory/log on that host"
    elif [ -e log ]; then
        echo "failed the command was interrupted; see $directory/log on that host"
    else
        : >log
        sync log . .. ../..
        # shellcheck disable=SC2016 # for the inner shell
        setsid -f sh -c 'sudo -n "$@" 9>&-; echo $? >status; sync status .' sh "$program" "$action" </dev/null >log 2>&1
        echo running
    fi
}

# The session dies with the host, so only another boot ID proves the reboot.
reboot_host() {
    now=$(cat /proc/sys/kernel/random/boot_id)
    if [ ! -s boot ]; then
        echo "$now" >boot
        sync boot .
    fi
    if [ "$(cat boot)" != "$now" ]; then
        echo "done"
    elif [ -e rebooting ] || { sudo -n "$program" reboot; } >>log 2>&1 || ! systemctl is-system-running | grep -qx 'starting\|running\|degraded\|maintenance'; then
        : >rebooting
        echo running
    else
        echo "failed the reboot was refused; see $directory/log on that host"
    fi
}

if [ "$action" = reboot ]; then begun=boot; else begun=log; fi
if [ "$action" = check ]; then
    sudo -n "$program" check 2>/dev/null && echo "done" || echo "failed sudo does not run $program; run matriarch prepare"
elif [ "$4" = await ] && [ ! -e "$directory/$begun" ]; then
    echo "done"
else
    umask 077
    mkdir -p "$directory"
    cd "$directory"
    if [ "$action" = reboot ]; then reboot_host; else run_command; fi
fi
