package io.matriarch.protocol.postgres;

import java.util.List;
import java.util.stream.Stream;

/**
 * A cluster's declared access rules.
 *
 * @param rules the first that matches decides
 * @param exhaustive whether all other connections are refused; otherwise private networks may connect with a password
 */
public record AccessSpec(List<AccessRule> rules, boolean exhaustive) {

    /** Nothing is declared. */
    public static final AccessSpec NONE = new AccessSpec(List.of(), false);

    public AccessSpec {
        rules = List.copyOf(rules);
    }

    /** The same with one more rule, the last. */
    public AccessSpec and(AccessRule rule) {
        return new AccessSpec(Stream.concat(rules.stream(), Stream.of(rule)).toList(), exhaustive);
    }
}
