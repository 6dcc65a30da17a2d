#!/bin/sh
# $1 is the number of versions that remain: 0 on removal.
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then
    systemctl disable --now matriarch.service || true
fi
