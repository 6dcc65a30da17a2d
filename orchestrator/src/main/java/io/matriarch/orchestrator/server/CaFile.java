package io.matriarch.orchestrator.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the root certificates in the data directory: a client needs them before it can ask the API over HTTPS. */
final class CaFile {

    private static final Logger LOG = LoggerFactory.getLogger(CaFile.class);

    private CaFile() {}

    /** With a PostgreSQL journal the data directory need not be writable, so a failure is only logged. */
    static void write(Path file, String trustedPem) {
        try {
            var partial = Files.writeString(file.resolveSibling(file.getFileName() + ".part"), trustedPem);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException unwritable) {
            LOG.warn("cannot write the root certificates to {}: {}", file, unwritable.toString());
        }
    }
}
