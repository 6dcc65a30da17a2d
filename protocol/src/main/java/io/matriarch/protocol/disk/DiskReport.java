package io.matriarch.protocol.disk;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The file systems that one server writes to.
 *
 * @param steps the last few, oldest first
 */
public record DiskReport(List<Volume> volumes, boolean refusesWrites, List<DiskStep> steps) {

    public DiskReport {
        volumes = List.copyOf(volumes);
        steps = List.copyOf(steps);
    }

    /**
     * @param name the first of {@code data}, {@code WAL} and {@code tablespace OID} that is on it
     * @param untilFull present while it fills steadily and will soon be full
     * @param cause what fills it, such as {@code temporary files}; present while it is low or has a forecast
     * @param resumeAtBytes present from when it falls below the limit for writes until it has that much free
     */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    @Withers
    public record Volume(
            String name,
            boolean holdsWal,
            long freeBytes,
            long totalBytes,
            Optional<Duration> untilFull,
            Optional<String> cause,
            Optional<Long> resumeAtBytes)
            implements DiskReportVolumeBuilder.With {

        public static final String DATA = "data";
        public static final String WAL = "WAL";

        public DiskLimits limits() {
            return new DiskLimits(totalBytes);
        }

        public boolean almostFull() {
            return resumeAtBytes.isPresent() || freeBytes < limits().switchOver();
        }
    }
}
