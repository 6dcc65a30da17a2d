package io.matriarch.agent.logs;

import io.matriarch.agent.logs.InstanceLogs.Log;
import io.matriarch.agent.logs.LogFormat.Message;
import io.matriarch.protocol.logs.LogBookmark;
import io.matriarch.protocol.logs.LogBookmark.Mark;
import io.matriarch.protocol.logs.LogEntry;
import io.matriarch.protocol.logs.LogExcerpt;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SequencedMap;

/** Reads what has been written after a bookmark, the oldest first. A limit only leaves the rest for the next query. */
final class FollowingEntries {

    private final LogSearch search;
    private final Instant horizon;
    private final SequencedMap<Integer, Mark> marks = new LinkedHashMap<>();
    private final List<Tail> tails = new ArrayList<>();
    private boolean interrupted;

    FollowingEntries(LogSearch search, LogBookmark after, List<List<LogSegment>> logs) {
        this.search = search;
        this.horizon = after.horizon();
        after.marks().forEach(mark -> marks.put(mark.log(), mark));
        logs.forEach(segments -> tails.add(new Tail(segments)));
    }

    /** @param nextHorizon applies once everything is read */
    LogExcerpt read(Instant nextHorizon) {
        var waiting = new PriorityQueue<Tail>(
                Comparator.comparing(tail -> tail.unread.element().time()));
        tails.stream().filter(Tail::fill).forEach(waiting::add);
        var entries = new ArrayList<LogEntry>();
        var chars = 0;
        while (!waiting.isEmpty()) {
            var tail = waiting.remove();
            var entry = tail.take();
            entry.ifPresent(entries::add);
            chars += entry.map(LogSearch::chars).orElse(0);
            if (tail.fill()) {
                waiting.add(tail);
            }
            if (entries.size() >= search.query().lines() || chars >= LogSearch.MOST_CHARS || search.isLate()) {
                break;
            }
        }
        var isBehind = !waiting.isEmpty() || interrupted;
        var next = isBehind || nextHorizon.isBefore(horizon) ? horizon : nextHorizon;
        for (var tail : tails) {
            if (tail.segments.isEmpty() && !LogReader.needsMark(tail.last, next)) {
                marks.remove(tail.log.key());
            }
        }
        return search.excerpt(entries, !waiting.isEmpty(), LogReader.bookmark(next, List.copyOf(marks.values())));
    }

    /** The unread part of one log. */
    private final class Tail {
        private final Log log;
        private final LogSegment last;
        private final ArrayDeque<LogSegment> segments;
        private final ArrayDeque<Message> unread = new ArrayDeque<>();
        private long offset;

        /** Whether it has no mark, so that the horizon decides where it begins. */
        private boolean seeks = true;

        Tail(List<LogSegment> files) {
            last = files.getLast();
            log = last.log();
            segments = new ArrayDeque<>(files);
            var mark = marks.get(log.key());
            if (mark == null) {
                return;
            }
            var marked =
                    files.reversed().stream().filter(file -> file.has(mark)).findFirst();
            if (marked.isPresent()) {
                files.subList(0, files.indexOf(marked.get())).forEach(segments::remove);
                offset = mark.offset();
                seeks = false;
            } else {
                marks.remove(log.key());
                search.gap("%s was truncated, or rotated more than once, since it was last read; entries may be missing"
                        .formatted(log.name()));
            }
        }

        /** Whether there is a next message. */
        boolean fill() {
            try {
                while (unread.isEmpty() && !segments.isEmpty()) {
                    readBlock(segments.element());
                }
            } catch (LogSegment.Rotated rotated) {
                // The next query finds the mark in the rotated file.
                interrupted = true;
            } catch (IOException unreadable) {
                interrupted = true;
                search.gap("cannot read %s: %s".formatted(log.name(), unreadable));
            }
            return !unread.isEmpty();
        }

        private void readBlock(LogSegment segment) throws IOException {
            if (seeks && offset == 0) {
                offset = segment.modified().isBefore(horizon) ? segment.size() : segment.startFor(horizon);
            }
            if (offset >= segment.size()) {
                segments.remove();
                if (segments.isEmpty()) {
                    marks.put(log.key(), segment.mark(offset));
                }
                offset = 0;
                return;
            }
            for (var message : segment.from(offset)) {
                seeks &= message.time().isBefore(horizon);
                if (!seeks) {
                    unread.add(message);
                }
                offset = message.end();
            }
        }

        Optional<LogEntry> take() {
            var message = unread.remove();
            marks.put(log.key(), segments.element().mark(message.end()));
            return search.select(segments.element(), message);
        }
    }
}
