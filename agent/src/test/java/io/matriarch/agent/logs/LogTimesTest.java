package io.matriarch.agent.logs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogTimesTest {

    private static final Instant NOW = Instant.parse("2026-06-01T00:00:00Z");

    private static List<String> times(String... lines) {
        return LogTimes.of(List.of(lines), NOW, ZoneId.of("Europe/Berlin")).stream()
                .map(Instant::toString)
                .toList();
    }

    @Test
    void understandsWhoeverWritesLogsOnANode() {
        assertThat(times("2026-01-01 12:00:01.250 UTC [7] LOG:  PostgreSQL"))
                .containsExactly("2026-01-01T12:00:01.250Z");
        assertThat(times("2026-07-01 12:00:01.250 CEST [7] LOG PgBouncer")).containsExactly("2026-07-01T10:00:01.250Z");
        assertThat(times("2026-01-01 12:00:01.250 P00   INFO: pgBackRest")).containsExactly("2026-01-01T11:00:01.250Z");
        assertThat(times("2026-01-01T12:00:01.250+01:00 INFO  Agent")).containsExactly("2026-01-01T11:00:01.250Z");
        assertThat(times("[NOTICE]   (4711) : HAProxy")).containsExactly(NOW.toString());
        assertThat(times("2026-13-01 12:00:01.250 UTC no date")).containsExactly(NOW.toString());
    }

    /** Loki would drop the second of two lines that are alike in text and time. */
    @Test
    void givesEachLineATimeOfItsOwn() {
        assertThat(times(
                        "---- PROCESS START ----",
                        "2026-01-01 12:00:01.250 UTC SELECT",
                        ")",
                        ")",
                        "2026-01-01 12:00:01.250 UTC"))
                .containsExactly(
                        "2026-01-01T12:00:01.250Z",
                        "2026-01-01T12:00:01.250000001Z",
                        "2026-01-01T12:00:01.250000002Z",
                        "2026-01-01T12:00:01.250000003Z",
                        "2026-01-01T12:00:01.250000004Z");
    }
}
