package io.matriarch.orchestrator.wire;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;

/**
 * The state of a cluster after one of its events.
 *
 * @param sequence sequence number of the last replayed event; 0 if there is none
 * @param state the replayed state
 */
@Schema("State")
public record StateBody(
        @Is(ClusterName.class) String cluster,
        @Range(min = 0) long sequence,
        ClusterState state) {}
