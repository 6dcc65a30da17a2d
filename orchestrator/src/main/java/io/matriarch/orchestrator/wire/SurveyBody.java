package io.matriarch.orchestrator.wire;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.List;

/**
 * The inventory of running servers.
 *
 * @param inventory YAML, without passwords
 * @param notes what does not carry over, and what would keep the cluster from being adopted now
 */
@Schema("Survey")
public record SurveyBody(@Is(ClusterName.class) String cluster, String inventory, List<String> notes) {}
