#!/bin/sh
# Creates the service user and its home. The .deb and the .rpm run it before they are unpacked.
set -e

home=/var/lib/matriarch/orchestrator
getent group matriarch >/dev/null || groupadd --system matriarch
getent passwd matriarch >/dev/null || useradd --system --gid matriarch --no-create-home --home-dir "$home" \
    --shell /usr/sbin/nologin --comment 'Matriarch orchestrator' matriarch

# Neither directory belongs to the package, so removing it leaves the journal.
base=${home%/*}
[ -e "$base" ] || mkdir -m 755 "$base"

# On a host that also runs instances the parent belongs to postgres, which could replace the home, and with it the journal and the
# SSH key. In a sticky directory of root it can still create and delete its own.
owner=$(stat -L -c %u "$base")
if [ "$owner" -ne 0 ]; then
    chgrp "$(id -g "$owner")" "$base"
    chmod g+rwx,+t "$base"
    chown root "$base"
    chmod +t "$base" # until now the owner could take it back
fi

if [ ! -e "$home" ] && [ ! -L "$home" ]; then
    mkdir -m 755 "$home"
    chown -h matriarch:matriarch "$home"
fi
case $(stat -c %U "$home") in
    root | matriarch) ;;
    *) echo "$home belongs to neither root nor matriarch; check what it is, and move it away or change its owner" >&2 && exit 1 ;;
esac
