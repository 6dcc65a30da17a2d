package io.matriarch.agent.recovery;

import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.core.recovery.RestorePlan;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Compares the files that a recovery has asked for with its plan. PostgreSQL's own success proves too little: to it, a file that is
 * unreadable, missing or damaged is the end of the archive.
 */
final class FetchedWal {

    private static final Pattern RESULT = Pattern.compile("([0-9A-F]{24}|[0-9A-F]{8}\\.history) (\\d{1,3})");

    /** The exit codes of archive-get. Any other means that it could not read. */
    private static final int FETCHED = 0;

    private static final int ABSENT = 1;

    private final RestorePlan plan;
    private final Set<String> unreadableHistories = new TreeSet<>();
    private long lastSegment = -1;
    private int lastCode;

    FetchedWal(RestorePlan plan) {
        this.plan = plan;
    }

    /**
     * @param line the name of a file, and the exit code of archive-get
     * @throws IOException if the recovery has left the planned timeline history
     */
    void add(String line) throws IOException {
        var result = RESULT.matcher(line);
        if (!result.matches()) {
            throw new IOException("cannot tell which WAL was replayed: restore_command has noted '%s'".formatted(line));
        }
        var name = result.group(1);
        var code = Integer.parseInt(result.group(2));
        if (name.endsWith(".history")) {
            if (code > ABSENT) {
                unreadableHistories.add(name);
            }
            return;
        }
        var segment = plan.archive().segmentOf(new Lsn(Long.parseLong(name, 8, 16, 16) << 32))
                + Long.parseLong(name, 16, 24, 16);
        if (!name.equals(plan.path().nameOf(segment))) {
            throw new IOException("recovery has asked for WAL file %s, but the history of timeline %s has %s there"
                    .formatted(name, plan.path().timeline(), plan.path().nameOf(segment)));
        }
        if (segment >= lastSegment) {
            lastSegment = segment;
            lastCode = code;
        }
    }

    /** Why replay has run out of WAL before the end of the archive. PostgreSQL asks for a segment only after it has read all of the one before. */
    Optional<String> whyEndedEarly() {
        if (lastSegment < 0) {
            return Optional.of("no WAL file was fetched");
        }
        var file = "WAL file " + plan.path().nameOf(lastSegment);
        return switch (lastCode) {
            case FETCHED -> Optional.of(file + " has a damaged record");
            case ABSENT ->
                Optional.of(file + " is missing")
                        .filter(_ -> lastSegment < plan.reach().end());
            default -> Optional.of("%s is unreadable (pgBackRest's error %d)".formatted(file, lastCode));
        };
    }

    /** @throws IOException unless the archive is known to have no history file of the timeline that the recovery has begun */
    void requireUnused(Timeline begun) throws IOException {
        var name = TimelineHistory.fileName(begun);
        if (unreadableHistories.contains(name)) {
            throw new IOException(
                    "%s is unreadable in the archive, so timeline %s may be in use".formatted(name, begun));
        }
    }
}
