package io.matriarch.orchestrator.request;

import io.matriarch.protocol.spec.Units;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** The times of scheduled operations. One without an offset is refused, because client and server may be in different zones. */
public final class DueTimes {

    /** The rule, as shown in errors. */
    public static final String RULE =
            "expected a time with a UTC offset, such as 2027-01-31T02:00Z or 2027-01-31T02:00+01:00, or a delay such as +90min";

    private DueTimes() {}

    /** Empty unless {@code text} follows the {@link #RULE}. */
    public static Optional<Instant> parse(String text, Instant now) {
        try {
            return text.startsWith("+")
                    ? Units.duration(text.substring(1))
                            .map(delay -> now.plus(delay).truncatedTo(ChronoUnit.SECONDS))
                    : Optional.of(
                            OffsetDateTime.parse(text.replaceFirst(" ", "T")).toInstant());
        } catch (DateTimeException | ArithmeticException noTime) {
            return Optional.empty();
        }
    }
}
