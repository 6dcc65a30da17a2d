# Prints the agent's configuration, passwords included, if the instance has a data directory. Changes nothing.
# shellcheck shell=sh disable=SC2154 # variables of common.sh
if [ -e "$data/PG_VERSION" ] && [ -e "$config" ]; then
    modified=$(stat -c %Y "$config") || exit 1
    content=$(cat "$config") || exit 1
    printf 'modified %s\nconfig %s\n' "$modified" "$content"
fi
