package io.matriarch.simulator.journal;

import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Each sequence number is written once, without gaps, and a writer that was superseded never writes again. */
public final class OneWriterPerSequenceNumber implements Checker {

    private final Findings findings;
    private final Map<String, Log> logs = new HashMap<>();

    private static final class Log {
        private long last;
        private String writer = "";
        private final Set<String> superseded = new HashSet<>();
    }

    public OneWriterPerSequenceNumber(Findings findings) {
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted event) {
            var log = logs.computeIfAbsent(event.persistenceId(), _ -> new Log());
            onPersisted(atNanos, event, log);
            log.last = Math.max(log.last, event.sequenceNumber());
        } else if (traceEvent instanceof TraceEvent.JournalReplaced(var events, var _)) {
            logs.values().forEach(log -> log.last = events);
        }
    }

    private void onPersisted(long atNanos, EventPersisted event, Log log) {
        if (event.sequenceNumber() <= log.last) {
            violated(
                    atNanos,
                    "%s writes sequence number %d of %s, which already exists"
                            .formatted(event.writer(), event.sequenceNumber(), event.persistenceId()));
        } else if (event.sequenceNumber() > log.last + 1) {
            violated(
                    atNanos,
                    "%s writes sequence number %d of %s after sequence number %d"
                            .formatted(event.writer(), event.sequenceNumber(), event.persistenceId(), log.last));
        }
        if (!event.writer().equals(log.writer)) {
            if (log.superseded.contains(event.writer())) {
                violated(
                        atNanos,
                        "%s writes sequence number %d of %s after %s has written"
                                .formatted(event.writer(), event.sequenceNumber(), event.persistenceId(), log.writer));
            }
            log.superseded.add(log.writer);
            log.writer = event.writer();
        }
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.ONE_WRITER_PER_SEQUENCE_NUMBER, atNanos, what);
    }
}
