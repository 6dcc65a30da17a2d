package io.matriarch.simulator.rounds;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class AvailabilityTest {

    private static final List<Ledger.Write> WRITES = LongStream.of(1, 100, 130, 110, 135)
            .mapToObj(at -> new Ledger.Write(at, 14, 1, at - 1, at))
            .toList();

    @Test
    void theOutageIsTheLongestGapFromTheFaultOn() {
        assertThat(Availability.outage(WRITES, 95, 140)).hasNanos(20);
        assertThat(Availability.outage(WRITES, 50, 140)).hasNanos(50);
    }

    @Test
    void anOutageThatHasNotEndedCounts() {
        assertThat(Availability.outage(WRITES, 95, 200)).hasNanos(65);
        assertThat(Availability.outage(List.of(), 95, 200)).hasNanos(105);
    }

    @Test
    void aPhaseExtendsTheLimitUpToAMinute() {
        assertThat(Availability.limit(ofSeconds(30), ofSeconds(10))).hasSeconds(40);
        assertThat(Availability.limit(ofSeconds(30), ofSeconds(300))).hasSeconds(60);
        assertThat(Availability.limit(ofSeconds(90), ofSeconds(10))).hasSeconds(90);
    }

    @Test
    void anOutagePastTheLimitIsAViolation() {
        assertThat(Availability.check(ofSeconds(40), ofSeconds(40))).isEmpty();
        assertThat(Availability.check(ofSeconds(41), ofSeconds(40)))
                .map(RoundViolation::check)
                .contains(RoundViolation.Check.OUTAGE);
    }
}
