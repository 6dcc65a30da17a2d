package io.matriarch.agent.wal;

import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.wal.WalPosition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last flushed position that PostgreSQL reported, in a file outside the data directory. PostgreSQL forgets it at a restart and takes the first
 * unreadable record for the end of WAL. The file is a lower bound, so it is written in the background and not synced.
 */
public final class WalMark {
    private static final Logger LOG = LoggerFactory.getLogger(WalMark.class);
    private static final int FILE_BYTES = 80;

    private final Path file;
    private final Executor writer = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            Thread.ofPlatform().name("wal-mark").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());
    private volatile Optional<Entry> entry;

    private record Entry(SystemIdentifier system, WalPosition position) {
        String line() {
            var text = system.value() + " " + position.timeline() + " " + position.lsn();
            return text + " " + Integer.toHexString(text.hashCode());
        }
    }

    public WalMark(Path file) {
        this.file = file;
        entry = read(file);
    }

    private static Optional<Entry> read(Path file) {
        try (var in = Files.newInputStream(file)) {
            var line = new String(in.readNBytes(FILE_BYTES), StandardCharsets.US_ASCII).strip();
            return Optional.of(line.split(" ", -1))
                    .filter(words -> words.length == 4)
                    .map(words -> new Entry(
                            new SystemIdentifier(words[0]),
                            new WalPosition(new Timeline(Integer.parseInt(words[1])), Lsn.parse(words[2]))))
                    .filter(found -> found.line().equals(line));
        } catch (IOException | IllegalArgumentException unusable) {
            LOG.debug("no WAL position in {}: {}", file, unusable.toString());
            return Optional.empty();
        }
    }

    Optional<WalPosition> of(SystemIdentifier system) {
        return entry.filter(known -> known.system().equals(system)).map(Entry::position);
    }

    void set(SystemIdentifier system, WalPosition position) {
        var next = Optional.of(new Entry(system, position));
        if (!next.equals(entry)) {
            entry = next;
            writer.execute(this::write);
        }
    }

    private synchronized void write() {
        entry.map(Entry::line).ifPresent(line -> {
            try {
                Files.writeString(
                        file,
                        line + " ".repeat(FILE_BYTES - 1 - line.length()) + "\n",
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
            } catch (IOException e) {
                LOG.debug("cannot write {}: {}", file, e.toString());
            }
        });
    }

    /** Called when the data directory's WAL was replaced on purpose. */
    synchronized void forget() throws IOException {
        entry = Optional.empty();
        if (Files.deleteIfExists(file)) {
            ServerFiles.sync(Objects.requireNonNull(file.getParent()));
        }
    }
}
