package io.matriarch.agent.pgbouncer;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds a session pool of one PgBouncer whose clients wait for a connection that does not come. A pool that is merely slow, as after a hold,
 * is opening a connection or has grown since the last look.
 */
public final class SessionQueue {
    /** By database and role, the connections of the pools that were not being served at the last look. */
    private Map<String, Long> stalled = Map.of();

    /** The first such pool among the rows of {@code SHOW POOLS}. */
    Optional<SortedMap<String, String>> full(List<SortedMap<String, String>> pools) {
        var before = stalled;
        stalled = new TreeMap<>();
        var full = Optional.<SortedMap<String, String>>empty();
        for (var pool : pools) {
            if (isOfSessions(pool) && number(pool, "maxwait") >= 1 && number(pool, "sv_login") == 0) {
                var name = pool.get("database") + " " + pool.get("user");
                var active = number(pool, "sv_active");
                stalled.put(name, active);
                if (full.isEmpty() && active <= before.getOrDefault(name, -1L)) {
                    full = Optional.of(pool);
                }
            }
        }
        return full;
    }

    public static boolean isOfSessions(Map<String, String> pool) {
        return "session".equals(pool.get("pool_mode"));
    }

    public static long number(Map<String, String> row, String column) {
        return Long.parseLong(row.getOrDefault(column, "0"));
    }
}
