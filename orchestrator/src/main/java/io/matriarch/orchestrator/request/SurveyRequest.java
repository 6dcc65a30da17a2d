package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.protocol.value.Schema;
import java.util.List;
import java.util.Optional;

/**
 * Running servers to write an inventory for.
 *
 * @param hosts IP addresses or names of all servers
 * @param port PostgreSQL's port; 5432 by default
 * @param name cluster name; Patroni's scope by default
 */
@Schema("SurveyRequest")
public record SurveyRequest(
        @JsonProperty(required = true) List<String> hosts, Optional<Integer> port, Optional<String> name) {}
