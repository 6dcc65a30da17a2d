package io.matriarch.core.recovery;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.JournalEvents.ClockCorrected;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.TaskEvents.SystemRestored;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Which timeline was live at each moment, by the journal.
 *
 * @param periods oldest first; none where there is no journal to ask
 */
public record TimelineLog(List<Period> periods) {

    public static final TimelineLog NONE = new TimelineLog(List.of());

    public TimelineLog {
        periods = List.copyOf(periods);
    }

    /**
     * The time of one timeline.
     *
     * @param continues whether it began with a promotion, and not with a restore or a major upgrade
     * @param begins where it has left the one before, if the journal knows
     */
    public record Period(
            SystemIdentifier system, Timeline timeline, Instant since, boolean continues, Optional<Lsn> begins) {}

    /** The log after one more event. An outdated journal has missed some timelines, so its adoption begins the log anew. */
    public TimelineLog after(ClusterState before, ClusterEvent event, ClusterState after) {
        if (after.leader().isEmpty() || after.system().isEmpty()) {
            return NONE;
        }
        if (event instanceof ClockCorrected corrected) {
            return corrected
                    .lastTrueTimeline()
                    .map(last -> redated(last, corrected))
                    .orElse(this);
        }
        if (event instanceof SystemRestored) {
            return this;
        }
        var known = event instanceof ClusterAdopted ? List.<Period>of() : periods;
        var system = after.system().get();
        var timeline = after.leader().get().timeline();
        var sameSystem = !known.isEmpty() && known.getLast().system().equals(system);
        if (sameSystem && known.getLast().timeline().equals(timeline)) {
            return this;
        }
        var restored = before.change().orElse(null) instanceof LeadershipChange.Failover failover
                && failover.restored().isPresent();
        return new TimelineLog(Stream.concat(
                        known.stream(),
                        Stream.of(new Period(
                                system,
                                timeline,
                                event.at(),
                                sameSystem && !restored,
                                after.leader().get().begins())))
                .toList());
    }

    /** Moves the periods that the wrong clock has dated. One from an earlier process is only known not to lie in the future. */
    private TimelineLog redated(int lastTrueTimeline, ClockCorrected corrected) {
        return new TimelineLog(periods.stream()
                .map(period -> {
                    var isWrong = period.system().equals(periods.getLast().system())
                            && period.timeline().value() > lastTrueTimeline;
                    var since = isWrong || period.since().isAfter(corrected.at())
                            ? period.since().plus(corrected.by())
                            : period.since();
                    return new Period(period.system(), period.timeline(), since, period.continues(), period.begins());
                })
                .toList());
    }

    /** The period of that moment, and those that continue it; empty before the first. */
    public List<Period> from(Instant moment) {
        var index = (int) periods.stream()
                        .takeWhile(period -> !period.since().isAfter(moment))
                        .count()
                - 1;
        return index < 0
                ? List.of()
                : Stream.concat(
                                Stream.of(periods.get(index)),
                                periods.stream().skip(index + 1L).takeWhile(Period::continues))
                        .toList();
    }

    /** The latest period, and those that it continues, newest first. */
    public List<Period> current() {
        var continuing =
                periods.reversed().stream().takeWhile(Period::continues).count();
        return periods.reversed().stream().limit(continuing + 1).toList();
    }

    /** When the period after that moment's begins. */
    public Optional<Instant> nextChange(Instant moment) {
        return periods.stream().map(Period::since).filter(moment::isBefore).findFirst();
    }
}
