package io.matriarch.http.wire;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/**
 * Running servers to write an inventory for.
 *
 * @param hosts their IP addresses
 * @param port PostgreSQL's; 5432 when absent
 * @param name for the cluster; Patroni's scope when absent
 */
public record SurveyRequest(
        @JsonProperty(required = true) List<String> hosts, Optional<Integer> port, Optional<String> name) {}
