package io.matriarch.protocol.postgres;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.NodeAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * The external server that a standby cluster follows ({@code pg_upstream} of the declared primary).
 *
 * @param address of the server, or of a proxy for it
 * @param delay the replay delay of the whole cluster ({@code pg_delay}); absent if it has none
 */
public record UpstreamSpec(
        NodeAddress address,
        int port,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Duration> delay) {

    /** Without a delay. */
    public UpstreamSpec(NodeAddress address, int port) {
        this(address, port, Optional.empty());
    }

    @Override
    public String toString() {
        return address + ":" + port;
    }
}
