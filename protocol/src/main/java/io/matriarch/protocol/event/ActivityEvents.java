package io.matriarch.protocol.event;

import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;

/** The events of operators' actions on sessions. */
public interface ActivityEvents {

    /** This permits one signal to that session. The signal is sent afterwards, once, unless the session has changed by then. */
    record SessionEndOrdered(InstanceId instance, SessionOrder order, Instant at) implements ClusterEvent {}
}
