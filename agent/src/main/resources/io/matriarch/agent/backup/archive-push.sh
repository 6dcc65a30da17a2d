#!/bin/sh
# Written by Matriarch; changes made here are lost. PostgreSQL runs it in the data directory: archive-push.sh STANZA FILE
# Each repository has its own spool and its own pgBackRest process. FILE.ok in a spool means that the repository has FILE.
# shellcheck disable=SC3013 # dash, bash and BusyBox have test -nt
set -u
directory=${0%/*} stanza=$1 wal=${2%/*} file=${2##*/}
status=$wal/archive_status

# The agent writes below how many free bytes WAL is dropped, and how many bytes of it may wait even then.
if { read -r least_free most_waiting <"$directory/queue-limit"; } 2>/dev/null &&
    [ $(($(stat -f -c '%a * %S' "$wal/"))) -lt "$least_free" ]; then
    export PGBACKREST_ARCHIVE_PUSH_QUEUE_MAX="$most_waiting"
fi

use() { # REPOSITORY
    config=$directory/repo$1.conf
    [ -e "$directory/repo2.conf" ] || config=$directory/pgbackrest.conf
    spool=$directory/spool/$1/archive/$stanza/out
    locks=$directory/lock/$1
    turn=$directory/push-$1.turn
    read_only=$directory/read-only-$1
}

backrest() { pgbackrest --config="$config" --stanza="$stanza" "$@"; }

# An older mark is of another repository, or of a file of the same name in an earlier data directory.
has() { # FILE
    if [ "$status/$1.ready" -nt "$spool/$1.ok" ] || [ "$config" -nt "$spool/$1.ok" ]; then
        [ ! -e "$spool/$1.ok" ] || rm -f "$spool/$1.ok"
    fi
    [ -e "$spool/$1.ok" ]
}

# The asynchronous push outlives its caller, and would write to the same temporary name as a direct one.
end_asynchronous() {
    set -- "$locks"/*.lock
    [ -e "$1" ] || return 0
    for role in async local; do
        printf '%s\n' /proc/[0-9]*/cmdline | xargs grep -lszFx -e "--config=$config" | xargs -r grep -lszFx "archive-push:$role" |
            cut -d/ -f3 | while read -r pid; do kill -9 "$pid" 2>/dev/null; done
    done
    rm -f "$@"
}

# An empty file stands for a skipped timeline, and must not replace the history that the archive has of that number.
push_directly() { # FILE
    if [ ! -s "$wal/$1" ]; then
        backrest archive-get "$1" "$spool/probed-history"
        probed=$?
        # Only 1 means that the file is absent.
        [ "$probed" -eq 1 ] || return "$probed"
    fi
    [ -e "$spool/$1.error" ] || end_asynchronous
    backrest --no-archive-async archive-push "$wal/$1"
}

# From 2.51 on, pgBackRest takes all waiting files to be as large as the first, so a small one would lift the queue's limit.
# Recovery reads no .backup file, and the agent offers a missing history again.
drop_if_small() { # FILE EXIT_CODE
    case $1 in *.backup | *.history) ;; *) return "$2" ;; esac
    [ "$(printf '%s\n' "$status"/*[0-9A-F].ready | wc -l)" -gt 16 ] || return "$2"
    echo "dropped WAL file '$1' because more than 16 segments wait behind it" >&2
}

push_now() { # FILE
    push_directly "$1" || drop_if_small "$1" $? || return
    touch "$spool/$1.ok" || true
}

# Before any asynchronous push, which takes every ready file without a mark.
push_histories() {
    for ready in "$status"/*.history.ready; do
        name=${ready##*/}
        [ ! -e "$ready" ] || has "${name%.ready}" || push_now "${name%.ready}" || return
    done
}

is_backlogged() {
    grep -qx archive-async=y "$config" || return 1
    set -- "$status"/*.ready
    [ $# -le 1 ] || return 0
    set -- "$locks"/*.lock
    [ -e "$1" ]
}

# The agent creates "full" when a repository would fill a disk of PostgreSQL's, and "read-only-N" for one that is another cluster's.
is_suspended() {
    [ ! -e "$read_only" ] || return 0
    [ -e "$directory/full" ] || return 1
    [ -e "$directory/repo2.conf" ] || return 0
    ! grep -q '^repo.-type=' "$config" || return 1
    device=$(stat -L -c %d "$(sed -n 's/^repo.-path=//p' "$config")") || return 0
    stat -L -c %d . "$wal" | grep -qx "$device"
}

# A single file is pushed directly: the asynchronous process is polled for, which would lengthen every shutdown.
push() { # REPOSITORY
    use "$1"
    ! is_suspended || return 0
    # One caller at a time: that of a crashed server may still run. The asynchronous process closes the descriptor.
    { flock -w 60 9 && push_locked; } 9<>"$turn"
}

push_locked() {
    if ! { [ -d "$spool" ] || mkdir -p "$spool"; }; then
        push_now "$file"
    elif has "$file" || is_backlogged; then
        # Before 2.59 only the direct push counts the files that wait behind a failing one towards the queue's limit.
        push_histories && { backrest archive-push "$wal/$file" || is_suspended || push_now "$file"; }
    else
        push_now "$file"
    fi
}

# PostgreSQL offers no further file until both repositories have this one. The one that has it gets the rest meanwhile.
push_ahead() {
    for repository in 1 2; do
        use "$repository"
        if ! is_suspended && has "$file"; then { flock -n 9 && push_histories && push_next; } 9<>"$turn"; fi
    done
} >/dev/null 2>&1

push_next() {
    for ready in "$status"/*.ready; do
        name=${ready##*/}
        if [ -e "$ready" ] && ! has "${name%.ready}"; then
            backrest --archive-timeout=1 --archive-push-queue-max=1PiB archive-push "$wal/${name%.ready}"
            break
        fi
    done
}

keep_pushing_ahead() {
    trap exit TERM
    while kill -0 $$; do
        (cd / && exec sleep 1) &
        wait $!
        push_ahead
    done
} >/dev/null 2>&1

if [ -e "$directory/repo2.conf" ]; then
    keep_pushing_ahead &
    ahead=$!
    push 2 &
    second=$!
    push 1
    code=$?
    wait "$second" || code=$?
    kill "$ahead"
    wait "$ahead"
    # Also with every 16th file of a backlog: else a slow repository lets the batches of the other outgrow the queue's limit.
    if [ "$code" -ne 0 ] || { [ "${file%0}" != "$file" ] && is_backlogged; }; then push_ahead; fi
else
    push 1
    code=$?
fi
# The agent may offer the file again, for instance after it was dropped from a full queue.
[ "$code" -ne 0 ] || rm -f "$directory"/spool/[12]/archive/"$stanza/out/$file.ok"
exit "$code"
