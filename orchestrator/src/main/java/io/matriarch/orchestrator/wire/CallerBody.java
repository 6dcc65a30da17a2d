package io.matriarch.orchestrator.wire;

import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Who the caller is and what it may do.
 *
 * @param name the token's name, {@code config-token}, or {@code anonymous} where no token is required
 * @param clusters absent for all clusters
 * @param tokenRequired whether the server denies requests without a token
 * @param operations what the caller may request for its clusters, such as {@code POST /v1/clusters/{name}/pause}
 */
@Schema("Caller")
public record CallerBody(
        String name,
        @Is(ApiRole.class) String role,
        @Is(ClusterName.class) @Range(min = 1) Optional<List<String>> clusters,
        Optional<Instant> expires,
        boolean tokenRequired,
        List<String> operations) {

    public CallerBody {
        operations = List.copyOf(operations);
    }

    public static CallerBody of(
            Caller caller,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Instant> expires,
            boolean tokenRequired,
            List<String> operations) {
        return new CallerBody(
                caller.name(), caller.role().word(), clustersOf(caller), expires, tokenRequired, operations);
    }

    static Optional<List<String>> clustersOf(Caller caller) {
        return caller.hasAllClusters()
                ? Optional.empty()
                : Optional.of(caller.clusters().stream().map(ClusterName::value).toList());
    }
}
