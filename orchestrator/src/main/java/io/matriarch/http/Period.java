package io.matriarch.http;

import io.matriarch.explain.Moments;
import java.time.Instant;
import java.util.Optional;

/** The query parameters {@code since} and {@code until}; both ends belong to the period. */
record Period(Optional<Instant> since, Optional<Instant> until) {

    /** @throws Rejection when one is no time, or the period ends before it begins */
    static Period of(Call call, Instant now) {
        var period = new Period(moment(call, "since", now), moment(call, "until", now));
        if (period.since().isPresent() && !period.contains(period.since().get())) {
            throw Call.invalidParameter(
                    "until", call.parameter("until").orElseThrow(), "until must not be before since");
        }
        return period;
    }

    static Optional<Instant> moment(Call call, String name, Instant now) {
        return call.parameter(name)
                .map(text ->
                        Moments.parse(text, now).orElseThrow(() -> Call.invalidParameter(name, text, Moments.RULE)));
    }

    boolean contains(Instant time) {
        return since.filter(time::isBefore).isEmpty()
                && until.filter(time::isAfter).isEmpty();
    }
}
