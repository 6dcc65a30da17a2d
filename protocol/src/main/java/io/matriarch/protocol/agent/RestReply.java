package io.matriarch.protocol.agent;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.util.Optional;

/**
 * The orchestrator's answer to a {@link RestRequest}.
 *
 * @param detail the reason, unless it is accepted
 * @param operation what is in progress
 * @param primary the primary before the request took effect
 */
public record RestReply(Status status, String detail, Optional<OperationId> operation, Optional<InstanceId> primary) {

    public enum Status {
        /** It is in the journal. */
        ACCEPTED,
        /** It is as requested already, or the conditions of a restart do not hold. */
        NOTHING_TO_DO,
        /** Another operation of that kind is scheduled. */
        ALREADY_SCHEDULED,
        REFUSED,
        /** No orchestrator has answered. */
        UNAVAILABLE
    }

    /** One that starts nothing. */
    public static RestReply of(Status status, String detail) {
        return new RestReply(status, detail, Optional.empty(), Optional.empty());
    }
}
