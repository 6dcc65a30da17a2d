package io.matriarch.simulator.rounds;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.simulator.report.BuildInfo;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RoundsReportTest {

    private final RoundsReport report = new RoundsReport();

    @ParameterizedTest
    @CsvSource({"ACKNOWLEDGED_WRITES, 1", "EQUAL_CONTENTS, 1", "AMCHECK, 1", "OUTAGE, 2", "STUCK, 3"})
    void eachCheckFailsTheRun(RoundViolation.Check check, int exitCode) throws IOException {
        report.rounds.addAll(List.of(round(List.of(), new RoundViolation(check, "why")), round(List.of())));

        assertThat(report.summary().getLast()).startsWith("FAIL 1 of 2 rounds passed");
        var json = WireJson.lenient().readTree(report.json(BuildInfo.read()));
        assertThat(json.path("exitCode").asInt()).isEqualTo(exitCode);
        assertThat(json.at("/rounds/0/violations/0/check").asText()).isEqualTo(check.name());
    }

    @Test
    void anEmptyOrIncompleteRunDoesNotPass() {
        assertThat(report.exitCode()).isEqualTo(70);
        report.rounds.add(round(List.of()));
        assertThat(report.exitCode()).isZero();
        report.error = Optional.of("interrupted");
        assertThat(report.exitCode()).isEqualTo(70);
    }

    @Test
    void aRoundNamesItsFaultOutageAndExit() {
        assertThat(round(List.of("matriarch abort pg-live"), new RoundViolation(RoundViolation.Check.STUCK, "why"))
                        .lines())
                .containsExactly(
                        "FAIL seed 4: restore, phase restoring, host-cut; outage 4.2 s (limit 60 s); exit needed: matriarch abort pg-live; 90 writes, 7 discarded on request",
                        "     stuck: why");
    }

    private static RoundResult round(List<String> exits, RoundViolation... violations) {
        return new RoundResult(
                4,
                "restore",
                "restoring",
                "host-cut",
                4_200,
                60_000,
                false,
                exits,
                90,
                7,
                Instant.EPOCH,
                List.of(violations));
    }
}
