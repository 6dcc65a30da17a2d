package io.matriarch.agent.backup;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.backup.ArchiveHealth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The mark of a data directory with a damaged page. PostgreSQL forgets its counters in a crash, so it is a file, and outside of what a clone copies. */
public record PageDamage(Home home, ServerFiles files) {

    private static final Logger LOG = LoggerFactory.getLogger(PageDamage.class);
    private static final int LONGEST = 300;

    public Optional<String> read() {
        return text(mark());
    }

    /** Marks the data directory as damaged. The first finding is kept. */
    public void note(String what) {
        if (!Files.exists(mark())) {
            LOG.warn("the data directory has damaged pages: {}", what);
            try {
                files.write(mark(), what.substring(0, Math.min(what.length(), LONGEST)) + "\n");
            } catch (IOException e) {
                LOG.warn("cannot write {}: {}", mark(), e.toString());
            }
        }
    }

    /** @param at when PostgreSQL or pgBackRest has found it; what was found before the last {@link #clear} does not count */
    public void note(Instant at, String what) {
        long cleared = text(cleared())
                .filter(millis -> millis.matches("\\d{1,15}"))
                .map(Long::parseLong)
                .orElse(0L);
        if (at.toEpochMilli() > cleared) {
            note(what);
        }
    }

    public void note(ArchiveHealth.DamagedBackup backup) {
        note(backup.endedAt(), "backup %s found checksum errors".formatted(backup.label()));
    }

    /** The data were replaced, or found sound, as of that time. */
    public void clear(Instant asOf) throws IOException {
        files.write(cleared(), asOf.toEpochMilli() + "\n");
        Files.deleteIfExists(mark());
    }

    private static Optional<String> text(Path file) {
        try {
            return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
        } catch (NoSuchFileException cleared) {
            return Optional.empty();
        } catch (IOException unreadable) {
            return Optional.of("cannot read " + file);
        }
    }

    private Path mark() {
        return home.directory().resolve("page-damage");
    }

    private Path cleared() {
        return home.directory().resolve("page-damage-cleared");
    }
}
