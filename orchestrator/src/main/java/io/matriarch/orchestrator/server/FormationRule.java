package io.matriarch.orchestrator.server;

import io.matriarch.persistence.journal.OrchestratorRegistry.Entry;
import java.time.Duration;
import java.util.List;

/**
 * When a starting orchestrator that has found no cluster to join may form one. It compares heartbeat counters over its own time, so
 * no clocks have to agree.
 *
 * @param others the registered orchestrators as last read
 * @param sinceNanos when they were first read like that
 */
record FormationRule(List<Entry> others, long sinceNanos) {

    /** Time for a seed to respond, in case one runs without being registered: the journal may have been restored. */
    static final Duration IF_NONE_REGISTERED = Duration.ofSeconds(2);

    /** Longer than a pause for which the split-brain resolver would not down a member. */
    static final Duration IF_NO_HEARTBEAT = Duration.ofSeconds(10);

    FormationRule {
        others = List.copyOf(others);
    }

    FormationRule after(List<Entry> read, long nowNanos) {
        return read.equals(others) ? this : new FormationRule(read, nowNanos);
    }

    boolean mayForm(long nowNanos) {
        return nowNanos - sinceNanos >= (others.isEmpty() ? IF_NONE_REGISTERED : IF_NO_HEARTBEAT).toNanos();
    }
}
