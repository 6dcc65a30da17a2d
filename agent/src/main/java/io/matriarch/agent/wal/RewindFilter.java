package io.matriarch.agent.wal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hides WAL segments of the source from pg_rewind, which copies all that it sees: those that the target has, and those that the source has only
 * preallocated. Where the library is missing or does not load, pg_rewind copies them as usual.
 *
 * @param from the first segment that the target has, as a file name without the timeline
 * @param until the first after that one which it needs
 */
public record RewindFilter(String from, String until) {

    private static final Logger LOG = LoggerFactory.getLogger(RewindFilter.class);
    private static final String LIBRARY = "rewind-filter.so";

    /** Writes the library to {@code directory}, and returns the words to put before the command. */
    public List<String> launcher(Path directory) {
        try (var shipped = RewindFilter.class.getResourceAsStream(LIBRARY)) {
            if (shipped == null) {
                return List.of();
            }
            var library = directory.resolve(LIBRARY);
            Files.copy(shipped, library, StandardCopyOption.REPLACE_EXISTING);
            return List.of("env", "LD_PRELOAD=" + library, "MATRIARCH_REWIND_FILES=" + condition());
        } catch (IOException e) {
            LOG.warn("cannot write {}, so pg_rewind copies all WAL: {}", LIBRARY, e.toString());
            return List.of();
        }
    }

    private String condition() {
        return """
                CASE WHEN path COLLATE "C" !~ '^pg_wal/[0-9A-F]{24}$' THEN true \
                WHEN %1$s >= '%2$s' AND %1$s < '%3$s' THEN false \
                WHEN pg_is_in_recovery() THEN true \
                ELSE %1$s <= right(pg_walfile_name(pg_current_wal_insert_lsn()), 16) END""".formatted("right(path, 16) COLLATE \"C\"", from, until);
    }
}
