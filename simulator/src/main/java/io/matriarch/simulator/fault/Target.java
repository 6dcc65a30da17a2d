package io.matriarch.simulator.fault;

/**
 * The nodes that a fault hits. They are chosen when it begins, so a plan does not depend on which instance is primary.
 */
public enum Target {
    /** The instance that accepts writes, or else the one that did last. */
    LEADER,
    /** The standby that is being promoted, or else the streaming one with the most WAL. */
    CANDIDATE,
    /** A standby other than {@link #CANDIDATE}, unless there is only one. */
    STANDBY,
    /** Every node. */
    ALL,
    /** The node whose agent holds the decider key; {@link #CANDIDATE} while none does. */
    DECIDER,
    /** Every node in the zone of {@link #LEADER}; only that one in a plan without zones. */
    LEADER_ZONE,
    /** Every node in the zone of the best standby outside the leader's; {@link #CANDIDATE} in a plan without zones. */
    OTHER_ZONE,
    /** Every node but {@link #LEADER}. */
    STANDBYS
}
