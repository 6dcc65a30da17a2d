package io.matriarch.core.cluster;

import io.matriarch.core.decision.Absence;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.id.InstanceId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a command need not wait for.
 *
 * @param blocked by the id of an operation, why it cannot go on
 */
public record Absences(SortedMap<InstanceId, Absence> members, SortedMap<String, String> blocked) {

    public Absences {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        blocked = Collections.unmodifiableSortedMap(new TreeMap<>(blocked));
    }

    /** Empty if there is nothing of the kind. It needs the whole observations, not the recorded ones. */
    static Optional<Absences> of(DecisionContext context) {
        var members = new TreeMap<InstanceId, Absence>();
        context.state()
                .instances()
                .forEach((id, member) -> Absence.of(context, member).ifPresent(why -> members.put(id, why)));
        var blocked = new TreeMap<String, String>();
        for (var operation : RunningOperations.in(context)) {
            operation.blockedBy().ifPresent(why -> blocked.put(operation.id().value(), why));
        }
        return members.isEmpty() && blocked.isEmpty() ? Optional.empty() : Optional.of(new Absences(members, blocked));
    }
}
