# Installs the shipped Java runtime or its AOT cache. Arguments: its name, the SHA-256 of its archive, which is uploaded as NAME.part.
# Answers "runtime present", "runtime absent" (upload it), or "runtime unusable" with the reason on stderr.
# shellcheck shell=sh disable=SC2154 # variables of common.sh
runtime=$agent/$1
sha256=$2

# Synced first: an agent may start from it after a power loss.
put_in_place() {
    find "$runtime.new" -exec sync {} +
    rm -rf "$runtime"
    mv "$runtime.new" "$runtime"
}

# On a full disk, PostgreSQL needs the space.
give_up() {
    rm -rf "$runtime.part" "$runtime.new"
    exit 1
}

unusable() {
    echo "$1" >&2
    echo "runtime unusable"
    exit 0
}

if [ -f "$runtime.part" ]; then
    rm -rf "$runtime.new"
    if [ "$(sha256sum <"$runtime.part")" = "$sha256  -" ]; then
        { mkdir "$runtime.new" && tar -xzf "$runtime.part" -C "$runtime.new" && put_in_place; } || give_up
    fi
    rm -f "$runtime.part"
fi
if ! is_intact "$runtime"; then
    found=
    for other in "${home%/*}"/*/agent/"$1"; do
        [ "$other" != "$runtime" ] || continue
        is_intact "$other" || continue
        rm -rf "$runtime.new"
        cp -al "$other" "$runtime.new" 2>/dev/null || { rm -rf "$runtime.new" && cp -a "$other" "$runtime.new"; } || give_up
        put_in_place || exit 1
        found=yes
        break
    done
    if [ -z "$found" ]; then
        for program in tar gzip; do command -v "$program" >/dev/null || unusable "$program is not installed"; done
        echo "runtime absent"
        exit 0
    fi
fi
# It fails with another C library, or on a file system mounted noexec.
case $1 in runtime-*) said=$("$runtime/bin/java" -version 2>&1) || unusable "$said" ;; esac
echo "runtime present"
