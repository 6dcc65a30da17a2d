package io.matriarch.agent.postgres.internal.server;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The declared parameters as a server may have them.
 *
 * @param mark of the declaration, by which the server tells that it has read it
 * @param values by name; of what PostgreSQL refuses, what was there before
 * @param usual what counts where nothing is declared, if not the same on every machine
 * @param least of those settings of which a standby needs as much as its primary has, or it does not start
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
