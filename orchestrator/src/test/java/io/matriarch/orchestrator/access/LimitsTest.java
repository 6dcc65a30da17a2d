package io.matriarch.orchestrator.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LimitsTest {

    private long nanos;

    @Test
    void failedLoginsAreCountedByAddressAndMinute() {
        var logins = new FailedLogins(() -> nanos);
        assertThat(IntStream.range(0, 10).mapToObj(_ -> logins.count("a"))).noneMatch(FailedLogins.Verdict::overLimit);

        nanos += Duration.ofSeconds(20).toNanos();
        assertThat(logins.count("a")).isEqualTo(new FailedLogins.Verdict(true, Duration.ofSeconds(40), 1));
        assertThat(logins.count("b")).isEqualTo(new FailedLogins.Verdict(false, Duration.ZERO, 1));

        nanos += Duration.ofSeconds(40).toNanos();
        assertThat(logins.count("a").overLimit()).isFalse();
    }

    @Test
    void manyAddressesCannotFillTheLog() {
        var logins = new FailedLogins(() -> nanos);

        assertThat(IntStream.range(0, 10_000)
                        .filter(n -> !logins.count("address " + n).overLimit()))
                .hasSize(600);
    }

    @Test
    void aNewConnectionDisplacesTheOldestOfTheBusiestAddressOnceThatHadTimeToSpeak() {
        var pending = new PendingConnections<String>(3, () -> nanos);
        pending.add("operator", "a");
        pending.add("first", "b");
        assertThat(pending.delay()).isZero();
        assertThat(pending.add("second", "b")).isEmpty();

        nanos += Duration.ofMillis(100).toNanos();
        assertThat(pending.delay()).hasMillis(150);
        assertThat(pending.add("third", "b")).contains("first");
        assertThat(pending.remove("operator")).isTrue();
        assertThat(pending.add("fourth", "b")).isEmpty();
    }

    @Test
    void aQuotaLimitsEachCallerAndAllAndKeepsAReserve() {
        var quota = new Quota(4, 2);
        var first = quota.take("a", 2, 0).orElseThrow();
        assertThat(quota.take("a", 1, 0)).isEmpty();
        assertThat(quota.take("b", 2, 1)).isEmpty();
        assertThat(quota.take("b", 2, 0)).isPresent();

        first.release();
        first.release();

        assertThat(quota.take("c", 2, 0)).isPresent();
        assertThat(quota.take("d", 1, 0)).isEmpty();
    }
}
