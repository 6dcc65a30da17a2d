# Stores stdin as a file, so that no secret is ever an argument. Arguments: the directory of the instance, the file's name.
umask 077
cat >"$1/agent/$2.new" || exit
# A boot without an orchestrator reads it. An agent that is started again must not wait for a busy disk, so an equal file stays.
if cmp -s "$1/agent/$2.new" "$1/agent/$2"; then
    rm -f "$1/agent/$2.new"
else
    sync "$1/agent/$2.new" && mv -f "$1/agent/$2.new" "$1/agent/$2" && sync "$1/agent" "$1"
fi
