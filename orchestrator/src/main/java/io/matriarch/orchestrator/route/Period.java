package io.matriarch.orchestrator.route;

import io.matriarch.orchestrator.explain.TimeArguments;
import java.time.Instant;
import java.util.Optional;

/** The query parameters {@code since} and {@code until}; both ends belong to the period. */
public record Period(Optional<Instant> since, Optional<Instant> until) {

    /** @throws Rejection when one is no time, or the period ends before it begins */
    public static Period of(Call call, Instant now) {
        var period = new Period(moment(call, Parameters.SINCE, now), moment(call, Parameters.UNTIL, now));
        if (period.since().isPresent() && !period.contains(period.since().get())) {
            throw Call.invalidParameter(
                    Parameters.UNTIL.name(),
                    call.parameter(Parameters.UNTIL).orElseThrow(),
                    "until must not be before since");
        }
        return period;
    }

    public static Optional<Instant> moment(Call call, Parameter parameter, Instant now) {
        return call.parameter(parameter)
                .map(text -> TimeArguments.parse(text, now)
                        .orElseThrow(() -> Call.invalidParameter(parameter.name(), text, TimeArguments.RULE)));
    }

    public boolean contains(Instant time) {
        return since.filter(time::isBefore).isEmpty()
                && until.filter(time::isAfter).isEmpty();
    }
}
