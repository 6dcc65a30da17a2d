package io.matriarch.simulator.rounds;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Measures and judges the time without acknowledged writes. */
final class Availability {

    private static final Duration LONGEST = Duration.ofSeconds(60);

    private Availability() {}

    /** {@code pg_rto} plus the deadline of the phase, and at most 60 s unless {@code pg_rto} alone is longer. */
    static Duration limit(Duration rto, Duration phaseDeadline) {
        var cap = rto.compareTo(LONGEST) > 0 ? rto : LONGEST;
        var sum = rto.plus(phaseDeadline);
        return sum.compareTo(cap) > 0 ? cap : sum;
    }

    /** The longest time without an acknowledgement between two moments, including one that has not ended. */
    static Duration outage(List<Ledger.Write> writes, long fromNanos, long untilNanos) {
        var length = untilNanos - fromNanos;
        var moments = LongStream.concat(
                        LongStream.of(0, length),
                        writes.stream()
                                .mapToLong(write -> write.acknowledgedNanos() - fromNanos)
                                .filter(at -> at > 0 && at < length))
                .sorted()
                .toArray();
        return Duration.ofNanos(IntStream.range(1, moments.length)
                .mapToLong(i -> moments[i] - moments[i - 1])
                .max()
                .orElseThrow());
    }

    static Optional<RoundViolation> check(Duration outage, Duration limit) {
        return outage.compareTo(limit) <= 0
                ? Optional.empty()
                : Optional.of(new RoundViolation(
                        RoundViolation.Check.OUTAGE,
                        "no write was acknowledged for %d ms; the limit is %d ms"
                                .formatted(outage.toMillis(), limit.toMillis())));
    }
}
