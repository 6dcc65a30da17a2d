package io.matriarch.simulator.invariant;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.protocol.state.ClusterState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tracks failsafe requests and the members' acknowledgements. */
final class FailsafeAcknowledgements {

    private final ObservedState observed;
    private final Map<FailsafeRequest, Long> asked = new HashMap<>();
    private final Map<InstanceId, FailsafeRequest> given = new HashMap<>();

    FailsafeAcknowledgements(ObservedState observed) {
        this.observed = observed;
    }

    /**
     * Records a request or an acknowledgement of {@code by}.
     *
     * @return when the oldest of the acknowledged requests was sent, once all other members have acknowledged
     */
    Optional<Long> told(long atNanos, InstanceId by, FailsafeRequest request) {
        if (by.equals(request.leader())) {
            asked.put(request, atNanos);
        } else {
            given.put(by, request);
        }
        var oldest = atNanos;
        for (var other : members()) {
            if (!other.equals(request.leader())) {
                var promise = given.get(other);
                if (promise == null || !promise.isSameSeries(request)) {
                    return Optional.empty();
                }
                oldest = Math.min(oldest, asked.getOrDefault(promise, Long.MIN_VALUE / 2));
            }
        }
        return Optional.of(oldest);
    }

    private Set<InstanceId> members() {
        return observed.journal().map(ClusterState::instances).orElseThrow().keySet();
    }
}
