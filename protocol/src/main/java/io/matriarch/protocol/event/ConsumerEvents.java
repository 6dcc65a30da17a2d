package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.ConsumerFinding;
import java.time.Instant;

/** The events of logical consumers after a failover. */
public interface ConsumerEvents {

    /** A consumer is proven to be ahead of the primary. This permits the primary's agent to drop its slot. */
    record ConsumerStopped(InstanceId instance, ConsumerFinding finding, Instant at) implements ClusterEvent {}

    /** A consumer may be ahead of the primary. Its slot stays. */
    record ConsumerUnverified(InstanceId instance, ConsumerFinding finding, Instant at) implements ClusterEvent {}
}
