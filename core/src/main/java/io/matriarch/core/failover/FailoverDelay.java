package io.matriarch.core.failover;

import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.time.Duration;
import java.util.Optional;

/** The setting {@code pg_failover_delay}: how long an unreachable primary is waited for. */
public final class FailoverDelay {

    /** The code of that wait. */
    public static final String CODE = "failover-delay";

    /** How often the agent of a primary reports. */
    public static final Duration REPORT_INTERVAL = Duration.ofMillis(500);

    /** How often a primary makes a heartbeat write that standbys acknowledge. Its write deadline has to outlast one that is lost. */
    public static final Duration QUORUM_HEARTBEAT = Duration.ofMillis(500);

    /** How often it makes one that waits for no standby. */
    public static final Duration PLAIN_HEARTBEAT = Duration.ofSeconds(1);

    private FailoverDelay() {}

    public static Duration of(ClusterSettings settings) {
        return settings.declared(NamedSetting.FAILOVER_DELAY)
                .flatMap(NamedSetting.FAILOVER_DELAY.parser())
                .orElse(Duration.ZERO);
    }

    /** How long a host that answers nothing is waited for after its last report, so that an outage within the delay causes no failover. */
    public static Duration afterLastReport(ClusterSettings settings) {
        var delay = of(settings);
        // A standby tries three handshakes in each probe, and has to report the one that is answered.
        return delay.isZero()
                ? delay
                : delay.plus(REPORT_INTERVAL)
                        .plusMillis(Timings.of(settings).probe().toMillis() * 2 / 5);
    }

    /** The rule that {@code delay} breaks if it leaves no time for a promotion within {@code rto}. */
    public static Optional<String> objection(Duration delay, Duration rto) {
        var promotion = Timings.of(rto).promotion();
        var longest = rto.minus(promotion);
        return delay.compareTo(longest) <= 0
                ? Optional.empty()
                : Optional.of("pg_failover_delay must be at most %d s, which is pg_rto (%d s) less %d s for a promotion"
                        .formatted(longest.toSeconds(), rto.toSeconds(), promotion.toSeconds()));
    }
}
