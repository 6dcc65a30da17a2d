package io.matriarch.protocol.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.DatabaseName;
import java.util.List;
import java.util.Optional;

/**
 * The schedule of automatic restore drills, and what each has to find.
 *
 * @param schedule five fields as crontab(5) has them, in UTC
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record DrillSpec(Optional<String> schedule, List<Assertion> assertions) {

    public static final DrillSpec NONE = new DrillSpec(Optional.empty(), List.of());

    public DrillSpec {
        assertions = List.copyOf(assertions);
    }

    /** A query that has to return one row with the single value {@code true}. */
    public record Assertion(DatabaseName database, String sql) {}
}
