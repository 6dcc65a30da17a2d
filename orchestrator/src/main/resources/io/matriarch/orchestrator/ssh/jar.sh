# Is the jar there, whole? Arguments: its name, its size in bytes, its SHA-256, the name under which it was uploaded.
# An instance that shares its file system with others takes it from them.
jar=$agent/$1
size=$2
sha256=$3
uploaded=$agent/$4

whole() {
    [ -f "$1" ] || return 1
    [ "$(stat -c %s "$1")" = "$size" ] || return 1
    [ "$(sha256sum <"$1")" = "$sha256  -" ]
}

# The AOT cache was recorded from a jar with this time.
present() {
    touch -c -d @1767225600 "$jar" 2>/dev/null
    echo "jar present"
    exit 0
}

if [ -f "$uploaded" ]; then
    if whole "$uploaded"; then
        sync "$uploaded"
        mv -f "$uploaded" "$jar" || exit 1
    else
        rm -f "$uploaded"
        echo "the uploaded agent jar has a wrong size or checksum" >&2
        exit 1
    fi
fi
if whole "$jar"; then present; fi
for other in "${home%/*}"/*/agent/"$1"; do
    if [ "$other" != "$jar" ] && whole "$other"; then
        rm -f "$jar"
        if ln "$other" "$jar" 2>/dev/null || { cp "$other" "$uploaded" && sync "$uploaded" && mv -f "$uploaded" "$jar"; }; then present; fi
    fi
done
echo "jar absent"
