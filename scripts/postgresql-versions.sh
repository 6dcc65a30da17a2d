# shellcheck shell=bash
# Finds the programs of a major version of PostgreSQL: the distribution's, or else conda-forge's. Sourced after prerequisites.sh.

# Not below a home directory: the account postgres has to get there.
POSTGRESQL_CACHE=${MATRIARCH_POSTGRESQL_CACHE:-/var/tmp/matriarch-postgresql-$(id -u)}

installed_postgresql() { # VERSION: prints its bin directory
    local directory
    [ ! -e "$POSTGRESQL_CACHE" ] || [ -O "$POSTGRESQL_CACHE" ] || die "$POSTGRESQL_CACHE belongs to another user; set MATRIARCH_POSTGRESQL_CACHE"
    for directory in "/usr/lib/postgresql/$1/bin" "/usr/pgsql-$1/bin" "$POSTGRESQL_CACHE/$1/bin"; do
        if [ -x "$directory/postgres" ]; then
            echo "$directory"
            return
        fi
    done
    return 1
}

can_have_postgresql() { # VERSION
    installed_postgresql "$1" >/dev/null || command -v micromamba >/dev/null
}

postgresql_programs() { # VERSION: prints its bin directory, and installs it if need be
    installed_postgresql "$1" || conda_postgresql "$1"
}

# For tests of upgrades to 18. A later minor release of an older version can dump what an earlier one of 18 cannot restore, as 17.12 does
# for 18.6. So where 18 is conda-forge's, the older version is too.
upgrade_programs() { # VERSION
    if can_have_postgresql 18 && [[ $(postgresql_programs 18) == "$POSTGRESQL_CACHE"/* ]]; then
        conda_postgresql "$1"
    else
        postgresql_programs "$1"
    fi
}

conda_postgresql() { # VERSION
    [ -x "$POSTGRESQL_CACHE/$1/bin/postgres" ] || install_conda_postgresql "$1"
    echo "$POSTGRESQL_CACHE/$1/bin"
}

install_conda_postgresql() { # VERSION
    command -v micromamba >/dev/null || die "PostgreSQL $1 is missing: install postgresql-$1, or micromamba to get it from conda-forge"
    say "installing PostgreSQL $1 from conda-forge into $POSTGRESQL_CACHE/$1" >&2
    (umask 022 && micromamba create --quiet --yes --always-copy --prefix "$POSTGRESQL_CACHE/$1" --channel conda-forge "postgresql=$1" tzdata) >&2 ||
        die "PostgreSQL $1 could not be installed from conda-forge"
}
