package io.matriarch.agent.patroni;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Keeps the values of Patroni's keys as they are while only the heartbeat moves WAL positions, because each write stays in etcd's history. A
 * position is written anew when it reaches another 64 kB; all members do so at the same position, so the lag between them stays true. For one thread.
 */
public final class SteadyKeys {

    private static final int STEP_BITS = 16;

    /** In a member's key and in {@code status} all other numbers are below the lowest WAL position, 16 MB. */
    private static final Pattern POSITION = Pattern.compile("(?<=\":)\\d{8,18}(?=[,}])");

    private final Map<String, String> shown = new TreeMap<>();

    /** The value to show under {@code name}: {@code fresh}, or the last one if that says the same but for a little WAL. */
    public String of(String name, String fresh) {
        return shown.merge(name, fresh, (last, next) -> coarse(last).equals(coarse(next)) ? last : next);
    }

    private static String coarse(String json) {
        // Tags come last, and may be any number.
        var parts = json.split("\"tags\":", 2);
        parts[0] = POSITION.matcher(parts[0])
                .replaceAll(position -> Long.toString(Long.parseLong(position.group()) >> STEP_BITS));
        return String.join("", parts);
    }
}
