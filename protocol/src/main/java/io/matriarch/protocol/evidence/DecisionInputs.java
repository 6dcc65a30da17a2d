package io.matriarch.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.Suspicion;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.spec.ZonePolicy;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.value.Withers;
import io.matriarch.protocol.wal.DiscardableWal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Everything that the failover policy read for one decision, so that it can be run again. The part of the cluster state is included because an
 * agent may have decided on another state than the one that the journal replays to.
 *
 * @param epoch the highest epoch that had been decided on
 * @param instances without their own PostgreSQL settings
 * @param change the detaching of synchronous standbys that was in progress
 * @param request set where an operator asked for the change
 * @param zones absent where zones have no effect
 * @param syncNodeCount {@code pg_sync_node_count}, where it is declared
 * @param givenUp the WAL that earlier decisions have given up; recorded only with {@code change}, and after an aborted promotion
 * @param majorUpgrade recorded only with {@code change}, while it keeps a member stopped
 * @param failoverDelay {@code pg_failover_delay}, unless it is 0
 */
@Withers
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record DecisionInputs(
        Duration rto,
        long rpoBytes,
        Epoch epoch,
        Leadership leader,
        List<InstanceState> instances,
        StandbySet standbys,
        boolean paused,
        Optional<SystemIdentifier> system,
        Optional<UpstreamSpec> upstream,
        Optional<Suspicion> suspicion,
        Optional<LeadershipChange> change,
        Optional<Request> request,
        Observed observed,
        Optional<ZonePolicy> zones,
        Optional<Integer> syncNodeCount,
        Optional<DiscardableWal> givenUp,
        Optional<MajorUpgrade> majorUpgrade,
        Optional<Duration> failoverDelay)
        implements DecisionInputsBuilder.With {

    public DecisionInputs {
        instances = List.copyOf(instances);
    }

    /** The arguments of {@code switchover} or {@code failover}. */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Request(boolean switchover, Optional<InstanceId> candidate, boolean force) {}
}
