package io.matriarch.agent.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** Creates and replaces a server's files and directories. They belong to its account, and no other can read them. */
public final class ServerFiles {

    /** The size of {@code sun_path}, less the NUL. */
    private static final int LONGEST_SOCKET_PATH = 107;

    private final OsAccount account;

    public ServerFiles(OsAccount account) {
        this.account = account;
    }

    /** Makes a directory of mode 0700 and its parents. */
    public void directory(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        var parent = directory.getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        Files.createDirectory(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        account.own(directory);
    }

    /** Whether the server's account can rename that directory, and make others beside it on the same file system. */
    public boolean mayRename(Path directory) throws IOException {
        var parent = directory.getParent();
        return parent != null
                && !Files.isSymbolicLink(directory)
                && !MountPoints.isMountPoint(directory)
                && (account.prefix().isEmpty()
                        ? Files.isWritable(parent)
                        : Files.getOwner(parent).getName().equals(account.name()));
    }

    /** Replaces a symbolic link atomically. */
    public void link(Path link, Path target) throws IOException {
        var fresh = link.resolveSibling("." + link.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        Files.createSymbolicLink(fresh, target);
        rename(fresh, link);
    }

    /** Copies a file for the server's account, and syncs the copy. */
    public void copy(Path from, Path to) throws IOException {
        Files.copy(from, to);
        account.own(to);
        sync(to);
    }

    /** Replaces a file atomically and durably, with mode 0600. */
    public void write(Path file, String text) throws IOException {
        var fresh = fresh(file, text);
        sync(fresh);
        rename(fresh, file);
    }

    private Path fresh(Path file, String text) throws IOException {
        var fresh = file.resolveSibling("." + file.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        Files.createFile(fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        account.own(fresh);
        Files.writeString(fresh, text);
        return fresh;
    }

    /**
     * Replaces a file atomically unless it has that text already, without fsync. For files that are rewritten before
     * every start, and so need not survive a power loss.
     */
    public void updateWithoutSync(Path file, String text) throws IOException {
        if (!holds(file, text)) {
            Files.move(fresh(file, text), file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** As {@link #write}, unless the file has that text already. */
    public void update(Path file, String text) throws IOException {
        if (!holds(file, text)) {
            write(file, text);
        }
    }

    /** A loss of power can leave bytes that are no UTF-8. */
    private static boolean holds(Path file, String text) throws IOException {
        return Files.exists(file) && Arrays.equals(Files.readAllBytes(file), text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Creates an empty file, without waiting for the disk. It has its owner before it gets its name, because a standby exits if it finds
     * a history file that it cannot read.
     */
    public void touch(Path file) throws IOException {
        if (Files.exists(file)) {
            return;
        }
        if (account.prefix().isEmpty()) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            return;
        }
        var fresh = fresh(file, "");
        try {
            // A rename would replace a file that PostgreSQL has written meanwhile.
            Files.createLink(file, fresh);
        } finally {
            Files.delete(fresh);
        }
    }

    /** Renames atomically, and syncs the directory. */
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        sync(Objects.requireNonNull(to.getParent()));
    }

    /** Deletes a directory with all that is in it; links are deleted, not followed. */
    public void deleteTree(Path directory) throws IOException {
        if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            try (var entries = Files.newDirectoryStream(directory)) {
                for (var entry : entries) {
                    deleteTree(entry);
                }
            } catch (DirectoryIteratorException unreadable) {
                throw new IOException("cannot list " + directory, unreadable);
            }
        }
        Files.deleteIfExists(directory);
    }

    /** The total size of the files below a directory. Files may come and go meanwhile. */
    public static long size(Path directory) {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            return sizeOrZero(directory);
        }
        try (var entries = Files.list(directory)) {
            return entries.mapToLong(ServerFiles::size).sum();
        } catch (IOException | UncheckedIOException gone) {
            return 0;
        }
    }

    /** Makes the directory of {@link #socket}. */
    public Path socketDirectory(Path wanted, int port) throws IOException {
        var chosen = Objects.requireNonNull(socket(wanted, port).getParent());
        directory(chosen);
        if (!chosen.equals(wanted)) {
            requirePrivate(chosen);
        }
        return chosen;
    }

    /** The server's unix socket: in {@code wanted}, or in a short directory of our own when the path would be too long for a socket. */
    public static Path socket(Path wanted, int port) {
        var socket = wanted.resolve(".s.PGSQL." + port);
        return socket.toString().getBytes(StandardCharsets.UTF_8).length <= LONGEST_SOCKET_PATH
                ? socket
                : Path.of(
                        "/tmp",
                        String.format(
                                Locale.ROOT, "matriarch-%08x", wanted.toString().hashCode()),
                        ".s.PGSQL." + port);
    }

    /** Another user may have created it first in /tmp. */
    private void requirePrivate(Path directory) throws IOException {
        var owner = Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).getName();
        var permissions =
                PosixFilePermissions.toString(Files.getPosixFilePermissions(directory, LinkOption.NOFOLLOW_LINKS));
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                || !owner.equals(account.name())
                || !permissions.equals("rwx------")) {
            throw new IOException(directory + " is not a private directory of " + account.name() + " (" + owner + ", "
                    + permissions + ")");
        }
    }

    /** The siblings of {@code path} whose names begin with its own and {@code infix}. */
    public static List<Path> siblings(Path path, String infix) throws IOException {
        var parent = Objects.requireNonNull(path.getParent());
        var prefix = path.getFileName() + infix;
        try (Stream<Path> entries = Files.list(parent)) {
            return entries.filter(entry -> entry.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException nothingThere) {
            return List.of();
        }
    }

    public static void sync(Path path) throws IOException {
        try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private static long sizeOrZero(Path path) {
        try {
            return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS) ? Files.size(path) : 0;
        } catch (IOException gone) {
            return 0;
        }
    }

    /** Describes an exception for an operator. The message of a FileSystemException is often only a path. */
    public static String describe(IOException e) {
        return e instanceof FileSystemException || e.getMessage() == null ? e.toString() : e.getMessage();
    }

    /** The contents of a file, or the empty string if it does not exist. Bytes that are not UTF-8 are replaced. */
    public static String text(Path file) throws IOException {
        return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    }

    /** The text of a resource that lies beside the class {@code owner}. */
    public static String resource(Class<?> owner, String name) {
        try (var in = Objects.requireNonNull(owner.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
