package io.matriarch.simulator.lab;

import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.Programs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A host's own disk: a loop-mounted file system, so that it can fill up or hang independently of the others. */
final class LoopDisk {

    private static final long BYTES = 3L << 30;

    private final Path image;
    private final Path mountPoint;
    private boolean frozen;
    private boolean full;
    private boolean wantsFull;

    private LoopDisk(Path image, Path mountPoint) {
        this.image = image;
        this.mountPoint = mountPoint;
    }

    /** Creates and mounts a sparse image. */
    static LoopDisk create(Path image, Path mountPoint) {
        try (var file = FileChannel.open(image, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            file.write(java.nio.ByteBuffer.wrap(new byte[] {0}), BYTES - 1);
            Files.createDirectories(mountPoint);
        } catch (IOException e) {
            throw new InstallationFailure("cannot create a disk image: " + e.getMessage(), e);
        }
        Programs.output(List.of("mkfs.ext4", "-q", "-m", "0", image.toString()));
        Programs.output(List.of("mount", "-o", "loop", image.toString(), mountPoint.toString()));
        return new LoopDisk(image, mountPoint);
    }

    /** Unmounts the disks that a killed run has left under {@code root-PID}. */
    static void removeOrphans(String root) {
        var left = Pattern.compile(" (" + Pattern.quote(root) + "-(\\d+)/\\S+) ");
        try (var mounts = Files.lines(Path.of("/proc/mounts"))) {
            mounts.map(left::matcher)
                    .filter(Matcher::find)
                    .filter(mount ->
                            ProcessHandle.of(Long.parseLong(mount.group(2))).isEmpty())
                    .forEach(mount -> unmount(mount.group(1)));
        } catch (IOException e) {
            throw new InstallationFailure("the mounts of this machine cannot be read: " + e.getMessage(), e);
        }
    }

    /** Fills or frees the remaining space. On a frozen disk that happens after the thaw. */
    void fill(boolean full) {
        wantsFull = full;
        fillAsWanted();
    }

    private void fillAsWanted() {
        if (frozen || full == wantsFull) {
            return;
        }
        var filler = mountPoint.resolve("filler");
        try {
            if (wantsFull) {
                var left = Files.getFileStore(mountPoint).getUsableSpace();
                Programs.output(List.of(
                        "sh",
                        "-c",
                        "fallocate -l %d '%s' || true; cat /dev/zero >>'%s' 2>&1 || true"
                                .formatted(left, filler, filler)));
            } else {
                Files.deleteIfExists(filler);
            }
            full = wantsFull;
        } catch (IOException e) {
            throw new InstallationFailure("the disk cannot be filled: " + e.getMessage(), e);
        }
    }

    /** Blocks every write and fsync while frozen. */
    void freeze(boolean frozen) {
        Programs.output(List.of("fsfreeze", frozen ? "--freeze" : "--unfreeze", mountPoint.toString()));
        this.frozen = frozen;
        fillAsWanted();
    }

    /** Unmounts lazily. */
    private static void unmount(String mountPoint) {
        try {
            Programs.output(List.of("umount", "--lazy", mountPoint));
        } catch (InstallationFailure wasNot) {
            // It is already unmounted.
        }
    }

    /** Unmounts and deletes it. */
    void remove() {
        unmount(mountPoint.toString());
        try {
            Files.deleteIfExists(image);
        } catch (IOException left) {
            // The search for leftovers reports it.
        }
    }
}
