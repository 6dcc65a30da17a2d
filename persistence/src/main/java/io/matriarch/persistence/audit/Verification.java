package io.matriarch.persistence.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.matriarch.persistence.audit.EventLog.StateAt;
import io.matriarch.persistence.serialization.EventJson;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Whether an actor's live state equals the replay of its events. */
public sealed interface Verification {

    record Holds(long sequence) implements Verification {}

    /** The actor or the journal is wrong, so the actor's decisions cannot be trusted. */
    record Differs(long sequence, List<Difference> differences) implements Verification {
        public Differs {
            differences = List.copyOf(differences);
        }
    }

    /**
     * One part in which they differ.
     *
     * @param path where, as a JSON pointer, such as {@code /leader/epoch}
     * @param live as JSON; empty when the part is absent
     * @param replayed as JSON; empty when the part is absent
     */
    record Difference(String path, String live, String replayed) {}

    static Verification of(StateAt live, StateAt replayed) {
        var differences = new ArrayList<Difference>();
        if (live.sequence() != replayed.sequence()) {
            differences.add(
                    new Difference("/sequence", Long.toString(live.sequence()), Long.toString(replayed.sequence())));
        }
        if (!live.state().equals(replayed.state())) {
            compare("/state", EventJson.of(live.state()), EventJson.of(replayed.state()), differences);
        }
        return differences.isEmpty() ? new Holds(live.sequence()) : new Differs(live.sequence(), differences);
    }

    private static void compare(String path, JsonNode live, JsonNode replayed, List<Difference> differences) {
        if (live.isObject() && replayed.isObject()) {
            var names = new TreeSet<String>();
            live.fieldNames().forEachRemaining(names::add);
            replayed.fieldNames().forEachRemaining(names::add);
            for (var name : names) {
                compare(path + "/" + name, part(live, name), part(replayed, name), differences);
            }
        } else if (!live.equals(replayed)) {
            differences.add(new Difference(path, live.toString(), replayed.toString()));
        }
    }

    private static JsonNode part(JsonNode node, String name) {
        return node.has(name) ? node.get(name) : MissingNode.getInstance();
    }
}
