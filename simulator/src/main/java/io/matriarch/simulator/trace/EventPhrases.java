package io.matriarch.simulator.trace;

import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Seconds;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.sla.Loss;
import io.matriarch.simulator.sla.Outage;
import java.time.Duration;
import java.util.Locale;

/** Phrases for the longer lines of a trace. */
final class EventPhrases {

    private EventPhrases() {}

    static String recorded(StandbyRecord record) {
        var former = record.isSettled()
                ? ""
                : ", after "
                        + String.join(
                                ", ",
                                record.former().stream().map(Object::toString).toList());
        return "synchronous standbys in epoch %s: %s%s".formatted(record.epoch(), record.current(), former);
    }

    static String writable(TraceEvent.BecameWritable now) {
        return now.timeline().equals(now.parent())
                ? "accepts writes, on timeline " + now.timeline()
                : "accepts writes, on timeline %s, forked from %s at %s"
                        .formatted(now.timeline(), now.parent(), now.forkedAt());
    }

    static String gone(TraceEvent.WalDiscarded gone) {
        return "WAL of timeline %s from %s to %s is discarded%s"
                .formatted(
                        gone.timeline(), gone.from(), gone.to(), gone.quarantined() ? ", and kept in quarantine" : "");
    }

    static String replaced(TraceEvent.DataReplaced data) {
        return "data directory replaced (%s)%s".formatted(data.how(), data.keptOld() ? ", the old one is kept" : "");
    }

    static String deleted(TraceEvent.LeftoverDeleted leftover) {
        return "the old data directory is deleted"
                + (leftover.replacementStreams() ? "" : " before the new one is streaming");
    }

    static String notPersisted(TraceEvent.PersistFailed failed) {
        return "%d of %s could not be written%s"
                .formatted(
                        failed.sequenceNumber(),
                        failed.persistenceId(),
                        failed.committed() ? ", according to the response; it was committed anyway" : "");
    }

    static String answered(TraceEvent.CommandAnswered answered) {
        return "%s is %s: %s"
                .formatted(
                        AgentPhrases.asked(answered.command()),
                        answered.accepted() ? "accepted" : "refused",
                        answered.answer());
    }

    static String began(PlannedFault planned, String on) {
        var lasts = planned.lasts().isZero() ? "" : ", for " + Seconds.write(planned.lasts());
        return planned.fault().word() + parts(planned) + on(on) + lasts;
    }

    static String over(PlannedFault planned, String on) {
        return "%s%s ends".formatted(planned.fault().word(), on(on));
    }

    private static String on(String on) {
        return on.isEmpty() ? "" : " on " + on;
    }

    /** Its figures, such as {@code factor=7.0}, as its record prints them. */
    private static String parts(PlannedFault planned) {
        var printed = planned.fault().toString();
        var inside = printed.substring(printed.indexOf('[') + 1, printed.length() - 1);
        return inside.isEmpty() ? "" : " (" + inside.toLowerCase(Locale.ROOT) + ")";
    }

    static String outage(Outage outage) {
        return "writes resume after %s (detect %s, fence %s, promote %s, route %s); cause: %s%s"
                .formatted(
                        seconds(outage.total()),
                        seconds(outage.detect()),
                        seconds(outage.fence()),
                        seconds(outage.promote()),
                        seconds(outage.route()),
                        outage.cause(),
                        outage.excluded().map("; excluded: %s"::formatted).orElse(""));
    }

    static String loss(Loss loss) {
        return "%s lost, %,d bytes of WAL; cause: %s%s"
                .formatted(
                        loss.writes() == 1
                                ? "1 acknowledged write is"
                                : "%,d acknowledged writes are".formatted(loss.writes()),
                        loss.bytes(),
                        loss.cause(),
                        loss.excluded().map("; exemption: %s"::formatted).orElse(""));
    }

    private static String seconds(Duration duration) {
        return Amounts.seconds(duration);
    }
}
