#!/bin/sh
# Tries a backup repository with the pgBackRest configuration on stdin. Arguments: INSTANCE_DIRECTORY STANZA read|write
# Answers are lines "key value".
set -u
umask 077
export LC_ALL=C
home=$1 stanza=$2 mode=$3
scratch=$(mktemp -d) || exit
trap 'rm -rf "$scratch"' EXIT
trap 'exit 1' HUP INT PIPE TERM
cd "$scratch" && cat >config || exit

backrest() { streamed "$@" >output; }
streamed() {
    timeout 15 pgbackrest --config="$scratch/config" --io-timeout=3 --log-level-console=off --log-level-stderr=error \
        --log-level-file=off --no-log-timestamp "$@" 2>errors
}
# Later versions print an error in the options to stdout.
fail() { # EXIT_CODE
    if [ "$1" -eq 124 ]; then
        store=$(sed -En 's/^repo1-.*-(endpoint|host)=//p' config | tail -n 1)
        printf 'error %s did not answer within 15 s\n' "${store:-the store}"
    else
        printf 'error %s\n' "$(cat errors output | head -n 3 | tr '\n' ' ')"
    fi
    exit 0
}
parameter() { # NAME
    cat "$data/postgresql.conf" "$data/postgresql.auto.conf" 2>/dev/null | sed -n "s/^$1 = '\(.*\)'$/\1/p" | tail -n 1
}

data=$(readlink "$home/pgdata") || data=$home/data
case $(parameter archive_mode):$(parameter archive_command) in
    :* | off:* | *: | *:true | *:/bin/true | *:/usr/bin/true) ;;
    *) echo archives ;;
esac

command -v pgbackrest >/dev/null || exit 0
echo "version $(pgbackrest version)"

if grep -Eq '^repo1-type=(s3|azure|gcs|sftp)$' config; then
    remote=yes
else
    remote=
    grep -q '^repo1-path=' config || printf 'repo1-path=%s/backup\n' "$home" >>config
    path=$(sed -n 's/^repo1-path=//p' config)
    for directory in "$path/archive/$stanza" "$path/backup/$stanza"; do
        while [ ! -e "$directory" ]; do directory=$(dirname "$directory"); done
        if ! { [ -d "$directory" ] && [ -w "$directory" ] && [ -x "$directory" ]; }; then
            echo "error $(id -un) cannot write to $directory"
            exit 0
        fi
    done
    echo "kilobytes $(timeout 5 du -csk "$path/archive/$stanza" "$path/backup/$stanza" 2>/dev/null | sed -n 's/[[:space:]]*total$//p')"
fi

# backup.info grows with the square of a chain of backups, so it is read as a stream. "info" would load it whole.
for copy in '' .copy; do
    { streamed repo-get "backup/$stanza/backup.info$copy"; echo $? >code; } | tr , '\n' |
        grep -aE '^db-system-id=|[FDI]=\{|^"backup-(error":true|timestamp-stop":)' >catalog
    if [ "$(cat code)" -eq 124 ]; then
        [ -s catalog ] || fail 124
        streamed repo-get "archive/$stanza/archive.info" >catalog || fail $?
        unlisted=',"unlisted":true'
    fi
    system=$(sed -n 's/^db-system-id=//p' catalog)
    if [ "$system" ] || [ "$(cat code)" -eq 49 ]; then break; fi # 49: the store cannot be reached
done
if [ "$system" ]; then
    printf 'info [{"db":[{"system-id":%s}]%s}]\n' "$system" "${unlisted:-}"
    # LABEL,END,DAMAGED for each backup. The keys of the JSON are sorted.
    printf 'backups %s\n' "$(awk -F '[=:]' '
        /^[0-9]/ { label = $1; damaged = 0 }
        /^"backup-error"/ { damaged = 1 }
        /^"backup-timestamp-stop"/ { printf "%s,%s,%d ", label, $2, damaged }' catalog)"
    if [ "$mode" = read ]; then
        newest=archive/$stanza/$(streamed repo-ls --filter='^[0-9.]+-[0-9]+$' "archive/$stanza" | sort -t - -k 2n | tail -n 1)
        newest=$newest/$(streamed repo-ls --filter='^[0-9A-F]{16}$' "$newest" | tail -n 1)
        echo "archived $(streamed repo-ls --output=json "$newest" | tr ',}' '\n' | sed -n 's/^"time"://p' | sort -n | tail -n 1)"
    fi
else
    backrest --stanza="$stanza" --output=json info || fail $?
    # With a wrong passphrase, the message quotes random bytes.
    printf 'info %s\n' "$(tr -cd ' -~' <output)"
    ! grep -q '"code":99' output || exit 0
fi

# A command checks only its own options. These two fail in any case, and with 27 or 31 to 37 because of an option.
for command in backup archive-push; do
    backrest --stanza=matriarch.probe --pg1-path="$scratch/none" --lock-path="$scratch" "$command"
    case $? in 27 | 3[1-7]) fail 1 ;; esac
done

if [ "$remote" ] && [ "$mode" = write ]; then
    echo probe | backrest repo-put "matriarch-probe-${home##*/}"
    code=$?
    # 48 is an unknown command: from 2.60 on, pgBackRest writes nothing without a server.
    case $code in 0 | 48) ;; *) fail $code ;; esac
    backrest repo-rm "matriarch-probe-${home##*/}"
fi
exit 0
