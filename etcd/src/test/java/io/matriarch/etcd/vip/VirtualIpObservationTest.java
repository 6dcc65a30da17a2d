package io.matriarch.etcd.vip;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.etcd.client.EtcdTransaction.Stored;
import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VirtualIpObservationTest {

    private static final VirtualIpRecord RECORD =
            new VirtualIpRecord("pg-test-1", new Epoch(5), Duration.ofMillis(2_800));

    private static VirtualIpObservation seen(String text, long keyRevision, long revision, long sinceMillis) {
        return new VirtualIpObservation(
                Optional.of(new Stored(text, keyRevision, 1)),
                revision,
                Duration.ofMillis(sinceMillis).toNanos());
    }

    private static Duration remaining(VirtualIpObservation sight, String instance, long atMillis) {
        return sight.remaining(instance, Duration.ofMillis(atMillis).toNanos());
    }

    @Test
    void anotherWaitsFromWhenItFirstSawTheLastWrite() {
        var sight = seen(RECORD.text(), 10, 10, 0)
                .and(seen(RECORD.text(), 11, 11, 300))
                // Read again, much later, and unchanged.
                .and(seen(RECORD.text(), 11, 99, 2_000));
        assertThat(remaining(sight, "pg-test-2", 3_000)).isEqualTo(Duration.ofMillis(100));
        assertThat(remaining(sight, "pg-test-2", 3_100)).isZero();
    }

    @Test
    void wordThatComesLateChangesNothing() {
        var sight = seen(RECORD.text(), 11, 50, 1_000);
        assertThat(sight.and(seen(RECORD.text(), 10, 10, 1_100))).isEqualTo(sight);
    }

    @Test
    void nobodyWaitsForAKeyThatIsGoneOrItsOwn() {
        assertThat(remaining(new VirtualIpObservation(Optional.empty(), 3, 0), "pg-test-2", 0))
                .isZero();
        assertThat(remaining(seen(RECORD.text(), 10, 10, 0), "pg-test-1", 0)).isZero();
        assertThat(remaining(seen("pg-test-1", 10, 10, 0), "pg-test-1", 0)).isZero();
    }

    /** Agents of before write the key once, and keep its lease alive. */
    @Test
    void aKeyThatIsNotWrittenAgainIsLeftAloneUntilItIsGone() {
        assertThat(remaining(seen("pg-test-1", 10, 10, 0), "pg-test-2", 3_600_000))
                .isPositive();
    }
}
