package io.matriarch.agent.logs;

import io.matriarch.protocol.logs.LogBookmark;
import io.matriarch.protocol.logs.LogEntry;
import io.matriarch.protocol.logs.LogExcerpt;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.TreeSet;

/**
 * Finds the newest entries of many files. It reads backwards, always in the file whose unread part is the newest, so
 * whenever it stops, everything after one point in time has been searched.
 */
final class NewestEntries {

    /**
     * How many messages in a row have to be older than a time before the rest of their file is taken to be. A forged
     * timestamp always has a true one close before it.
     */
    private static final int WITNESSES = 16;

    private final LogSearch search;
    private final PriorityQueue<Scan> scans = new PriorityQueue<>(
            Comparator.comparing((Scan scan) -> scan.newestUnread).reversed());
    private final TreeSet<Found> found =
            new TreeSet<>(Comparator.comparing((Found one) -> one.entry().time())
                    .thenComparingInt(Found::file)
                    .thenComparingLong(Found::offset));
    private long chars;

    /** The time of the newest entry that did not fit. */
    private Instant dropped = Instant.MIN;

    private record Found(LogEntry entry, int file, long offset) {}

    NewestEntries(LogSearch search, List<LogSegment> segments) {
        this.search = search;
        for (var i = 0; i < segments.size(); i++) {
            queue(new Scan(segments.get(i), i));
        }
    }

    LogExcerpt read(LogBookmark next) {
        while (!scans.isEmpty() && !isComplete(scans.element().newestUnread)) {
            if (search.isLate()) {
                search.gap("the search took too long and was stopped; to continue, search again until %s"
                        .formatted(scans.element().newestUnread));
                return search.excerpt(entries(), !dropped.equals(Instant.MIN), next);
            }
            advance(scans.remove());
        }
        if (found.size() < search.query().lines() && !dropped.equals(Instant.MIN)) {
            search.gap("the answer is limited to %d characters; entries up to %s are left out"
                    .formatted(LogSearch.MOST_CHARS, dropped));
        }
        return search.excerpt(entries(), !scans.isEmpty() || !dropped.equals(Instant.MIN), next);
    }

    private List<LogEntry> entries() {
        return found.stream().map(Found::entry).toList();
    }

    /** Whether nothing up to that time would be part of the answer. */
    private boolean isComplete(Instant newestUnread) {
        return !newestUnread.isAfter(dropped)
                || (found.size() == search.query().lines()
                        && (found.isEmpty()
                                || !newestUnread.isAfter(found.first().entry().time())));
    }

    private void queue(Scan scan) {
        if (scan.end > 0
                && search.query().since().filter(scan.newestUnread::isBefore).isEmpty()) {
            scans.add(scan);
        }
    }

    private void advance(Scan scan) {
        try {
            scan.readBlock();
            queue(scan);
        } catch (LogSegment.Rotated rotated) {
            search.gap("%s was rotated while it was read; try again".formatted(scan.segment.name()));
        } catch (IOException unreadable) {
            search.gap("cannot read %s: %s".formatted(scan.segment.name(), unreadable));
        }
    }

    private void keep(Found one) {
        found.add(one);
        chars += LogSearch.chars(one.entry());
        while (found.size() > search.query().lines() || chars > LogSearch.MOST_CHARS) {
            var oldest = found.removeFirst().entry();
            chars -= LogSearch.chars(oldest);
            dropped = oldest.time().isAfter(dropped) ? oldest.time() : dropped;
        }
    }

    /** The unread part of one file. */
    private final class Scan {
        private final LogSegment segment;
        private final int file;
        private final ArrayDeque<Instant> lastTimes = new ArrayDeque<>();
        private Instant newestUnread;
        private long end;
        private boolean begun;

        Scan(LogSegment segment, int file) {
            this.segment = segment;
            this.file = file;
            this.end = segment.size();
            // The kernel's clock for files lags by a tick.
            this.newestUnread = segment.modified().plusMillis(20);
        }

        void readBlock() throws IOException {
            var until = search.query().until();
            if (!begun && until.isPresent()) {
                end = segment.endFor(until.get());
            }
            begun = true;
            var block = segment.before(end, lastTimes.isEmpty() ? segment.modified() : lastTimes.getLast());
            for (var message : block.messages().reversed()) {
                if (!message.time().isBefore(dropped)) {
                    search.select(segment, message).ifPresent(entry -> keep(new Found(entry, file, message.start())));
                }
                lastTimes.addLast(message.time());
                if (lastTimes.size() > WITNESSES) {
                    lastTimes.removeFirst();
                }
                end = message.start();
                if (search.isLate()) {
                    break;
                }
            }
            if (block.messages().isEmpty()) {
                end = block.rest();
            }
            if (lastTimes.size() == WITNESSES) {
                newestUnread = Collections.max(lastTimes);
            }
        }
    }
}
