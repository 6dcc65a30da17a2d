package io.matriarch.agent;

import io.matriarch.protocol.agent.FailsafeRequest;
import java.util.Optional;

/**
 * The failsafe requests and acknowledgements that bind this member while etcd is unreachable. Times are monotonic
 * nanoseconds.
 *
 * @param request the last request that this member has made as primary
 * @param acknowledgement the request that it has acknowledged as a standby
 */
record FailsafeState(Optional<FailsafeRequest> request, Optional<Acknowledgement> acknowledgement) {

    /**
     * This agent does not acquire the leader key before {@code untilNanos}.
     *
     * @param to empty if the previous agent gave the acknowledgement
     */
    record Acknowledgement(Optional<FailsafeRequest> to, long untilNanos) {}

    /** @param persisted of the previous agent; its acknowledgement holds again for the whole duration, counted from now */
    static FailsafeState atStart(PersistedState persisted, long now) {
        return new FailsafeState(
                Optional.empty(), persisted.abstains().map(binds -> new Acknowledgement(Optional.empty(), now + binds.toNanos())));
    }

    FailsafeState requesting(FailsafeRequest appeal) {
        return new FailsafeState(Optional.of(appeal), acknowledgement);
    }

    FailsafeState withoutRequest() {
        return new FailsafeState(Optional.empty(), acknowledgement);
    }

    /** A later acknowledgement does not shorten an earlier one. */
    FailsafeState acknowledging(FailsafeRequest appeal, long until) {
        var longest = acknowledgement.map(Acknowledgement::untilNanos).filter(before -> before - until > 0);
        return new FailsafeState(request, Optional.of(new Acknowledgement(Optional.of(appeal), longest.orElse(until))));
    }

    FailsafeState withoutAcknowledgement() {
        return new FailsafeState(request, Optional.empty());
    }
}
