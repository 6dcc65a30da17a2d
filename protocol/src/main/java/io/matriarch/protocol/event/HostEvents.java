package io.matriarch.protocol.event;

import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;

/** The events of the hosts' software and maintenance. */
public interface HostEvents {

    /** An instance has found other collations or missing files than the journal had for it. */
    record HostSoftwareChanged(InstanceId instance, Software software, Instant at) implements ClusterEvent {}

    /** The drain, maintenance or replacement of an instance's host has begun, advanced or ended. */
    record HostWorkChanged(InstanceId instance, HostWork work, Instant at) implements ClusterEvent {}
}
