package io.matriarch.agent.postgres.internal.parameter;

import com.sun.management.OperatingSystemMXBean;
import io.matriarch.agent.postgres.internal.server.DiskSpace;
import io.matriarch.protocol.agent.Supplies.Disk;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/**
 * How big the machine is that a server runs on; in a container, what that may use.
 *
 * @param memory bytes
 * @param disk bytes in all, of the file system with the data
 */
public record Machine(long memory, int cores, long disk) {

    /** This one. */
    public static Machine at(Path directory) {
        return new Machine(
                Memory.BYTES,
                Runtime.getRuntime().availableProcessors(),
                DiskSpace.at(directory).map(Disk::totalBytes).orElse(0L));
    }

    /** Asked once: the beans are slow to load. */
    private static final class Memory {

        static final long BYTES =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    }
}
