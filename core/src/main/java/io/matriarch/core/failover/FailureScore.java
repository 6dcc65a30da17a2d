package io.matriarch.core.failover;

import io.matriarch.protocol.evidence.Evidence;
import java.util.ArrayList;
import java.util.List;

/**
 * The weighted evidence that the primary has failed. A silence that only one witness notices is never enough: the
 * orchestrator, a standby or etcd may itself be the one that is cut off.
 */
final class FailureScore {

    /** The score at which the primary is replaced. */
    static final int THRESHOLD = 3;

    /** Its agent reports that PostgreSQL has exited or is hung. */
    static final int CERTAIN = THRESHOLD;

    /**
     * Its agent has missed several heartbeats. That is not enough alone, because the receiver may be the one that is
     * cut off.
     */
    static final int MISSED_HEARTBEATS = 2;

    /** A standby receives nothing from it, and slowness does not explain that. */
    static final int CUT_OFF = 1;

    /** Its lease has expired. */
    static final int LEASE_EXPIRED = 1;

    /** Its agent doubts that it serves: commits wait, or PostgreSQL does not answer. */
    static final int DOUBT = 1;

    /** Evidence that is recorded, but counts neither way. */
    static final int NOTHING = 0;

    /** A standby receives from it, which outweighs everything else. */
    static final int ALIVE = -100;

    private final List<Evidence> evidence = new ArrayList<>();
    private int weight;

    FailureScore add(Evidence what, int counts) {
        evidence.add(new Evidence.Weighed(what, counts));
        weight += counts;
        return this;
    }

    boolean isEnough() {
        return weight >= THRESHOLD;
    }

    List<Evidence> evidence() {
        return List.copyOf(evidence);
    }
}
