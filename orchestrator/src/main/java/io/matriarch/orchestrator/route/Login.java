package io.matriarch.orchestrator.route;

import io.matriarch.persistence.token.StoredToken;
import io.matriarch.protocol.access.Caller;
import java.util.Optional;

/**
 * The caller of a request.
 *
 * @param token empty for the callers that need none from the store
 */
public record Login(Caller caller, Optional<StoredToken> token) {

    public static final Login ANONYMOUS = new Login(Caller.ANONYMOUS, Optional.empty());
    public static final Login CONFIGURED = new Login(Caller.CONFIGURED, Optional.empty());
}
