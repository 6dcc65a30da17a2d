package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.protocol.value.Default;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.util.Optional;

/**
 * An instance to add to a cluster.
 *
 * @param seq unique in the cluster
 * @param address IP address or name of the host
 */
@Schema("AddInstanceRequest")
public record AddInstanceRequest(
        @Range(min = 0) @JsonProperty(required = true) int seq,
        @JsonProperty(required = true) String address,

        @OneOf({"replica", "offline", "delayed"}) @Default("replica")
        Optional<String> role) {}
