package io.matriarch.persistence.token;

import io.matriarch.protocol.access.Caller;
import java.time.Instant;
import java.util.Optional;

/**
 * A named token.
 *
 * @param hash SHA-256 of its text, in hex
 * @param createdBy the name of a caller
 * @param expires the first moment at which it is not accepted
 */
public record StoredToken(
        Caller caller, String hash, Instant created, String createdBy, Instant expires, Optional<Instant> revoked) {

    /** Only an active token is accepted. */
    public enum State {
        ACTIVE,
        EXPIRED,
        REVOKED
    }

    public String name() {
        return caller.name();
    }

    /** A revocation does not depend on the clock of the orchestrator that asks. */
    public State state(Instant now) {
        if (revoked.isPresent()) {
            return State.REVOKED;
        }
        return now.isBefore(expires) ? State.ACTIVE : State.EXPIRED;
    }

    /** The same, revoked at {@code now}. */
    public StoredToken revokedAt(Instant now) {
        return new StoredToken(caller, hash, created, createdBy, expires, Optional.of(now));
    }
}
