package io.matriarch.agent.patroni;

import io.matriarch.protocol.agent.RestRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds what patronictl has written to etcd instead of asking an agent: {@code edit-config} always does that, {@code switchover},
 * {@code failover} and {@code flush} when no agent answers. Such a write has no credentials and is never obeyed. For one thread.
 */
public final class ForeignWrites {

    private static final String CONFIG = "config";

    /** The keys to read before each publication. */
    public static final List<String> KEYS = List.of(CONFIG, ScheduleKeys.FAILOVER);

    /** What this agent has tried to write as leader since its last success, that one included. A write that timed out may have been applied. */
    private final Map<String, Set<String>> own = new TreeMap<>();

    /** The keys that it has written with success. */
    private final Set<String> written = new TreeSet<>();

    /** Which keys in {@code found} another client has written. */
    public List<RestRequest.Key> in(Map<String, String> found) {
        var foreign = new ArrayList<RestRequest.Key>();
        if (written.contains(CONFIG) && !isOwn(CONFIG, found)) {
            foreign.add(RestRequest.Key.CONFIG);
        }
        // The primary may have changed since a client wrote this key, so a new leader checks it too.
        var failover = found.getOrDefault(ScheduleKeys.FAILOVER, "");
        if (written.contains(ScheduleKeys.FAILOVER)
                ? !isOwn(ScheduleKeys.FAILOVER, found)
                : failover.contains(":") && !failover.contains(ScheduleKeys.ID)) {
            foreign.add(RestRequest.Key.FAILOVER);
        }
        return foreign;
    }

    /** After each attempt to publish {@code keys}. */
    public void published(Map<String, String> keys, boolean succeeded) {
        for (var key : KEYS.stream().filter(keys::containsKey).toList()) {
            if (succeeded) {
                own.remove(key);
                written.add(key);
            }
            own.computeIfAbsent(key, _ -> new TreeSet<>()).add(keys.getOrDefault(key, ""));
        }
    }

    private boolean isOwn(String key, Map<String, String> found) {
        return own.getOrDefault(key, Set.of()).contains(found.getOrDefault(key, ""));
    }
}
