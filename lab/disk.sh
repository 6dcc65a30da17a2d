#!/usr/bin/env bash
# Disks of the lab: ext4 file systems in sparse files under LAB_DIR/disks, so that one can stall while the others work.
#
#   lab/disk.sh create NAME GB DIRECTORY    makes one and mounts it; matriarch.sh does so when LAB_DISK_GB is set
#   lab/disk.sh in-memory DIRECTORY         mounts a tmpfs, for millions of files
#   lab/disk.sh stall NAME SECONDS          blocks every write to it (fsfreeze); prints the measured seconds
#   lab/disk.sh cut-power NAME              shuts it down without a flush: what was not synced is lost
#   lab/disk.sh remount NAME                mounts it again once no process uses it; ext4 replays its journal
#   lab/disk.sh thaw                        unfreezes all disks of this lab
#   lab/disk.sh remove                      unmounts and deletes them; net.sh down does both
#
# A mount point is always looked up from its image file, so no other file system is ever frozen or unmounted.
set -euo pipefail
# shellcheck source=lab/env.sh
. "$(dirname "$(readlink -f "$0")")/env.sh"
export LC_ALL=C
shopt -s nullglob
images=$LAB_DIR/disks

mount_point() { # IMAGE; prints nothing if it is not mounted
    local device
    for device in $(losetup --noheadings --output NAME --associated "$1"); do
        findmnt --noheadings --first-only --output TARGET --source "$device" || true
    done
}
mounted() { # NAME
    mount_point "$images/$1.img" | grep . || {
        echo "error: this lab has no disk $1" >&2
        exit 1
    }
}
cut_power() { # NAME: EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH
    local directory
    directory=$(mounted "$1")
    perl -e 'my $flags = pack("L", 2); open(D, "<", $ARGV[0]) && ioctl(D, 0x8004587d, $flags) or die "$ARGV[0]: $!\n"' "$directory"
}
remount() { # NAME
    local directory
    directory=$(mounted "$1")
    wait_for 10 umount --quiet "$directory"
    rmdir "$directory" # also detaches the copies of this mount in other mount namespaces
    mkdir "$directory"
    wait_for 10 is_detached "$1"
    mount -o loop,noinit_itable "$images/$1.img" "$directory"
}
is_detached() { [ -z "$(losetup --associated "$images/$1.img")" ]; }
create() { # NAME GB DIRECTORY
    mkdir -p "$images" "$3"
    truncate --size "$2G" "$images/$1.img"
    mkfs.ext4 -q -m 0 "$images/$1.img"
    mount -o loop,noinit_itable "$images/$1.img" "$3"
    rmdir "$3/lost+found"
    chown postgres: "$3"
}
stall() { # NAME SECONDS
    local began timer
    frozen=$(mounted "$1")
    # fsfreeze blocks writes while it flushes dirty pages: flush first, and count the rest as part of the stall.
    sync --file-system "$frozen"
    trap 'fsfreeze --unfreeze "$frozen" 2>/dev/null || true' EXIT
    began=$EPOCHREALTIME
    sleep "$2" &
    timer=$!
    fsfreeze --freeze "$frozen"
    wait "$timer"
    fsfreeze --unfreeze "$frozen"
    awk -v began="$began" -v ended="$EPOCHREALTIME" 'BEGIN { printf "%.2f\n", ended - began }'
}
thaw() {
    local image directory
    for image in "$images"/*.img; do
        directory=$(mount_point "$image")
        [ -z "$directory" ] || fsfreeze --unfreeze "$directory" 2>/dev/null || true # fails if it is not frozen
    done
}
remove() {
    local image directory
    thaw
    findmnt --noheadings --types tmpfs --output TARGET --source "$images" --list | while read -r directory; do
        umount --lazy "$directory" && rmdir "$directory"
    done || true # findmnt fails if there is none
    for image in "$images"/*.img; do
        directory=$(mount_point "$image")
        if [ -n "$directory" ]; then
            umount --lazy "$directory"
            rmdir "$directory" # also detaches the copies of this mount in other mount namespaces
        fi
        rm -f "$image"
    done
}

case ${1:-} in
    create) create "${2:?}" "${3:?}" "${4:?}" ;;
    in-memory) mount --mkdir -t tmpfs -o size=12g,nr_inodes=4m,mode=755,uid=postgres,gid=postgres "$images" "${2:?}" ;;
    stall) stall "${2:?}" "${3:?}" ;;
    cut-power) cut_power "${2:?}" ;;
    remount) remount "${2:?}" ;;
    thaw) thaw ;;
    remove) remove ;;
    *)
        sed -n '2,/^set/{/^set/d;s/^# \{0,1\}//;p}' "$0" >&2
        exit 64
        ;;
esac
