package io.matriarch.protocol.agent;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.rollout.Maintenance;
import java.time.Instant;
import java.util.Optional;

/** A request that an agent has accepted on its REST port and passes to the orchestrator. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = RestRequest.Maintain.class, name = "maintain"),
    @JsonSubTypes.Type(value = RestRequest.Failover.class, name = "failover"),
    @JsonSubTypes.Type(value = RestRequest.Reinitialize.class, name = "reinitialize"),
    @JsonSubTypes.Type(value = RestRequest.SetPause.class, name = "set-pause"),
    @JsonSubTypes.Type(value = RestRequest.SetStandby.class, name = "set-standby"),
    @JsonSubTypes.Type(value = RestRequest.CancelSwitchover.class, name = "cancel-switchover"),
    @JsonSubTypes.Type(value = RestRequest.CancelRestart.class, name = "cancel-restart"),
    @JsonSubTypes.Type(value = RestRequest.Progress.class, name = "progress"),
    @JsonSubTypes.Type(value = RestRequest.Overwritten.class, name = "overwritten"),
    @JsonSubTypes.Type(value = RestRequest.HostStops.class, name = "host-stops")
})
public sealed interface RestRequest {

    /** A switchover, or a restart or reload of the agent's own instance; at once unless {@code due} is present. */
    record Maintain(Maintenance what, Optional<Instant> due) implements RestRequest {}

    /** @param from only while that instance is the primary */
    record Failover(Optional<InstanceId> from, InstanceId to) implements RestRequest {}

    /** Of the agent's own instance. */
    record Reinitialize() implements RestRequest {}

    record SetPause(boolean paused) implements RestRequest {}

    /** Demote the cluster to the standby of its other site, or promote it. */
    record SetStandby(boolean standby) implements RestRequest {}

    /** The earliest that is scheduled. */
    record CancelSwitchover() implements RestRequest {}

    /** The earliest that is scheduled for the agent's own instance. */
    record CancelRestart() implements RestRequest {}

    /** Whether a change of primary is still in progress. Changes nothing. */
    record Progress(OperationId operation) implements RestRequest {}

    /** A client has written one of Patroni's keys in etcd, and the agent has put its own value back. */
    record Overwritten(Key key) implements RestRequest {}

    /** The keys that patronictl writes. */
    enum Key {
        CONFIG,
        FAILOVER
    }

    /**
     * The agent's host shuts down, and waits for as long as the reply has an operation.
     *
     * @param isRepeated whether it only asks how far the switchover is
     */
    record HostStops(boolean isRepeated) implements RestRequest {}
}
