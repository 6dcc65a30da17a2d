package io.matriarch.agent.rest;

import io.matriarch.protocol.agent.RestReply;
import io.matriarch.protocol.agent.RestRequest;
import java.util.Optional;

/** Where write requests are decided and recorded. */
@FunctionalInterface
public interface Orchestrator {

    /**
     * Blocks until it has answered, or for a limited time.
     *
     * @param client the IP address that the request came from
     */
    RestReply ask(RestRequest request, Optional<String> client);
}
