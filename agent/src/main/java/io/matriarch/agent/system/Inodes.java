package io.matriarch.agent.system;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

/** How many more files a file system can hold. */
public record Inodes(long free, long total) {

    /** For {@code struct statvfs} on 64-bit Linux: a size that holds it, and the offsets of f_files and f_favail. */
    private static final long STRUCT_BYTES = 256;

    private static final long TOTAL = 40;
    private static final long FREE = 56;

    private static final MethodHandle STATVFS = link();

    /** Empty for a file system without such a limit, such as Btrfs. */
    public static Optional<Inodes> at(Path directory) {
        try (var arena = Arena.ofConfined()) {
            var result = arena.allocate(STRUCT_BYTES, Long.BYTES);
            var code = (int) STATVFS.invokeExact(arena.allocateFrom(directory.toString()), result);
            return Optional.of(new Inodes(
                            result.get(ValueLayout.JAVA_LONG, FREE), result.get(ValueLayout.JAVA_LONG, TOTAL)))
                    .filter(inodes -> code == 0 && inodes.total > 0 && inodes.free >= 0);
        } catch (Throwable impossible) {
            throw new IllegalStateException("cannot call statvfs(3)", impossible);
        }
    }

    /** The inodes that a copy may use without bringing the disk near its first limit. */
    public long spare() {
        return free - total / 20;
    }

    /** The free bytes of a disk of that size that is equally full; no limit while an eighth of the inodes is free. */
    public long asBytes(long totalBytes) {
        return free < total / 8 ? (long) ((double) free / total * totalBytes) : Long.MAX_VALUE;
    }

    @SuppressWarnings("restricted") // the agent is started with native access
    private static MethodHandle link() {
        var linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().find("statvfs").orElseThrow(),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.ADDRESS));
    }
}
