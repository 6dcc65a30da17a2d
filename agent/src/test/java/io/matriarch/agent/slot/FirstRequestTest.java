package io.matriarch.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstRequestTest {

    private static final TimelineHistory HISTORY = new TimelineHistory(
            List.of(
                    new TimelineHistory.Ancestor(new Timeline(1), new Lsn(1_000)),
                    new TimelineHistory.Ancestor(new Timeline(2), new Lsn(2_000))),
            new Timeline(3));

    /** The switch point is 2000, the WAL ends at 9000, and the slot was last seen idle at 0 ms. */
    @ParameterizedTest
    @CsvSource({
        "up to the switch point,                     1500, 2000,   50, 5, Behind",
        "with a byte added,                          1500, 2001,   50, 5, Behind",
        "beyond it,                                  1500, 2040,   50, 5, Ahead",
        "after a gap in which it may have been here, 1500, 2040,  200, 5, Unknown",
        "after a gap in which nothing was sent,      1500, 2040, 1500, 0, Ahead",
        "after a long gap,                           1500, 2040, 5000, 0, Unknown",
        "beyond all WAL of this server,              1500, 9040, 5000, 5, Ahead",
        "without a position,                         1500,    0,   50, 0, Unknown",
        "between two switch points,                   900, 1500,   50, 0, Unknown",
        "before both,                                 900, 1000,   50, 0, Behind",
        "beyond both,                                 900, 2040,   50, 0, Ahead"
    })
    void judgesARequest(String what, long confirmed, long from, long atMillis, long sent, String verdict) {
        var before = new FirstRequest(new Lsn(confirmed), 0, false, Optional.of(Instant.EPOCH));

        assertThat(after(before, asking(confirmed, from, atMillis, sent), atMillis)
                        .getClass()
                        .getSimpleName())
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "after a committed row,                       1900, COMMITTED,       Behind",
        "after a row whose commit was lost,           1900, UNCOMMITTED,     Unknown",
        "after a row at the switch point,             2000, COMMITTED,       Unknown",
        "where it has taken a snapshot of this server, 3000, COMMITTED,       Unknown",
        "where this server has no record,             3000, INSIDE_A_RECORD, Ahead",
        "in WAL that is gone,                         3000, UNREADABLE,      Unknown"
    })
    void judgesAnotherConsumerByTheWalAtItsPosition(String what, long from, WalPositionKind place, String verdict) {
        var request = new SlotPoll.Request(new Lsn(from), Instant.ofEpochMilli(50), false);
        var slot = Polls.slot("feed", "shop", 1_500, 0, Optional.of(new SlotPoll.Session(7, Optional.of(request))));
        var before = new FirstRequest(new Lsn(1_500), 0, false, Optional.of(Instant.EPOCH));

        assertThat(before.after(slot, Polls.primary(100, 9_000, slot), HISTORY, _ -> place)
                        .getClass()
                        .getSimpleName())
                .isEqualTo(verdict);
    }

    @Test
    void waitsWhileTheConsumerIsAway() {
        var before = new FirstRequest(new Lsn(1_500), 0, false, Optional.of(Instant.EPOCH));

        var waiting = (FirstRequest.Verdict.Waiting)
                after(before, Polls.slot("feed", "shop", 1_500, 0, Optional.empty()), 60_000);

        assertThat(after(waiting.next(), asking(1_500, 3_000, 60_050, 5), 60_100))
                .isInstanceOf(FirstRequest.Verdict.Ahead.class);
    }

    @Test
    void aSessionBetweenTwoPollsLeavesNoProof() {
        var before = new FirstRequest(new Lsn(1_500), 0, false, Optional.of(Instant.EPOCH));

        assertThat(after(before, Polls.slot("feed", "shop", 1_500, 1, Optional.empty()), 100))
                .isInstanceOf(FirstRequest.Verdict.Unknown.class);
        assertThat(after(before, Polls.slot("feed", "shop", 2_500, 0, Optional.empty()), 100))
                .isInstanceOf(FirstRequest.Verdict.Unknown.class);
    }

    @Test
    void anAgentThatHasNotWatchedSinceThePromotionHasNoProofEither() {
        var idle = Polls.slot("feed", "shop", 1_500, 0, Optional.empty());
        var waiting = (FirstRequest.Verdict.Waiting) after(FirstRequest.unwatched(idle), idle, 0);

        assertThat(after(waiting.next(), asking(1_500, 3_000, 50, 0), 100))
                .isInstanceOf(FirstRequest.Verdict.Unknown.class);
    }

    private static SlotPoll.Slot asking(long confirmed, long from, long atMillis, long sent) {
        var request = new SlotPoll.Request(new Lsn(from), Instant.ofEpochMilli(atMillis), true);
        return Polls.slot("feed", "shop", confirmed, sent, Optional.of(new SlotPoll.Session(7, Optional.of(request))));
    }

    private static FirstRequest.Verdict after(FirstRequest before, SlotPoll.Slot slot, long millis) {
        return before.after(slot, Polls.primary(millis, 9_000, slot), HISTORY, _ -> WalPositionKind.UNREADABLE);
    }
}
