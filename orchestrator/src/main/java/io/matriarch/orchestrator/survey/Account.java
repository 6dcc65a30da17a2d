package io.matriarch.orchestrator.survey;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A user of this machine. */
public record Account(String name, Path home) {

    public static Account current() {
        return new Account(System.getProperty("user.name"), Path.of(System.getProperty("user.home")));
    }

    /** Under sudo, the user who has typed the command. */
    public static Account invoking(Map<String, String> environment) {
        return Optional.ofNullable(environment.get("SUDO_USER"))
                .filter(_ -> current().isRoot())
                .flatMap(Account::named)
                .orElseGet(Account::current);
    }

    static Optional<Account> named(String name) {
        try {
            var getent = new ProcessBuilder("getent", "passwd", "--", name).start();
            try (var out = getent.getInputStream()) {
                var fields = new String(out.readAllBytes(), StandardCharsets.UTF_8).split(":", -1);
                return fields.length < 7 ? Optional.empty() : Optional.of(new Account(name, Path.of(fields[5])));
            }
        } catch (IOException noGetent) {
            return Optional.empty();
        }
    }

    boolean isRoot() {
        return name.equals("root");
    }

    /** The key files that ssh would try. */
    List<Path> usualKeys() {
        return Stream.of("id_ed25519", "id_ecdsa", "id_rsa")
                .map(home.resolve(".ssh")::resolve)
                .filter(Files::isReadable)
                .toList();
    }

    /** Appends whole lines. A missing file or directory is created for this user alone. */
    public void append(Path file, String lines) throws IOException {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            createDirectory(file.toAbsolutePath().getParent(), "rwx------");
            own(Files.createFile(
                    file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))));
        }
        var present = Files.readString(file, StandardCharsets.ISO_8859_1);
        var text = present.isEmpty() || present.endsWith("\n") ? lines : "\n" + lines;
        // Root must not write through a link that the other user has made.
        Files.writeString(
                equals(current()) ? file.toRealPath() : file,
                text,
                StandardOpenOption.APPEND,
                LinkOption.NOFOLLOW_LINKS);
    }

    /** Replaces a file at once with one for this user alone. Others may enter a new directory, as they may the server's data directory. */
    public void replace(Path file, String text) throws IOException {
        createDirectory(file.toAbsolutePath().getParent(), "rwxr-xr-x");
        var temporary = Files.createTempFile(file.toAbsolutePath().getParent(), ".", ".new");
        Files.writeString(
                temporary, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC, LinkOption.NOFOLLOW_LINKS);
        own(temporary);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private void createDirectory(@Nullable Path directory, String permissions) throws IOException {
        if (directory != null && !Files.exists(directory)) {
            createDirectory(directory.getParent(), permissions);
            own(Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))));
        }
    }

    private void own(Path path) throws IOException {
        if (!equals(current())) {
            Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setOwner(
                            path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(name));
        }
    }
}
