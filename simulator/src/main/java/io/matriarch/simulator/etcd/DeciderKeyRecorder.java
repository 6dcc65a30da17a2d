package io.matriarch.simulator.etcd;

import io.matriarch.etcd.decider.DeciderKeys;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import java.util.Optional;

/** Notes in the history what is committed to the decider key, the stored state and the decision log. */
final class DeciderKeyRecorder {

    private DeciderKeyRecorder() {}

    /** @param value empty if the key was deleted */
    static void note(History history, DeciderKeys keys, String key, Optional<String> value) {
        if (key.equals(keys.decider())) {
            history.note(new TraceEvent.DeciderChanged(value));
        } else if (key.equals(keys.base())) {
            value.flatMap(DeciderKeys::parseBase)
                    .ifPresent(base -> history.note(new TraceEvent.StateStored(
                            base.sequence(), base.state().change(), base.state().paused())));
        } else if (key.startsWith(keys.log()) && !key.equals(keys.head())) {
            var number = Integer.parseInt(key.substring(keys.log().length()));
            value.flatMap(DeciderKeys::parseEntry)
                    .ifPresent(entry -> history.note(new TraceEvent.AgentDecided(number, entry)));
        }
    }
}
