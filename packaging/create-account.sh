#!/bin/sh
# Creates the service user and its home. The .deb and the .rpm run it before they are unpacked.
set -e

home=/var/lib/matriarch/orchestrator
getent group matriarch >/dev/null || groupadd --system matriarch
getent passwd matriarch >/dev/null || useradd --system --gid matriarch --no-create-home --home-dir "$home" \
    --shell /usr/sbin/nologin --comment 'Matriarch orchestrator' matriarch

# Neither directory belongs to the package, so removing it leaves the journal. An existing one is not changed:
# /var/lib/matriarch belongs to postgres on a host that also runs instances.
[ -e /var/lib/matriarch ] || mkdir -m 755 /var/lib/matriarch
if [ ! -e "$home" ] && [ ! -L "$home" ]; then
    mkdir -m 755 "$home"
    chown -h matriarch:matriarch "$home"
fi
