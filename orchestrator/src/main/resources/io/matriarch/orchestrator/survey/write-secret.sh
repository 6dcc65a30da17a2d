#!/bin/sh
# Replaces a file with standard input. Arguments: path, group, mode, length in bytes.
set -eu
new=${1%/*}/.matriarch.new
install -d -m 755 "${1%/*}"
trap 'rm -f "$new"' EXIT
umask 077
cat >"$new"
# A lost connection ends the input, too.
[ "$(wc -c <"$new")" -eq "$4" ]
chgrp "$2" "$new"
chmod "$3" "$new"
sync "$new"
mv -f "$new" "$1"
sync "${1%/*}"
