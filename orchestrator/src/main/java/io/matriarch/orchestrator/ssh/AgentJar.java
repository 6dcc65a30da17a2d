package io.matriarch.orchestrator.ssh;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The agent's jar as it was when the orchestrator started, identified by its hash.
 *
 * @param sha256 in lower case hexadecimal digits
 */
record AgentJar(Path file, long bytes, String sha256) {

    /**
     * Reads the file once.
     *
     * @throws UncheckedIOException when it cannot be read
     */
    static AgentJar of(Path file) {
        try (var in = new HashingInputStream(Hashing.sha256(), Files.newInputStream(file))) {
            var bytes = in.transferTo(OutputStream.nullOutputStream());
            return new AgentJar(file, bytes, in.hash().toString());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(file + " cannot be read", unreadable);
        }
    }

    /** Its name on nodes. */
    String name() {
        return "matriarch-" + build() + ".jar";
    }

    /** The first 16 digits of its hash. */
    String build() {
        return sha256.substring(0, 16);
    }
}
