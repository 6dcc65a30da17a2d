package io.matriarch.orchestrator.explain;

import io.matriarch.protocol.spec.Units;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/** Parses points in time from the command line and the API. */
public final class TimeArguments {

    /** The error message for an invalid time. */
    public static final String RULE =
            "expected a time such as 2026-01-31T12:00:00Z, a UTC date such as 2026-01-31, or an age such as 90min, 12h or 30d";

    private TimeArguments() {}

    /** An ISO 8601 time with an offset, a date in UTC, or an age before {@code now}; empty for anything else. */
    public static Optional<Instant> parse(String text, Instant now) {
        try {
            return Optional.of(Units.duration(text)
                    .map(now::minus)
                    .orElseGet(() -> text.matches("\\d{4}-\\d\\d-\\d\\d")
                            ? LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant()
                            : OffsetDateTime.parse(text).toInstant()));
        } catch (DateTimeException noTime) {
            return Optional.empty();
        }
    }
}
