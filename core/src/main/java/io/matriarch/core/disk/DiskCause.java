package io.matriarch.core.disk;

import io.matriarch.protocol.disk.DiskLimits;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** What takes space on a file system. */
public enum DiskCause {
    DATA("tables and indexes"),
    WAL("WAL"),
    TEMPORARY("temporary files"),
    LOGS("logs"),
    QUARANTINE("quarantined WAL"),
    OTHER("other files"),
    INODES("too few inodes; their share counts as the free space");

    private final String words;

    DiskCause(String words) {
        this.words = words;
    }

    public String words() {
        return words;
    }

    /**
     * What has grown the most, or the largest if nothing has grown by much.
     *
     * @param earlier measurements, newest first; the first that shows such growth counts
     */
    public static Optional<DiskCause> of(
            List<Map<DiskCause, Long>> earlier, Map<DiskCause, Long> now, DiskLimits limits) {
        return earlier.stream()
                .flatMap(before -> grown(before, now, limits.refuseWrites() / 2).stream())
                .findFirst()
                .or(() -> grown(Map.of(), now, 1));
    }

    private static Optional<DiskCause> grown(Map<DiskCause, Long> before, Map<DiskCause, Long> now, long leastBytes) {
        Function<DiskCause, Long> growth = cause -> now.getOrDefault(cause, 0L) - before.getOrDefault(cause, 0L);
        return Stream.of(values()).max(Comparator.comparing(growth)).filter(cause -> growth.apply(cause) >= leastBytes);
    }
}
