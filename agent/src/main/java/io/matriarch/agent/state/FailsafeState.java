package io.matriarch.agent.state;

import io.matriarch.protocol.report.FailsafeRequest;
import java.util.Optional;

/**
 * The failsafe requests and acknowledgements that bind this member while etcd is unreachable. Times are monotonic
 * nanoseconds.
 *
 * @param request the last request that this member has made as primary
 * @param acknowledgement the request that it has acknowledged as a standby
 */
public record FailsafeState(Optional<FailsafeRequest> request, Optional<Acknowledgement> acknowledgement) {

    /**
     * This agent does not acquire the leader key before {@code untilNanos}.
     *
     * @param to empty if the previous agent gave the acknowledgement
     */
    public record Acknowledgement(Optional<FailsafeRequest> to, long untilNanos) {}

    /** @param persisted of the previous agent; its acknowledgement holds again for the whole duration, counted from now */
    public static FailsafeState atStart(PersistedState persisted, long now) {
        return new FailsafeState(
                Optional.empty(),
                persisted.abstains().map(binds -> new Acknowledgement(Optional.empty(), now + binds.toNanos())));
    }

    public FailsafeState requesting(FailsafeRequest appeal) {
        return new FailsafeState(Optional.of(appeal), acknowledgement);
    }

    public FailsafeState withoutRequest() {
        return new FailsafeState(Optional.empty(), acknowledgement);
    }

    /** A later acknowledgement does not shorten an earlier one. */
    public FailsafeState acknowledging(FailsafeRequest appeal, long until) {
        var longest = acknowledgement.map(Acknowledgement::untilNanos).filter(before -> before - until > 0);
        return new FailsafeState(request, Optional.of(new Acknowledgement(Optional.of(appeal), longest.orElse(until))));
    }

    public FailsafeState withoutAcknowledgement() {
        return new FailsafeState(request, Optional.empty());
    }
}
