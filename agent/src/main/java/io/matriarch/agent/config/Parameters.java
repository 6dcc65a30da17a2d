package io.matriarch.agent.config;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The declared parameters, as far as the server accepts them.
 *
 * @param mark identifies the declaration, so that the server can show that it has loaded it
 * @param values by name; a rejected parameter has its previous value
 * @param hostDefaults the defaults that depend on the machine
 * @param minimums the primary's values of the parameters that must not be lower on a standby
 * @see <a href="https://www.postgresql.org/docs/15/hot-standby.html#HOT-STANDBY-ADMIN">Administrator's overview</a>
 */
public record Parameters(
        String mark,
        SortedMap<String, String> values,
        SortedMap<String, String> hostDefaults,
        SortedMap<String, Integer> minimums) {

    public Parameters {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
        hostDefaults = Collections.unmodifiableSortedMap(new TreeMap<>(hostDefaults));
        minimums = Collections.unmodifiableSortedMap(new TreeMap<>(minimums));
    }
}
