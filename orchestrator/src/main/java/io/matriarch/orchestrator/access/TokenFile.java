package io.matriarch.orchestrator.access;

import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.random.RandomGenerator;

/** A file that holds one token, with or without a line break at its end. */
public record TokenFile(Path path) {

    private static final int MAX_LENGTH = 512;

    /** @throws IOException when it cannot be read or holds no token; the message names the file and quotes nothing of it */
    public Secret read() throws IOException {
        String text;
        try (var in = Files.newInputStream(path)) {
            text = new String(in.readNBytes(2 * MAX_LENGTH), StandardCharsets.ISO_8859_1).strip();
        } catch (IOException failed) {
            throw failure("read", failed);
        }
        if (!text.matches("[\\x21-\\x7E]{1," + MAX_LENGTH + "}")) {
            throw new IOException("%s: expected one token of 1 to %d printable characters without spaces"
                    .formatted(path, MAX_LENGTH));
        }
        return new Secret(text);
    }

    /** Reads it. If it does not exist, first writes a random token to it, with mode 0600. */
    public Secret readOrCreate(RandomGenerator secure) throws IOException {
        if (Files.notExists(path)) {
            try {
                create(TokenText.generate(secure));
            } catch (IOException failed) {
                throw failure("create", failed);
            }
        }
        return read();
    }

    /**
     * Writes a temporary file and hard-links it, so the file appears complete and never replaces that of another
     * process.
     */
    private void create(Secret token) throws IOException {
        var directory = Files.createDirectories(
                Objects.requireNonNull(path.toAbsolutePath().getParent()));
        var part = Files.createTempFile(
                directory,
                ".token-",
                ".part",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try {
            Files.writeString(part, token.value() + "\n", StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.createLink(path, part);
        } catch (FileAlreadyExistsException byAnotherProcess) {
            // The other process's token is read instead.
        } finally {
            Files.delete(part);
        }
    }

    private IOException failure(String verb, IOException cause) {
        var reason = cause instanceof AccessDeniedException ? "permission denied" : cause.toString();
        return new IOException("cannot %s %s: %s".formatted(verb, path, reason), cause);
    }
}
