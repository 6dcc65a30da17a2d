package io.matriarch.protocol.host;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;

/** What is asked of a cluster about the host of one instance. A request that names a phase has no effect in any other. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = HostRequest.Queue.class, name = "queue"),
    @JsonSubTypes.Type(value = HostRequest.Replace.class, name = "replace"),
    @JsonSubTypes.Type(value = HostRequest.Advance.class, name = "advance"),
    @JsonSubTypes.Type(value = HostRequest.Wait.class, name = "wait"),
    @JsonSubTypes.Type(value = HostRequest.Fail.class, name = "fail"),
    @JsonSubTypes.Type(value = HostRequest.Undrain.class, name = "undrain"),
    @JsonSubTypes.Type(value = HostRequest.Promote.class, name = "promote")
})
public sealed interface HostRequest {

    record Queue(HostOrder order) implements HostRequest {}

    /** Builds a member like this one at that address, then drains and removes this one. */
    record Replace(InstanceId successor, NodeAddress address) implements HostRequest {}

    /** The conditions that the cluster cannot check itself are met, so that phase may end. */
    record Advance(OperationId operation, HostWork.Phase phase) implements HostRequest {}

    record Wait(OperationId operation, HostWork.Phase phase, String why) implements HostRequest {}

    record Fail(OperationId operation, HostWork.Phase phase, String why) implements HostRequest {}

    record Undrain() implements HostRequest {}

    /** A switchover to this instance, with consent to all in which its host differs. */
    record Promote() implements HostRequest {}
}
