package io.matriarch.http.wire;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.protocol.internal.schema.Default;
import io.matriarch.protocol.internal.schema.OneOf;
import io.matriarch.protocol.internal.schema.Range;
import io.matriarch.protocol.internal.schema.Schema;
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
