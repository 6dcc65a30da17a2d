package io.matriarch.core.disk;

import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.disk.DiskReport;

/** The sentences about a disk that events and {@code risk} share. */
public final class DiskMessages {

    private DiskMessages() {}

    public static String of(DiskReport.Volume volume) {
        return "the %s disk has %s of %s free%s%s"
                .formatted(
                        volume.name(),
                        Amounts.bytes(volume.freeBytes()),
                        Amounts.bytes(volume.totalBytes()),
                        volume.untilFull()
                                .map(left -> " and will be full in about " + Amounts.duration(left))
                                .orElse(""),
                        volume.cause().map(" (cause: %s)"::formatted).orElse(""));
    }

    public static String refusal(DiskReport.Volume volume) {
        return "writes are refused until %s are free: %s"
                .formatted(Amounts.bytes(volume.resumeAtBytes().orElseThrow()), of(volume));
    }
}
