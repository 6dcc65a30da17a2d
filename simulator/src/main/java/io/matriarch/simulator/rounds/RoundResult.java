package io.matriarch.simulator.rounds;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * How one round went. The components are the fields of the JSON output.
 *
 * @param phase as {@code matriarch operations} had it just before the fault
 * @param unmanaged whether the fault met a release that went on, or an adoption that was undone
 * @param exits the commands that an operator had to give
 */
record RoundResult(
        long seed,
        String operation,
        String phase,
        String fault,
        long outageMillis,
        long limitMillis,
        boolean unmanaged,
        List<String> exits,
        int acknowledged,
        int discarded,
        Instant startedAt,
        List<RoundViolation> violations) {

    static final String NONE = "none";

    RoundResult {
        exits = List.copyOf(exits);
        violations = List.copyOf(violations);
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** One line, and one more for each violation. */
    List<String> lines() {
        var line = String.format(
                Locale.ROOT,
                "%s seed %d: %s, phase %s, %s; outage %.1f s (%s); %s; %d writes%s",
                violations.isEmpty() ? "ok  " : "FAIL",
                seed,
                operation,
                phase,
                fault,
                outageMillis / 1e3,
                "limit %d s%s".formatted(limitMillis / 1_000, unmanaged ? ", unmanaged" : ""),
                exits.isEmpty() ? "no exit used" : "exit needed: " + String.join(", ", exits),
                acknowledged,
                discarded == 0 ? "" : ", %d discarded on request".formatted(discarded));
        return Stream.concat(
                        Stream.of(line),
                        violations.stream().map(found -> "     %s: %s".formatted(word(found.check()), found.detail())))
                .toList();
    }
}
