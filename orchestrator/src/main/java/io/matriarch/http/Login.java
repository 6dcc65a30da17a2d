package io.matriarch.http;

import io.matriarch.persistence.token.StoredToken;
import io.matriarch.protocol.access.Caller;
import java.util.Optional;

/**
 * The caller of a request.
 *
 * @param token empty for the callers that need none from the store
 */
record Login(Caller caller, Optional<StoredToken> token) {

    static final Login ANONYMOUS = new Login(Caller.ANONYMOUS, Optional.empty());
    static final Login CONFIGURED = new Login(Caller.CONFIGURED, Optional.empty());
}
