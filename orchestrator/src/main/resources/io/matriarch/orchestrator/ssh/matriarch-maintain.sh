#!/bin/sh
# Installed by `matriarch prepare`. It is all that `matriarch host maintain` can do as root.
set -eu
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
umask 022
cd /

configured_command() {
    if [ -e /etc/matriarch-maintain ]; then /etc/matriarch-maintain; fi
}

# needrestart would restart etcd and the agent by itself. Changed configuration files stay.
upgrade_packages() {
    if command -v apt-get >/dev/null; then
        export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
        # apt does not wait for the lock of its lists, which its daily job holds.
        apt-get --error-on=any update || { sleep 60 && apt-get --error-on=any update; }
        apt-get -y --with-new-pkgs -o DPkg::Lock::Timeout=600 -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold upgrade
    else
        dnf -y upgrade
    fi
}

case ${1:-} in
    check) ;;
    command) configured_command ;;
    upgrade)
        upgrade_packages
        configured_command
        ;;
    reboot) systemctl reboot ;;
    *)
        echo "usage: matriarch-maintain check|command|upgrade|reboot" >&2
        exit 2
        ;;
esac
