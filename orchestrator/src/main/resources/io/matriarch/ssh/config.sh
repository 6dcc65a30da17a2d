# Stores stdin as a file, so that no secret is ever an argument. Arguments: the directory of the instance, the file's name.
umask 077
cat >"$1/agent/$2.new" && mv -f "$1/agent/$2.new" "$1/agent/$2"
