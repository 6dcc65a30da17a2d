package io.matriarch.failover;

import io.matriarch.protocol.evidence.Evidence;
import java.util.ArrayList;
import java.util.List;

/**
 * What the witnesses say of a leader, each with its weight. No silence that only one of them notices is enough: the orchestrator, a
 * standby or etcd may itself be the one that is cut off.
 */
final class Testimony {

    /** What has to speak against a leader before it is replaced. */
    static final int ENOUGH = 3;

    /** Its agent knows: PostgreSQL has ended, or is hung. */
    static final int CERTAIN = ENOUGH;

    /** Its agent has missed several heartbeats: two of three, for what tells them may be away as well as who sends them. */
    static final int MISSED_HEARTBEATS = 2;

    /** A standby receives nothing from it, and slowness does not explain that. */
    static final int CUT_OFF = 1;

    /** Its lease has run out. */
    static final int KEY_GONE = 1;

    /** Its agent doubts that it serves anybody: commits wait, or PostgreSQL does not answer. */
    static final int DOUBT = 1;

    /** What says nothing for or against it, and is to be known. */
    static final int NOTHING = 0;

    /** A standby hears it: whatever the others say, it lives. */
    static final int LIVES = -100;

    private final List<Evidence> evidence = new ArrayList<>();
    private int weight;

    Testimony add(Evidence what, int counts) {
        evidence.add(new Evidence.Weighed(what, counts));
        weight += counts;
        return this;
    }

    boolean isEnough() {
        return weight >= ENOUGH;
    }

    List<Evidence> evidence() {
        return List.copyOf(evidence);
    }
}
