package io.matriarch.agent.slot;

import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.ConsumerFinding;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Judges a consumer by its first request after a promotion (ADR 72). A position beyond the switch point proves that it is ahead, unless
 * this server can have sent that position itself.
 *
 * @param confirmed the slot's position when this agent first saw it
 * @param sent its count of transactions on the standby
 * @param wasFlagged whether it had the flag {@code failover} there
 * @param idleAt the last poll that showed no session; absent if the consumer may have come and gone before this agent watched
 */
record FirstRequest(Lsn confirmed, long sent, boolean wasFlagged, Optional<Instant> idleAt) {

    /** Some consumers add a little to their position. No commit record fits into this. */
    private static final long SLACK_BYTES = 39;

    /**
     * No consumer connects, stores a change and connects again within this time. A subscription retries after 200 ms at
     * the soonest.
     */
    private static final Duration SHORTEST_SESSION = Duration.ofMillis(200);

    /** The same if no transaction has been decoded at all. */
    private static final Duration SHORTEST_IDLE_SESSION = Duration.ofSeconds(2);

    sealed interface Verdict {

        record Waiting(FirstRequest next) implements Verdict {}

        record Behind() implements Verdict {}

        record Ahead(ConsumerFinding finding) implements Verdict {}

        /** @param isOfLastPromotion false if the slot has not moved since an earlier one */
        record Unknown(ConsumerFinding finding, boolean isOfLastPromotion) implements Verdict {}
    }

    static FirstRequest onStandby(SlotPoll.Slot slot, SlotPoll poll) {
        return new FirstRequest(slot.position(), slot.sent(), slot.failover(), Optional.of(poll.at()));
    }

    static FirstRequest unwatched(SlotPoll.Slot slot) {
        return new FirstRequest(slot.position(), 0, false, Optional.empty());
    }

    /** After a poll of the primary. */
    Verdict after(SlotPoll.Slot slot, SlotPoll poll, TimelineHistory history, Function<Lsn, WalPositionKind> wal) {
        var last = history.begin();
        var first = history.ancestors().stream()
                .map(TimelineHistory.Ancestor::leftAt)
                .filter(point -> point.isAtLeast(confirmed))
                .reduce(last, Lsn::min);
        var request = slot.session().flatMap(SlotPoll.Session::request);
        var from = request.map(SlotPoll.Request::from);
        var unknown = new Verdict.Unknown(
                new ConsumerFinding(slot.name(), history.current(), first, from), first.equals(last));
        if (request.isEmpty()) {
            return slot.sent() > sent || isBeyond(slot.position(), last)
                    ? unknown
                    : new Verdict.Waiting(new FirstRequest(
                            confirmed,
                            sent,
                            wasFlagged,
                            idleAt.map(before -> slot.session().isPresent() ? before : poll.at())));
        }
        var asked = request.get();
        if (asked.from().equals(Lsn.ZERO)) {
            return unknown;
        }
        if (!isBeyond(asked.from(), first)) {
            return asked.isOfASubscription() || hasOnlyCommitted(asked.from(), first, wal)
                    ? new Verdict.Behind()
                    : unknown;
        }
        // Another consumer may have read its position from this server with SQL, as Debezium does for a snapshot.
        var isProven = isBeyond(asked.from(), poll.end())
                || (isBeyond(asked.from(), last)
                        && isFirst(asked, slot)
                        && (asked.isOfASubscription() || wal.apply(asked.from()) == WalPositionKind.INSIDE_A_RECORD));
        return isProven ? new Verdict.Ahead(new ConsumerFinding(slot.name(), history.current(), last, from)) : unknown;
    }

    /** Its position may be that of its last row, whose commit came later. */
    private static boolean hasOnlyCommitted(Lsn position, Lsn switchPoint, Function<Lsn, WalPositionKind> wal) {
        return !position.isAtLeast(switchPoint) && wal.apply(position) == WalPositionKind.COMMITTED;
    }

    private boolean isFirst(SlotPoll.Request request, SlotPoll.Slot slot) {
        var limit = slot.sent() == sent ? SHORTEST_IDLE_SESSION : SHORTEST_SESSION;
        return idleAt.filter(idle -> request.at().isBefore(idle.plus(limit))).isPresent();
    }

    private static boolean isBeyond(Lsn position, Lsn point) {
        return position.value() - point.value() > SLACK_BYTES;
    }
}
