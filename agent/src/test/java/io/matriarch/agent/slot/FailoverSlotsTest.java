package io.matriarch.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Lsn;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FailoverSlotsTest {

    @Test
    void aCopyThatStopsFollowingIsReportedUntilItMovesOn() {
        var nanos = new AtomicLong();
        var slots = new FailoverSlots(nanos::get);
        assertThat(slots.whyBehind(at(1), at(1))).isEmpty();
        nanos.addAndGet(Duration.ofHours(1).toNanos());
        assertThat(slots.whyBehind(at(1), at(2))).isEmpty();
        nanos.addAndGet(Duration.ofSeconds(59).toNanos());
        assertThat(slots.whyBehind(at(1), at(3))).isEmpty();
        nanos.addAndGet(Duration.ofSeconds(2).toNanos());
        assertThat(slots.whyBehind(at(1), at(4))).isPresent();
        assertThat(slots.whyBehind(at(4), at(5))).isEmpty();
    }

    private static ReplicationSlot at(long position) {
        var lsn = Optional.of(new Lsn(position));
        return new ReplicationSlot("reader", "postgres", "pgoutput", false, lsn, lsn, true, false, false, true, true);
    }
}
