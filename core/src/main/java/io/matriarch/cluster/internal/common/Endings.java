package io.matriarch.cluster.internal.common;

import io.matriarch.cluster.Decision;
import io.matriarch.cluster.internal.Operation.Ending;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverAbandoned;
import io.matriarch.protocol.event.RevocationAbandoned;
import io.matriarch.protocol.event.SwitchoverAbandoned;
import java.time.Instant;
import java.util.Optional;

/** The events and the answer with which an operation ends early. */
public final class Endings {

    private Endings() {}

    public static Decision accepted(Ending ending) {
        return new Decision.Accepted(ending.continuesAs(), ending.events());
    }

    /** The event that ends a change of leader early; a bootstrap has none. */
    public static Optional<ClusterEvent> abandoned(LeadershipChange change, String why, Instant now) {
        return switch (change) {
            case LeadershipChange.Failover c ->
                Optional.of(new FailoverAbandoned(c.operation(), c.epoch(), c.to(), why, now));
            case LeadershipChange.Revocation c ->
                Optional.of(new RevocationAbandoned(c.operation(), c.epoch(), why, now));
            case LeadershipChange.Switchover c ->
                Optional.of(new SwitchoverAbandoned(c.operation(), c.epoch(), why, now));
            case LeadershipChange.Bootstrap _ -> Optional.empty();
        };
    }
}
