package io.matriarch.simulator.invariant;

import java.util.Arrays;

/** Every reason for which a checker lets an invariant or a loss pass, and whether that is a bug to fix or a limit of the design. */
public enum Exemption {
    WRITTEN_BETWEEN_TWO_CHECKS(Kind.DESIGN_LIMIT, "written between two checks"),
    LAG_NOT_CHECKED(Kind.DESIGN_LIMIT, "no agent checked the replication lag of the primary"),
    FORCED_FAILOVER(Kind.DESIGN_LIMIT, "an operator forced the failover"),
    CANDIDATE_LOST_POWER(
            Kind.DESIGN_LIMIT,
            "the new primary had lost WAL in a power failure",
            "the new leader had lost WAL with its power"),
    ASYNC_DECLARED(Kind.DESIGN_LIMIT, "durability mode async had been declared"),
    STANDBYS_DETACHED(
            Kind.DESIGN_LIMIT,
            "the old primary had not learned that its synchronous standbys were detached",
            "its standbys were taken away, and it had not heard of that"),
    LEADER_KEY_DELETED(
            Kind.DESIGN_LIMIT,
            "the leader key was deleted manually while its lease was valid",
            "somebody had deleted the leader key, and its lease went on"),
    PROMOTED_BY_HAND(Kind.DESIGN_LIMIT, "the instance was promoted manually", "somebody had promoted it by hand"),
    MACHINE_PAUSED(Kind.DESIGN_LIMIT, "machine stalled past its lease"),
    CLOCK_TOO_SLOW(Kind.DESIGN_LIMIT, "clock slower than the margin covers"),
    AGENT_AND_WATCHDOG_GONE(
            Kind.DESIGN_LIMIT, "agent and watchdog process failed together", "agent and deadman gone at once"),
    ORCHESTRATOR_CLOCK_SET(Kind.DESIGN_LIMIT, "the orchestrator's clock was set"),
    JOURNAL_FORKED(Kind.DESIGN_LIMIT, "an orchestrator without etcd recorded events while agents decided"),
    WAL_LOST_WITHOUT_TRACE(Kind.DESIGN_LIMIT, "a host lost flushed WAL, and no record of it was within reach"),

    OPERATOR_CHOSE_A_COPY(Kind.DESIGN_LIMIT, "an operator had to choose between two copies of the data"),
    OPERATOR_DISCARDED_WRITES(Kind.DESIGN_LIMIT, "an operator asked for a rollback, a restore or a forced exit"),
    PRIMARY_WITHOUT_LEASE(Kind.DESIGN_LIMIT, "an adoption or a release lost a primary that no lease fenced"),
    ONLY_COPY_LOST(Kind.DESIGN_LIMIT, "a rollback or a restore lost its primary before another member had its data"),
    NO_SYNCHRONOUS_SET(
            Kind.DESIGN_LIMIT,
            "an aborted adoption or a major upgrade lost its primary before the new synchronous set was in force"),
    NO_SECOND_COPY(Kind.DESIGN_LIMIT, "quorum mode had one member left besides the fallback"),
    HANDS_OFF(Kind.DESIGN_LIMIT, "a strict cluster's synchronous set does not change during pause --hands-off"),
    STANDBY_LOST_IN_RELEASE(Kind.DESIGN_LIMIT, "the synchronous set does not change during a release"),
    OFFLINE_WITHOUT_ORCHESTRATOR(Kind.DESIGN_LIMIT, "a major upgrade had the cluster offline, and no orchestrator ran"),
    ORCHESTRATOR_RETURNED(Kind.KNOWN_BUG, "an orchestrator returned during the outage and began its timeouts again");

    /** Whether a change of the product could remove it. */
    public enum Kind {
        KNOWN_BUG,
        DESIGN_LIMIT
    }

    private final Kind kind;
    private final String reason;

    /** The text that reports of earlier releases hold for it. */
    private final String formerReason;

    Exemption(Kind kind, String reason) {
        this(kind, reason, reason);
    }

    Exemption(Kind kind, String reason, String formerReason) {
        this.formerReason = formerReason;
        this.kind = kind;
        this.reason = reason;
    }

    /** As checkers, reports and the gate's budget name it. */
    public String reason() {
        return reason;
    }

    /** A reason that is not listed here counts as a bug. */
    public static Kind kindOf(String reason) {
        return Arrays.stream(values())
                .filter(exemption -> exemption.reason.equals(reason) || exemption.formerReason.equals(reason))
                .map(exemption -> exemption.kind)
                .findFirst()
                .orElse(Kind.KNOWN_BUG);
    }
}
