#!/bin/sh
# Prints the TLS files of an etcd member in the form of probe.sh, and changes nothing. Runs as root.
# Arguments: etcd's configuration file, the directory of its certificates, and its data directory.
set -eu

say() { printf 'etcd\t%s\t%s\n' "$1" "${2-yes}"; }

if grep -qsxF "ETCD_TRUSTED_CA_FILE=$2/ca.crt" "$1"; then say tls; fi
if [ -d "$3/member" ]; then say data; fi
for file in ca.pem ca.crt; do
    if [ -e "$2/$file" ]; then say "$file" "$(base64 -w 0 "$2/$file")"; fi
done
for file in member.pem root.pem patronictl.pem patronictl.yml; do
    if [ -e "$2/$file" ]; then
        say "$file" "$({ echo; sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' "$2/$file"; } | base64 -w 0)"
    fi
done
