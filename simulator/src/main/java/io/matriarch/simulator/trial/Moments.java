package io.matriarch.simulator.trial;

import io.matriarch.protocol.event.BootstrapCompleted;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverCompleted;
import io.matriarch.protocol.event.FailoverStarted;
import io.matriarch.protocol.event.LeaderPromoted;
import io.matriarch.protocol.event.RevocationAbandoned;
import io.matriarch.protocol.event.RevocationStarted;
import io.matriarch.protocol.event.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverPrepared;
import io.matriarch.simulator.fault.Moment;
import io.matriarch.simulator.history.Happening;
import java.util.Optional;

/** Which of the moments that faults wait for something is. */
final class Moments {

    private Moments() {}

    static Optional<Moment> of(Happening happening) {
        return switch (happening) {
            case Happening.PledgeSaved _ -> Optional.of(Moment.PLEDGED);
            case Happening.CeasedToBeWritable _ -> Optional.of(Moment.WRITES_ENDED);
            case Happening.KeyGone _ -> Optional.of(Moment.KEY_GONE);
            case Happening.KeyTaken _ -> Optional.of(Moment.KEY_TAKEN);
            case Happening.BecameWritable _ -> Optional.of(Moment.PROMOTED);
            case Happening.StreamingBegan _ -> Optional.of(Moment.STREAMING);
            case Happening.EventPersisted persisted -> of(persisted.event());
            case Happening.AgentDecided(var _, var entry) ->
                entry.events().isEmpty()
                        ? Optional.of(Moment.DECIDER_ACQUIRED)
                        : of(entry.events().getLast());
            default -> Optional.empty();
        };
    }

    private static Optional<Moment> of(ClusterEvent event) {
        return switch (event) {
            case RevocationStarted _, FailoverStarted _, SwitchoverPrepared _ -> Optional.of(Moment.DECIDED);
            case SwitchoverLeaderStopped _ -> Optional.of(Moment.HANDED_OVER);
            case BootstrapCompleted _, LeaderPromoted _, FailoverCompleted _, SwitchoverCompleted _ ->
                Optional.of(Moment.COMPLETED);
            case RevocationAbandoned _, FailoverAbandoned _, SwitchoverAbandoned _ -> Optional.of(Moment.ABANDONED);
            default -> Optional.empty();
        };
    }
}
