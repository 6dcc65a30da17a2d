package io.matriarch.agent.rest;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Which services have clients, by the session counts in the checks of all hosts' HAProxies. Clients of a lost host move to another
 * HAProxy, so a service is in use on all hosts or on none. Services with the same check count as one. Thread-safe.
 */
final class ServiceUse {

    private static final Duration IDLE_AFTER = Duration.ofMinutes(1);

    private final Ticker ticker;
    private final Map<String, Deadline> idleFrom = new HashMap<>();

    ServiceUse(Ticker ticker) {
        this.ticker = ticker;
    }

    /**
     * Records one check, and returns whether its service is idle.
     *
     * @param path one of a fixed set, since it is remembered
     */
    synchronized boolean isIdleAfter(String path, boolean mayHaveSessions) {
        var known = idleFrom.get(path);
        if (known == null || mayHaveSessions) {
            idleFrom.put(path, Deadline.in(IDLE_AFTER, ticker));
            return false;
        }
        return known.hasPassed();
    }
}
