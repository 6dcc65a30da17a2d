package io.matriarch.agent.logs;

import io.matriarch.agent.logs.LogTail.Place;
import io.matriarch.etcd.json.ProtocolJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How far each log was shipped. It is kept in a file, so that the next agent continues there. */
final class LogPositions {

    private static final Logger LOG = LoggerFactory.getLogger(LogPositions.class);

    private final Path file;
    private final SortedMap<String, Place> places;
    private SortedMap<String, Place> saved;

    private record Notes(SortedMap<String, Place> places) {}

    private LogPositions(Path file, SortedMap<String, Place> places) {
        this.file = file;
        this.places = new TreeMap<>(places);
        this.saved = places;
    }

    /** Without a readable file, logs are shipped from their beginning: duplicates are better than gaps. */
    static LogPositions readFrom(Path file) {
        try {
            if (Files.exists(file)) {
                return new LogPositions(
                        file,
                        ProtocolJson.read(Files.readString(file), Notes.class).places());
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            LOG.warn(
                    "cannot read the positions file {}, so logs are shipped from the beginning: {}",
                    file,
                    unreadable.getMessage());
        }
        return new LogPositions(file, Collections.emptySortedMap());
    }

    /** Empty for a log of which nothing was sent. */
    Optional<Place> of(String log) {
        return Optional.ofNullable(places.get(log));
    }

    void reached(String log, Place place) {
        places.put(log, place);
    }

    /** Writes the file, if a position has changed. */
    void save() throws IOException {
        if (places.equals(saved)) {
            return;
        }
        var whole = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(whole, ProtocolJson.write(new Notes(places)));
        Files.move(whole, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        saved = new TreeMap<>(places);
    }
}
