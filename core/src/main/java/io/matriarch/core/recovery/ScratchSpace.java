package io.matriarch.core.recovery;

import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.disk.DiskLimits;
import io.matriarch.protocol.report.ResourceHeadroom;
import java.util.Optional;

/** The disk space that a restored copy needs beside a server in use. */
public final class ScratchSpace {

    /** How much of the replayed WAL is kept: the largest record fits. */
    public static final long KEPT_WAL_BYTES = 1L << 30;

    /** What a restore leaves free. */
    public static final long SPARE_BYTES = 512L << 20;

    private static final long MOST_RESERVE_BYTES = 5L << 30;

    private ScratchSpace() {}

    /** What a drill or a branch leaves free: a tenth of the disk, within limits. It is stopped at half of that, before the disk costs the server a slot. */
    public static long reserve(ResourceHeadroom.Disk disk) {
        return Math.max(
                Math.clamp(disk.totalBytes() / 10, SPARE_BYTES, MOST_RESERVE_BYTES),
                2 * new DiskLimits(disk.totalBytes()).cleanUp());
    }

    /** Why a copy does not fit. */
    public static Optional<String> lack(ResourceHeadroom.Disk disk, long copyBytes, long reserveBytes) {
        return disk.freeBytes() >= copyBytes + reserveBytes
                ? Optional.empty()
                : Optional.of(
                        "not enough disk space to restore next to the current data directory: %s for the copy and a reserve of %s are needed, and %s are free"
                                .formatted(
                                        Amounts.bytes(copyBytes),
                                        Amounts.bytes(reserveBytes),
                                        Amounts.bytes(disk.freeBytes())));
    }
}
