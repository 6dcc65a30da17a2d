# Prints "addresses" and the host's addresses, without the loopback and link-local ones. Either program may be missing.
# shellcheck shell=sh
PATH=$PATH:/usr/sbin:/sbin
{
    hostname -I
    ip -o address show scope global | awk '{ sub("/.*", "", $4); print $4 }'
} 2>/dev/null | xargs echo addresses
