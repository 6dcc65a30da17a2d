package io.matriarch.orchestrator.logs;

import io.matriarch.orchestrator.inspection.Inspected;
import io.matriarch.orchestrator.logs.LogsBody.Entry;
import io.matriarch.orchestrator.logs.LogsBody.Note;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.logs.LogBookmark;
import io.matriarch.protocol.logs.LogEntry;
import io.matriarch.protocol.logs.LogExcerpt;
import io.matriarch.protocol.logs.LogQuery;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Merges the members' answers to one request by time. */
final class LogMerge {

    private LogMerge() {}

    /** @param asked the request as this member got it */
    record Reply(InstanceId member, LogQuery asked, Inspected<LogExcerpt> inspected) {}

    /**
     * Without a cursor the newest entries of all members are kept. With one, all are, because each member's bookmark has
     * moved past them.
     *
     * @param begun before the members were asked
     */
    static LogsBody of(ClusterName cluster, LogQuery query, List<Reply> replies, Instant begun) {
        var entries = new ArrayList<Entry>();
        var notes = new ArrayList<Note>();
        var bookmarks = new TreeMap<Integer, LogBookmark>();
        var more = false;
        for (var reply : replies) {
            var member = reply.member();
            switch (reply.inspected()) {
                case Inspected.Answer<LogExcerpt>(var excerpt) -> {
                    excerpt.entries().forEach(entry -> entries.add(entry(member, entry)));
                    excerpt.gaps().forEach(gap -> notes.add(new Note(member.value(), Note.INCOMPLETE, gap)));
                    bookmarks.put(member.seq(), excerpt.next());
                    more |= excerpt.more();
                }
                case Inspected.Problem<LogExcerpt>(var why) -> {
                    notes.add(new Note(member.value(), Note.UNREACHABLE, "cannot read its logs: " + why));
                    bookmarks.put(member.seq(), reply.asked().after().orElse(new LogBookmark(begun, List.of())));
                }
            }
        }
        entries.sort(Comparator.comparing(Entry::time));
        var follows = replies.stream().anyMatch(reply -> reply.asked().after().isPresent());
        var excess = follows ? 0 : Math.max(0, entries.size() - query.lines());
        var cursor = query.until().isPresent() ? Optional.<String>empty() : new LogCursor(begun, bookmarks).text();
        return new LogsBody(
                cluster.value(), entries.subList(excess, entries.size()), notes, more || excess > 0, cursor);
    }

    private static Entry entry(InstanceId member, LogEntry entry) {
        return new Entry(
                entry.time(),
                entry.estimated(),
                member.value(),
                entry.source(),
                entry.file(),
                entry.text(),
                entry.truncated());
    }
}
