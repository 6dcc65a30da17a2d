# The work of `adopt` and `release` on one host. Arguments: the text of handover_patroni.py, the host's address, PostgreSQL's port, the
# declared data directory or nothing, an action, then what the action says. Every action may be repeated. No command may read stdin: it is this script.
# shellcheck shell=sh disable=SC2154,SC2034,SC3013 # variables are shared with common.sh; every sh has -ef
helper=$1
address=$2
port=$3
declared=$4
action=$5
shift 5
adopted=$home/adopted
cd / || exit 1
# An action goes on to its end when the orchestrator dies.
trap '' HUP

fail() {
    echo "$*" >&2
    exit 1
}

# Processes of this user whose command line holds $1. Another network namespace is another host.
candidates() {
    network=$(readlink /proc/self/ns/net)
    grep -laF -- "$1" /proc/[0-9]*/cmdline 2>/dev/null | while read -r file; do
        process=${file%/cmdline}
        if [ "$(readlink "$process/ns/net" 2>/dev/null)" = "$network" ]; then echo "${process#/proc/}"; fi
    done
}

first_words() { tr '\0' '\n' 2>/dev/null <"/proc/$1/cmdline" | head -n "$2"; }

lock_line() { sed -n "$2p" "/proc/$1/cwd/postmaster.pid" 2>/dev/null; }

# Sets $postmaster, $data, $bin and $socket. Of several servers on the port, the one that listens on the address is meant.
find_server() {
    postmaster=
    case $action in survey | software | save) ;; *) declared=$data ;; esac
    for pid in $(candidates post); do
        if [ "$(lock_line "$pid" 1)" != "$pid" ] || [ "$(lock_line "$pid" 4)" != "$port" ]; then continue; fi
        if [ -n "$declared" ] && [ ! "/proc/$pid/cwd" -ef "$declared" ]; then continue; fi
        if [ -z "$postmaster" ] || [ "$(lock_line "$pid" 6)" = "$address" ]; then postmaster=$pid; fi
    done
    [ -n "$postmaster" ] || fail "no PostgreSQL of the user $(id -un) runs on port $port${declared:+ in $declared}"
    data=$(readlink "/proc/$postmaster/cwd")
    bin=$(dirname "$(readlink "/proc/$postmaster/exe")")
    socket=$(lock_line "$postmaster" 5)
    case $socket in
        /*) ;;
        '' | @*) fail "PostgreSQL has no unix socket in the file system (unix_socket_directories)" ;;
        *) socket=$data/$socket ;;
    esac
}

# Runs the SQL on stdin as the superuser. Arguments go to psql. Ends after $within seconds, if that is set.
sql() {
    PGOPTIONS='-c synchronous_commit=local -c statement_timeout=30s -c search_path=pg_catalog -c standard_conforming_strings=on' \
        ${within:+timeout "$within"} "$bin/psql" -XAtqw -v ON_ERROR_STOP=1 -h "$socket" -p "$port" -U postgres -d postgres "$@"
}

needs_password() { ! echo 'select 1' | PGPASSWORD='' PGPASSFILE=/nonexistent sql >/dev/null 2>&1; }

log_in() {
    find_server
    if needs_password; then
        PGPASSWORD=$(patroni password)
        export PGPASSWORD
    fi
}

patronis() {
    for pid in $(candidates patroni); do
        if first_words "$pid" 1 | grep -q python && first_words "$pid" 3 | grep -qE '(^|/)patroni(\.py)?$'; then echo "$pid"; fi
    done
}

# Runs an action of the helper with Patroni's own interpreter. Prints nothing where Patroni neither runs nor was saved.
patroni() {
    running=$(patronis)
    if [ -n "$running" ]; then
        first=$(echo "$running" | head -n 1)
        python=$(first_words "$first" 1)
        case $python in /*) ;; *) python=$(readlink "/proc/$first/exe") ;; esac
    elif [ -s "$adopted/patroni.python" ] && [ "$action" != survey ]; then
        python=$(cat "$adopted/patroni.python")
    else
        return 0
    fi
    # shellcheck disable=SC2086 # a list of numbers
    "$python" -c "$helper" "$1" "$data" "$adopted" $running </dev/null
}

# Every parameter that the configuration files or the command line set, and those that the agent has to know in any case.
SETTINGS="select distinct on (altered, name) name, setting, altered from (
    select lower(name) as name, setting, sourcefile like '%/postgresql.auto.conf' as altered, seqno from pg_file_settings
        where name is not null and lower(name) not in (select name from pg_settings where source = 'command line')
    union all select name, current_setting(name), false, 1000000 from pg_settings
        where source = 'command line' or name in ('data_directory', 'hba_file', 'ident_file')
    union all select lower(name), current_setting(name), false, 0 from pg_settings
        where (context = 'postmaster' and source = 'configuration file') or name in ('max_connections', 'max_locks_per_transaction',
            'max_prepared_transactions', 'max_wal_senders', 'max_worker_processes', 'unix_socket_directories', 'listen_addresses')
    ) all_of_them order by altered, name, seqno desc"

setting() { echo "select current_setting(:'name')" | sql -v name="$1"; }

describe_server() {
    sql <<SQL || exit 1
select 'postgres ' || jsonb_build_object(
    'standby', pg_is_in_recovery(),
    'system', (select system_identifier::text from pg_control_system()),
    'timeline', case when pg_is_in_recovery() then coalesce((select received_tli from pg_stat_wal_receiver), 0)
        else ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int end,
    'locale', (select datcollate from pg_database where datname = 'postgres'),
    'current', (select jsonb_object_agg(lower(name), current_setting(name)) from pg_settings),
    'configured', (select jsonb_object_agg(name, setting) from ($SETTINGS) s where not altered),
    'commandLine', array(select name from pg_settings where source = 'command line'),
    'errors', array(select format('%s line %s: %s', sourcefile, sourceline, error) from pg_file_settings
                        where error is not null and error !~ 'could not be applied|without restarting'
                    union all select format('pg_hba.conf line %s: %s', line_number, error) from pg_hba_file_rules
                        where error is not null and error !~ 'SSL is disabled'),
    'hba', pg_read_file(current_setting('hba_file')),
    'slots', array(select jsonb_build_object('name', slot_name, 'logical', slot_type = 'logical') from pg_replication_slots where not temporary),
    'roles', array(select jsonb_build_object('name', rolname, 'superuser', rolsuper, 'hasPassword', rolpassword is not null,
                       'verifier', case when rolname = 'dbuser_monitor' then rolpassword end) from pg_authid),
    'upstream', (select sender_host from pg_stat_wal_receiver where status = 'streaming'),
    'upstreamPort', (select sender_port from pg_stat_wal_receiver),
    'databases', (select jsonb_object_agg(datname, datconnlimit) from pg_database where datallowconn and not datistemplate and datconnlimit > -2),
    'user', (select substring(conninfo from 'user=([^ ]+)') from pg_stat_wal_receiver))::text
SQL
}

# What keeps the agent from writing the configuration, from rewinding, or from being the only one to start PostgreSQL.
describe_host() {
    [ -z "$(agents)" ] || echo "problem an agent of Matriarch already runs in $home"
    for name in config_file hba_file ident_file; do
        directory=$(dirname "$(setting $name)")
        [ -w "$directory" ] || echo "problem $(id -un) cannot write to $directory, the directory of $name"
    done
    [ -w "$(dirname "$data")" ] || echo "problem $(id -un) cannot write to $(dirname "$data"), which a rewind or a clone requires"
    nearest=$home
    while [ ! -e "$nearest" ]; do nearest=$(dirname "$nearest"); done
    [ -w "$nearest" ] || echo "problem $(id -un) cannot create $home (matriarch.node.base-directory); run matriarch prepare"
    [ "$(id -un)" = postgres ] || ! needs_password || echo "problem $(id -un) needs a password to log in as postgres on the unix socket"
    for tool in repmgrd pg_autoctl stolon-keeper pacemakerd; do
        ! grep -qsx "$tool" /proc/[0-9]*/comm || echo "problem $tool runs on this host and could promote a standby; stop and disable it"
    done
    unit=$(sed -n 's|.*/\(postgres[^/@]*\.service\)$|\1|p' "/proc/$postmaster/cgroup" | head -n 1)
    if [ -n "$unit" ] && systemctl is-enabled --quiet "$unit" </dev/null 2>/dev/null; then
        echo "problem $unit would start a former primary at boot; run systemctl disable $unit, without --now"
    fi
}

# Where Patroni is another user's, its process cannot be examined.
describe_patroni() {
    found=$(patroni describe) || exit 1
    if [ -n "$found" ]; then
        printf 'patroni %s\n' "$found"
    elif [ -e "$data/patroni.dynamic.json" ] && grep -sx patroni /proc/[0-9]*/comm | while IFS=: read -r file _; do
        [ -O "$file" ] || echo other
    done | grep -q other; then
        echo "problem Patroni runs as another user than $(id -un)"
    fi
}

pooler_setting() { # PID NAME
    { cd "/proc/$1/cwd" && sed -n "s/^$2 *= *\([A-Za-z0-9_., ]*[A-Za-z0-9_]\).*/\1/p" "$(first_words "$1" 9 | grep '\.ini$')"; } 2>/dev/null </dev/null | tail -n 1
}

# The pool mode and the ignored startup parameters of each PgBouncer that this user runs.
describe_poolers() {
    for pid in $(candidates pgbouncer); do
        grep -qsx pgbouncer "/proc/$pid/comm" || continue
        mode=$(pooler_setting "$pid" pool_mode)
        echo "pooler ${mode:-session} $(pooler_setting "$pid" ignore_startup_parameters)"
    done
}

# Programs that follow Patroni's keys. They run as root, so their network namespace shows only in the inodes of /proc/net.
describe_readers() {
    grep -sxE 'vip-manager|confd' /proc/[0-9]*/comm | while IFS=: read -r file name; do
        [ "$(stat -c %i "${file%/comm}/net/dev" 2>/dev/null)" != "$(stat -c %i /proc/self/net/dev)" ] || echo "reader $name"
    done
}

# A name may be known only on the hosts.
describe_upstream() {
    upstream=$(echo 'select sender_host from pg_stat_wal_receiver' | sql)
    { getent ahostsv4 "$upstream" || getent ahosts "$upstream"; } | sed -n '1s/\([^ ]*\).*/upstream \1/p'
}

survey() {
    log_in
    describe_server
    describe_host
    describe_patroni
    describe_poolers
    describe_upstream
    describe_readers
    passfile=$(setting primary_conninfo | sed -n "s/.*passfile='\{0,1\}\([^' ]*\).*/\1/p")
    [ ! -r "${passfile:=$HOME/.pgpass}" ] || sed 's/^/pgpass /' "$passfile"
}

# Only reads. Arguments: the two texts of SoftwareQuery. Names of databases are percent-encoded, so that neither sh nor libpq interprets them.
software() {
    within=10
    end=$(($(date +%s) + 20))
    log_in
    echo "select 'primary' where not pg_is_in_recovery()" | sql || exit 1
    names=$(PGCLIENTENCODING=SQL_ASCII sql -c "select regexp_replace(encode(namesend(datname), 'hex'), '..', '%\\&', 'g') from ($1) d" </dev/null) || exit 1
    for name in $names; do
        [ "$(date +%s)" -lt "$end" ] || { echo "unanswered $name" && return; }
        printf '%s\n' "set role none; set jit = off; set statement_timeout = '${within}s';" "$2" '\gexec' |
            sql -d "postgresql:///$name" -v ON_ERROR_STOP=0 -v VERBOSITY=sqlstate -v ECHO=errors 2>&1 || echo "unanswered $name"
    done
}

# Puts an earlier adoption aside, and saves how Patroni runs. No agent may start on these data before prepare().
save() {
    find_server
    [ ! -d "$adopted" ] || { rm -rf "$adopted.previous" && mv "$adopted" "$adopted.previous"; } || exit 1
    mkdir -p "$adopted" && : >"$home/released" && ln -sfn "$data" "$home/pgdata" && patroni save
}

capture() { # FILE ALTERED
    sql >"$adopted/$1.new" <<SQL && mv "$adopted/$1.new" "$adopted/$1"
select format('%s = ''%s''', name, replace(replace(replace(setting, '\\', '\\\\'), '''', ''''''), E'\\n', '\\n'))
    from ($SETTINGS) s where altered = $2
SQL
}

copy_if_there() { [ ! -e "$1" ] || cp -pL "$1" "$2"; }

save_originals() {
    rm -rf "$adopted/original.new" && mkdir "$adopted/original.new" &&
        copy_if_there "$config_file" "$adopted/original.new/postgresql.conf" &&
        copy_if_there "$hba_file" "$adopted/original.new/pg_hba.conf" &&
        copy_if_there "$ident_file" "$adopted/original.new/pg_ident.conf" &&
        copy_if_there "$data/postgresql.auto.conf" "$adopted/original.new/postgresql.auto.conf" &&
        copy_if_there "$start_conf" "$adopted/original.new/start.conf" &&
        mv "$adopted/original.new" "$adopted/original"
}

read_paths() {
    { read -r config_file && read -r hba_file && read -r ident_file; } <"$adopted/paths" || exit 1
    start_conf=$(dirname "$config_file")/start.conf
}

replace_file() { # FILE [MODE], from stdin
    cat >"$1.matriarch" && chmod "${2:-600}" "$1.matriarch" && sync "$1.matriarch" && mv -f "$1.matriarch" "$1" && sync "$(dirname "$1")"
}

# Saves the configuration for the agent and for a release. Arguments: the former members' replication slots.
prepare() {
    log_in
    { setting config_file && setting hba_file && setting ident_file; } >"$adopted/paths" || exit 1
    setting data_directory >"$adopted/data-directory" || exit 1
    read_paths
    [ -d "$adopted/original" ] || save_originals || exit 1
    copy_if_there "$adopted/original/pg_hba.conf" "$adopted/pg_hba.conf" &&
        copy_if_there "$adopted/original/pg_ident.conf" "$adopted/pg_ident.conf" &&
        capture altered.conf true && capture settings.conf false || exit 1
    echo "$@" >"$adopted/slots"
    if needs_password; then
        { echo 'local all postgres peer' && cat "$adopted/pg_hba.conf"; } | replace_file "$hba_file" && kill -HUP "$postmaster" || exit 1
    fi
    # Debian would start a former primary at boot.
    [ ! -e "$start_conf" ] || echo manual | replace_file "$start_conf" 644 || exit 1
    if [ ! "$home/sockets" -ef "$socket" ]; then
        [ -L "$home/sockets" ] || [ ! -d "$home/sockets" ] || rmdir "$home/sockets" || exit 1
        ln -sfn "$socket" "$home/sockets" || exit 1
    fi
    rm -f "$home/released" "$agent/config.json" "$agent/state.json" "$agent/etcd.json"
    sync "$home" "$adopted" "$adopted"/*.conf "$adopted/data-directory" "$adopted/paths" "$adopted/slots" "$adopted"/original/*
}

# SIGKILL, because only a Patroni that exits by itself can stop PostgreSQL. A unit would be restarted then, so systemd stops that one.
stop_patroni() {
    { read -r pid && read -r unit; } <"$adopted/patroni.running" || return 0
    if [ -n "$unit" ]; then
        sudo -n systemctl disable --now "$unit" </dev/null && { sync /etc/systemd/system/*.wants || true; }
    else
        kill -KILL "$pid"
    fi
}

# Drops those of the named slots that are not in use. A standby cannot drop one that PostgreSQL synchronizes, and needs not.
drop_slots() {
    echo "select pg_drop_replication_slot(slot_name) from pg_replication_slots slot
        where not (pg_is_in_recovery() and to_jsonb(slot) @> jsonb_build_object('synced', true))
        and not active and slot_name = any (string_to_array(:'names', ' '))" | sql -v names="$*" >/dev/null
}

# On a host that the adoption has gone on without. A server that does not answer must not keep its agent from starting.
drop_former_slots_late() {
    if (find_server) 2>/dev/null; then
        (log_in && drop_slots "$(cat "$adopted/slots")") || true
    else
        tr ' ' '\n' <"$adopted/slots" | grep -x '[a-z0-9_]\{1,\}' | while read -r slot; do rm -rf "$data/pg_replslot/$slot"; done
    fi
}

# The watchdog process would kill a primary whose agent has gone, so it goes right after the agent. With the argument "stand-in", prints
# whether the member's keys in etcd are in use afterwards.
stop_agent() {
    [ -d "$home" ] || return 0
    if [ "${1:-}" = stand-in ]; then
        found=$(patroni running)
        # An agent that does not answer has no answers to keep.
        [ -n "$found" ] || [ -e "$adopted/stand-in" ] || [ -z "$(agents)" ] || patroni stand-in || true
        if [ -n "$found" ] || grep -qs keys "$adopted/stand-in"; then echo "keys kept"; fi
    fi
    : >>"$home/released" && rm -f "$agent/service.sh" "$adopted/takeover.json" && sync "$home" || exit 1
    kill_agents || fail "the agent cannot be killed"
    kill_deadmen
    rm -f "$agent/config.json" "$agent/state.json" "$agent/etcd.json" "$agent/agent.sock" "$agent/socket-path" "$agent/agent.pid"
}

# During a release neither an agent nor a paused Patroni starts a server that has crashed.
start_if_stopped() {
    if [ -e "$home/released" ] && ! (find_server) 2>/dev/null; then
        program=$(sed 's/ ".*//' "$data/postmaster.opts") && options=$(sed 's/^[^"]*//' "$data/postmaster.opts") &&
            "$(dirname "$program")/pg_ctl" start -s -t 200 -D "$data" -o "$options" -l "$home/postgres.log" </dev/null
    fi
    find_server
}

# Takes out what only makes sense under an agent: no restart after a crash, and a standby that would wait for ever once promoted.
leave_alone() { # [async]
    # No agent would lift a refusal of writes.
    rm -f "$home/disk.conf" "$home/disk.json"
    for place in "$home/" "$data/../" "$data/pg_wal/../" "$data/pgsql_tmp." "$data/pg_wal/pgsql_tmp."; do
        rm -f "$place${home##*/}.reserve"
    done
    rm -rf "$data/matriarch.adopted"
    # In a standby cluster the agent gives the WAL receiver its password only for one connection.
    [ -s "$home/secrets/pgpass" ] || [ ! -s "$home/secrets/pgpass-programs" ] || cp "$home/secrets/pgpass-programs" "$home/secrets/pgpass" || exit 1
    if [ -e "$adopted/original/start.conf" ]; then
        read_paths
        replace_file "$start_conf" 644 <"$adopted/original/start.conf" || exit 1
    fi
    if grep -qs '^matriarch\.parameters = ' "$data/postgresql.conf"; then
        sed -i -e '/^restart_after_crash = /d' -e '/ # while a disk fills$/d' -e '/ # consumers wait for these$/d' \
            -e '/^matriarch\.given_up = /d' -e "/given-up\.conf'\$/d" \
            -e '/^synchronous_standby_names = .*"nobody"/d' "$data/postgresql.conf" || exit 1
        [ "${1:-}" != async ] || sed -i '/^synchronous_standby_names = /d' "$data/postgresql.conf" || exit 1
        find_server
        kill -HUP "$postmaster"
    fi
}

REPLICATION='^[[:space:]]*(primary_conninfo|primary_slot_name|synchronous_standby_names)[[:space:]=]'

restore_file() { # NAME PATH
    [ -e "$adopted/original/$1" ] || return 0
    mode=$(stat -c %a "$adopted/original/$1")
    replace_file "$2" "$mode" <"$adopted/original/$1" || exit 1
    [ "$2" -ef "$data/$1" ] || rm -f "$data/$1"
}

# Reverses prepare(), before any agent has started.
undo_prepare() {
    [ -d "$adopted/original" ] && [ -e "$adopted/takeover.json" ] || return 0
    : >"$home/released" || exit 1
    read_paths
    restore_file pg_hba.conf "$hba_file"
    [ ! -e "$adopted/original/start.conf" ] || replace_file "$start_conf" 644 <"$adopted/original/start.conf" || exit 1
    rm -f "$adopted/takeover.json"
    (find_server && kill -HUP "$postmaster") 2>/dev/null || true
}

# Puts the original files back, with today's replication settings: the roles may have changed.
restore() {
    [ -d "$adopted/original" ] || return 0
    read_paths
    restore_file pg_hba.conf "$hba_file"
    restore_file pg_ident.conf "$ident_file"
    found=$(patroni running) || exit 1
    [ -z "$found" ] || return 0
    if [ ! -e "$adopted/replication.conf" ]; then
        current=$data/postgresql.conf
        [ -e "$current" ] || current=$config_file
        { grep -aE "$REPLICATION" "$current" || true; } | replace_file "$adopted/replication.conf" || exit 1
    fi
    { grep -avE "$REPLICATION" "$adopted/original/postgresql.conf"; cat "$adopted/replication.conf"; } |
        replace_file "$config_file" "$(stat -c %a "$adopted/original/postgresql.conf")" || exit 1
    if [ ! "$config_file" -ef "$data/postgresql.conf" ]; then
        # A server that the agent has started reads this one.
        echo "include '$config_file'" | replace_file "$data/postgresql.conf" || exit 1
    fi
}

# On the primary. Arguments: whether the passwords were rotated, then the slots of Patroni's members.
restore_primary() {
    log_in
    [ "$1" = false ] || { logins=$(patroni logins) && printf '%s\n' "$logins" | sql; } || exit 1
    shift
    echo "select pg_create_physical_replication_slot(name, true) from unnest(string_to_array(:'names', ' ')) name
        where name not in (select slot_name from pg_replication_slots)" | sql -v names="$*" >/dev/null || exit 1
    clear_failover_flags
    patroni reset
}

# Patroni copies no slot that has this flag. Without sync_replication_slots nothing else would.
clear_failover_flags() {
    flagged=$(echo "select slot_name from pg_replication_slots s where (to_jsonb(s) ->> 'failover')::bool and wal_status <> 'lost'
        and not current_setting('sync_replication_slots', true)::bool" | sql) || exit 1
    for slot in $flagged; do
        # The command waits for the slot, and so gets it before the consumer is back.
        printf '%s\n' "select pg_terminate_backend(active_pid) from pg_replication_slots where slot_name = '$slot';" \
            "ALTER_REPLICATION_SLOT \"$slot\" (FAILOVER false);" |
            within=30 sql -d 'dbname=postgres replication=database' >/dev/null || exit 1
    done
}

streams_for_patroni() {
    [ "$(echo "select not pg_is_in_recovery() or current_setting('recovery_min_apply_delay') <> '0' or exists (
        select from pg_stat_wal_receiver where status = 'streaming' and strpos(conninfo, :'secrets') = 0)" | sql -v secrets="$home/secrets")" = t ]
}

start_patroni() { # [leader]
    patroni "start${1:+-$1}" || exit 1
    log_in
    tries=300
    until streams_for_patroni; do
        tries=$((tries - 1))
        [ "$tries" -gt 0 ] || fail "Patroni runs, but the standby does not stream with its settings yet"
        sleep 0.2
    done
}

case $action in
    survey) survey ;;
    software) software "$@" ;;
    save) save ;;
    prepare) prepare "$@" ;;
    pause-patroni) find_server && patroni pause ;;
    undo-pause) [ ! -e "$adopted/patroni.json" ] || patroni undo ;;
    check-patroni) patroni check >"$adopted/patroni.running" ;;
    find-patroni) patroni find >"$adopted/patroni.running" ;;
    stop-patroni) stop_patroni ;;
    undo-prepare) undo_prepare ;;
    probe) find_server ;;
    start-if-stopped) start_if_stopped ;;
    is-stopped) ! (find_server) 2>/dev/null ;;
    is-standby) [ -e "$data/standby.signal" ] || fail "$data has no standby.signal" ;;
    make-release-final) echo final >"$home/released" && sync "$home/released" ;;
    is-release-reversible) [ ! -s "$home/released" ] || fail "the primary's agent may have been stopped" ;;
    allow-agent) rm -f "$home/released" "$adopted/stand-in" ;;
    drop-former-slots-late) drop_former_slots_late ;;
    drop-former-slots) log_in && drop_slots "$(cat "$adopted/slots")" ;;
    drop-slots) log_in && drop_slots "$@" ;;
    list-slots) log_in && echo "select 'slot ' || slot_name from pg_replication_slots where not temporary" | sql ;;
    saved-patroni) [ ! -e "$adopted/patroni.json" ] || { found=$(patroni saved) && printf 'patroni %s\n' "$found"; } ;;
    stop-agent) stop_agent "$@" ;;
    leave-alone) leave_alone "$@" ;;
    restore) restore ;;
    restore-primary) restore_primary "$@" ;;
    reset-patroni) patroni reset ;;
    start-patroni) start_patroni "$@" ;;
    start-patroni-without-primary) patroni start ;;
    resume-patroni) patroni resume ;;
    *) fail "unknown action $action" ;;
esac
