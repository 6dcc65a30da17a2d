#!/bin/sh
# One step of `matriarch prepare`, run as root. Arguments: the step's name, then its own. Each step can be repeated.
set -eu
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
export LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
unset LANGUAGE
umask 022
cd /

has_systemd() { [ -d /run/systemd/system ]; }
apt_get() { apt-get -q -y -o DPkg::Lock::Timeout=300 -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold "$@"; }
apt_install() { apt_get install --no-install-recommends --no-remove --no-upgrade "$@"; }

apt_failed() { # LOG
    grep '^E: ' "$1" >&2 || tail -n 3 "$1" >&2
    exit 1
}

# Changes nothing: where the host's package lists lack the packages, it tries fresh ones in a temporary directory.
check_packages() {
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    set -- --simulate -o "Dir::Cache=$work" "$@"
    apt_install "$@" >"$work/log" 2>&1 && return
    chmod 755 "$work"
    mkdir -p "$work/lists/partial"
    apt_get update -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work" >"$work/log" 2>&1 || true
    apt_install -o "Dir::State::Lists=$work/lists" "$@" >>"$work/log" 2>&1 || apt_failed "$work/log"
}

# The package "postgresql" can depend on an untested version, and lets apt autoremove take that once it has moved on.
newest_tested_postgresql() {
    for major in $(seq @NEWEST_POSTGRES@ -1 14); do
        if apt-cache policy "^postgresql-$major\$" | grep -q 'Candidate: [0-9]'; then echo "postgresql-$major" && return; fi
    done
    refuse "apt offers no PostgreSQL from 14 to @NEWEST_POSTGRES@; set pg_version to install another"
}

# The masks come first: Debian starts a service when it installs it.
install_packages() { # "UNIT..." PACKAGE...
    if has_systemd; then
        for unit in $1; do [ -e "/etc/systemd/system/$unit" ] || systemctl mask --quiet "$unit"; done
    fi
    shift
    case " $* " in
        *" postgresql"*)
            mkdir -p /etc/postgresql-common/createcluster.d
            echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/matriarch.conf
            ;;
    esac
    log=/var/log/matriarch-prepare.log
    # An unrelated source may fail to update; the installation shows whether that matters.
    apt_get update >"$log" 2>&1 || true
    for package in "$@"; do
        shift
        [ "$package" != postgresql ] || package=$(newest_tested_postgresql)
        set -- "$@" "$package"
    done
    apt_install "$@" >>"$log" 2>&1 || apt_failed "$log"
}

create_account() { # USER
    getent passwd "$1" >/dev/null || useradd --system --user-group --create-home --home-dir "/var/lib/$1" --shell /bin/sh "$1"
}

authorize_key() { # USER KEY
    # Without PAM, sshd refuses a locked account. "*" is not locked and matches no password.
    case $(getent shadow "$1" | cut -d: -f2) in '!' | '!!' | '!*') usermod -p '*' "$1" ;; esac
    # As the user, so that root follows no link in that home directory.
    # shellcheck disable=SC2016 # for the inner shell
    runuser -u "$1" -- sh -eu -c '
        umask 077
        mkdir -p "$1/.ssh"
        file=$1/.ssh/authorized_keys
        [ ! -s "$file" ] || [ -z "$(tail -c 1 "$file")" ] || echo >>"$file"
        grep -sqxF "$2 matriarch" "$file" || echo "$2 matriarch" >>"$file"
    ' sh "$(getent passwd "$1" | cut -d: -f6)" "$2"
}

refuse() {
    echo "$1" >&2
    exit 1
}

# Changes to a directory one name at a time, and creates what is missing. It follows a link only where root alone can replace it.
enter_directory() { # ABSOLUTE_PATH
    rest=$1
    links=0
    while [ -n "$rest" ]; do
        name=${rest%%/*}
        rest=${rest#"$name"}
        rest=${rest#/}
        here=$(env pwd -P)
        if [ -L "./$name" ]; then
            links=$((links + 1))
            if [ $links -gt 40 ] || [ -n "$(find . -maxdepth 0 \( ! -user root -o -perm /022 \))" ]; then
                refuse "${here%/}/$name is a link that another user than root can change; create $1 and set its owner yourself"
            fi
            rest=$(readlink "./$name")/$rest
            case $rest in /*) cd / ;; esac
        else
            [ -e "./$name" ] || mkdir "./$name"
            cd -P "./$name"
            case $name in '' | . | ..) ;; *) [ "$(env pwd -P)" = "${here%/}/$name" ] || refuse "${here%/}/$name was replaced meanwhile" ;; esac
        fi
    done
}

create_directory() { # USER PATH
    enter_directory "$2"
    [ -z "$(find . -mindepth 1 -maxdepth 1 ! -name lost+found -print -quit)" ] || refuse "$2 is not empty"
    chown "$1:" .
}

write_file() { # PATH MODE TEXT
    # The dot keeps sudo and systemd from reading it.
    new=${1%/*}/.matriarch.new
    mkdir -p "${1%/*}"
    trap 'rm -f "$new"' EXIT
    printf '%s' "$3" >"$new"
    chmod "$2" "$new"
    case $1 in /etc/sudoers.d/*) visudo -cf "$new" >/dev/null ;; esac
    case $1 in */matriarch-etcd.service) note_etcd_has_run ;; esac
    sync "$new"
    mv -f "$new" "$1"
    case $1 in /etc/systemd/*) systemctl daemon-reload ;; esac
}

# The unit notes this itself, but only at the member's next start.
note_etcd_has_run() {
    settings=/etc/default/matriarch-etcd
    if [ -d /var/lib/matriarch-etcd/member ] && [ -e $settings ] && ! grep -q '^MATRIARCH_MEMBER_HAS_RUN=' $settings; then
        printf '\nMATRIARCH_MEMBER_HAS_RUN=yes\n' >>$settings
        sync $settings
    fi
}

enable_unit() {
    systemctl daemon-reload
    systemctl enable --quiet "$1"
    # An agent may already run outside its unit.
    case $1 in matriarch-agent@*) systemctl start --no-block "matriarch-shutdown@${1#*@}" ;; esac
}

# Does not wait: a member of etcd is ready only when a majority has started.
start_unit() {
    enable_unit "$1"
    systemctl start --no-block "$1"
}

stop_unit() {
    systemctl disable --now "$1"
}

case $1 in
    check_packages | install_packages | create_account | authorize_key | create_directory | write_file | enable_unit | start_unit | stop_unit) "$@" ;;
    *) echo "unknown step $1" >&2 && exit 2 ;;
esac
# The next boot goes by the units, their links and their settings.
case $1 in
    write_file) sync "${2%/*}" ;;
    *_unit) find /etc/systemd/system -maxdepth 1 -type d -exec sync {} + ;;
esac
