package io.matriarch.agent.parameter;

import com.sun.management.OperatingSystemMXBean;
import io.matriarch.agent.system.DiskSpace;
import io.matriarch.protocol.report.ResourceHeadroom.Disk;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/**
 * The size of the server's machine; in a container, its limits.
 *
 * @param memory bytes
 * @param disk total bytes of the data directory's file system
 */
public record Machine(long memory, int cores, long disk) {

    public static Machine at(Path directory) {
        return new Machine(
                Memory.BYTES,
                Runtime.getRuntime().availableProcessors(),
                DiskSpace.at(directory).map(Disk::totalBytes).orElse(0L));
    }

    /** Read once, because the management beans are slow to load. */
    private static final class Memory {

        static final long BYTES =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    }
}
