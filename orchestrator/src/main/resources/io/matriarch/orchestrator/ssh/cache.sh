# Precedes runtime.sh for the AOT cache, which is worth neither a primary's lease nor the last space on a disk. Answers "runtime skipped".
# shellcheck shell=sh disable=SC2154 # variables of common.sh
free_bytes=$(($(stat -f -c '%a * %S' "$agent")))
if [ "$free_bytes" -lt $((1 << 30)) ] || { [ -f "$data/postmaster.pid" ] && [ -z "$(agents)" ]; }; then
    rm -f "$agent/$1.part"
    echo "runtime skipped"
    exit 0
fi
