#!/bin/sh
# $1 is the number of versions that remain: 1 on upgrade, which restarts a running orchestrator.
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || true
    [ "$1" -eq 0 ] || systemctl try-restart matriarch.service || true
fi
