package io.matriarch.agent.postgres.internal.server;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The declared parameters, as far as the server accepts them.
 *
 * @param mark identifies the declaration, so that the server can show that it has loaded it
 * @param values by name; a rejected parameter has its previous value
 * @param usual the defaults that depend on the machine
 * @param least the primary's values of the parameters that must not be lower on a standby
 * @see <a href="https://www.postgresql.org/docs/15/hot-standby.html#HOT-STANDBY-ADMIN">Administrator's overview</a>
 */
public record Parameters(
        String mark,
        SortedMap<String, String> values,
        SortedMap<String, String> usual,
        SortedMap<String, Integer> least) {

    public Parameters {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
        usual = Collections.unmodifiableSortedMap(new TreeMap<>(usual));
        least = Collections.unmodifiableSortedMap(new TreeMap<>(least));
    }
}
