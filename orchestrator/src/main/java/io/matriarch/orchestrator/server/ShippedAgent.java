package io.matriarch.orchestrator.server;

import io.matriarch.orchestrator.ssh.AgentInstallation.JavaRuntime;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the product's jar carries for hosts, copied to files: a package upgrade may replace the jar while this process runs.
 *
 * @param runtime absent if the JDK that built the product could not link one
 */
record ShippedAgent(Path jar, Optional<JavaRuntime> runtime) {

    private static final Logger LOG = LoggerFactory.getLogger(ShippedAgent.class);

    /**
     * Falls back to a temporary directory: with a PostgreSQL journal the data directory need not be writable.
     *
     * @throws IllegalStateException when the classes do not come from the product's jar, or nothing can be written
     */
    static ShippedAgent extractTo(Path directory) {
        try {
            return extract(Files.createDirectories(directory));
        } catch (IOException unwritable) {
            LOG.warn("cannot write to {} (matriarch.data-directory), using a temporary directory", directory);
            try {
                return extract(Files.createTempDirectory("matriarch-agent-"));
            } catch (IOException failed) {
                throw new IllegalStateException(
                        "cannot write the agent's files to %s: %s".formatted(directory, unwritable), failed);
            }
        }
    }

    private static ShippedAgent extract(Path directory) throws IOException {
        var jar = copy("agent.jar", directory)
                .orElseThrow(() ->
                        new IllegalStateException("this build has no agent jar; run the server from matriarch.jar"));
        var archive = copy("runtime.tar.gz", directory);
        if (archive.isEmpty()) {
            return new ShippedAgent(jar, Optional.empty());
        }
        try (var in = open("architecture").orElseThrow()) {
            var architecture = new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
            return new ShippedAgent(
                    jar, Optional.of(new JavaRuntime(archive.get(), architecture, copy("cache.tar.gz", directory))));
        }
    }

    /** Named by its checksum, so that another build started in the same directory does not replace it. */
    private static Optional<Path> copy(String name, Path directory) throws IOException {
        var resource = open(name);
        if (resource.isEmpty()) {
            return Optional.empty();
        }
        try (var in = new CheckedInputStream(resource.get(), new CRC32())) {
            var partial = Files.createTempFile(directory, name, ".part");
            Files.copy(in, partial, StandardCopyOption.REPLACE_EXISTING);
            var file = directory.resolve("%08x-%s".formatted(in.getChecksum().getValue(), name));
            return Optional.of(Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE));
        }
    }

    private static Optional<InputStream> open(String name) {
        return Optional.ofNullable(ShippedAgent.class.getResourceAsStream("shipped/" + name));
    }

    /** Call it once the server has started: until then another one may be using the directory. */
    void removeOtherBuilds() {
        var directory = Objects.requireNonNull(jar.getParent());
        try (var files = Files.newDirectoryStream(directory, "*-{agent.jar,runtime.tar.gz,cache.tar.gz}")) {
            for (var file : files) {
                if (!file.equals(jar)
                        && !runtime.map(JavaRuntime::archive).equals(Optional.of(file))
                        && !runtime.flatMap(JavaRuntime::cache).equals(Optional.of(file))) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException failed) {
            LOG.warn("cannot remove older agent files from {}: {}", directory, failed.toString());
        }
    }
}
