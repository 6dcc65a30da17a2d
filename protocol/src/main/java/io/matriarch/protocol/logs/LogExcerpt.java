package io.matriarch.protocol.logs;

import java.util.List;

/**
 * A member's answer to a {@link LogQuery}.
 *
 * @param entries the oldest first
 * @param more whether reading ended at a limit: older entries are left, or newer ones after a bookmark
 * @param gaps a sentence for each thing that could not be read or searched
 * @param next where to continue for newer entries
 */
public record LogExcerpt(List<LogEntry> entries, boolean more, List<String> gaps, LogBookmark next) {

    public LogExcerpt {
        entries = List.copyOf(entries);
        gaps = List.copyOf(gaps);
    }
}
