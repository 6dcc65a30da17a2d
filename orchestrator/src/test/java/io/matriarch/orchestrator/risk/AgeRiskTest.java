package io.matriarch.orchestrator.risk;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.HostAge;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AgeRiskTest {
    private static final InstanceId PRIMARY = InstanceId.parse("pg-test-1");

    private static List<Risk.Finding> findings(long secondsAhead, long oldestId) {
        return AgeRisk.of(PRIMARY, Map.of(PRIMARY, new HostAge(Duration.ofSeconds(secondsAhead), oldestId)));
    }

    @Test
    void namesAClockThatDiffersInEitherDirection() {
        assertThat(findings(-2, 0)).isEmpty();
        assertThat(findings(-60, 0)).singleElement().asString().contains("clock-differs", "behind");
        assertThat(findings(60, 0)).singleElement().asString().contains("clock-differs", "ahead of");
    }

    @Test
    void wraparoundBecomesCritical() {
        assertThat(findings(0, 1_100_000_000))
                .extracting(Risk.Finding::severity)
                .containsExactly("warning");
        assertThat(findings(0, 1_800_000_000))
                .extracting(Risk.Finding::severity)
                .containsExactly("critical");
    }
}
