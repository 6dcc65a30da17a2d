package io.matriarch.agent.upgrade;

import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Finds the primary's relation files that were written during pg_upgrade, by their size and modification time. pg_upgrade starts the old server
 * before it links them and the new server afterwards, and no standby receives the WAL of either.
 */
public record UpgradeWriteCheck(UpgradeDirectories directories, ServerFiles files) {

    private static final String END = "end";

    /** Called before pg_upgrade. The list is synced, because an undo after a crash reads it. */
    public void recordFiles() throws IOException {
        try (var out = Files.newBufferedWriter(list())) {
            new UpgradeFileTree(directories.old())
                    .walkRelationFiles((name, attributes) -> out.write(name + "\t" + stamp(attributes) + "\n"));
            out.write(END + "\n");
        }
        ServerFiles.sync(list());
        ServerFiles.sync(directories.work());
    }

    /**
     * @param beforeLinking linked files that the old server wrote. Its WAL has the changes, so the old data directory is sound.
     * @param afterLinking files written after the old server's last shutdown. The old data directory cannot be trusted.
     */
    public record Writes(Optional<String> beforeLinking, Optional<String> afterLinking) {}

    /** Called once pg_upgrade has begun to link. The old server may set hint bits in its catalogs, which are not linked. */
    public Writes writes() throws IOException {
        var old = new UpgradeFileTree(directories.old());
        var fresh = new UpgradeFileTree(directories.fresh());
        var shutdown = Files.getLastModifiedTime(directories.disabledControlFile());
        var before = new UpgradeFindings();
        var after = new UpgradeFindings();
        try (var in = Files.newBufferedReader(list())) {
            for (var line = in.readLine(); !END.equals(line); line = in.readLine()) {
                if (line == null || !line.contains("\t")) {
                    throw new IOException(list() + " is incomplete or damaged");
                }
                var fields = line.split("\t", 2);
                var name = Path.of(fields[0]);
                if (Files.notExists(old.resolve(name))) {
                    continue;
                }
                var now = Files.readAttributes(old.resolve(name), BasicFileAttributes.class);
                if (stamp(now).equals(fields[1])
                        || Files.getAttribute(old.resolve(name), "unix:nlink").equals(1)) {
                    continue;
                }
                if (now.lastModifiedTime().compareTo(shutdown) > 0) {
                    after.add(name.toString());
                } else if (old.linkIn(fresh, name).isPresent()) {
                    before.add(name.toString());
                }
            }
        }
        return new Writes(before.summary(), after.summary());
    }

    /** {@link WriteSummary#afterLinking}, for an undo at any stage and on any member. It is stored, so that a repeated undo has the same result. */
    public Optional<String> writesThatCannotBeUndone() throws IOException {
        var stored = directories.work().resolve("written-after-linking");
        var unchecked = directories.work().resolve("write-check-failed");
        if (Files.exists(list()) && Files.exists(directories.disabledControlFile())) {
            try {
                var written = writes().afterLinking();
                if (written.isPresent()) {
                    files.write(stored, written.get());
                }
                Files.deleteIfExists(unchecked);
            } catch (IOException | UncheckedIOException | InvalidPathException failure) {
                // An empty file needs no space on a full disk.
                files.write(unchecked, "");
                throw failure;
            }
        }
        if (Files.exists(unchecked)) {
            throw new IOException("the check failed in an earlier undo");
        }
        return Files.exists(stored) ? Optional.of(Files.readString(stored)) : Optional.empty();
    }

    private Path list() {
        return directories.work().resolve("relation-files");
    }

    private static String stamp(BasicFileAttributes attributes) {
        return attributes.size() + " " + attributes.lastModifiedTime().to(TimeUnit.NANOSECONDS);
    }
}
