package io.matriarch.core.failover;

/** How one durability mode answers each kind of failure of the primary. */
interface FailoverRule {

    /** The code of a wait for standby reports that were just requested. */
    String ASKING = "asking-standbys";

    Assessment whenStopped(LeaderCondition.Stopped stopped);

    Assessment whenUnhealthy(LeaderCondition.Unhealthy unhealthy);

    Assessment whenUnreachable(LeaderCondition.Unreachable gone);
}
