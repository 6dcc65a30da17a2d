package io.matriarch.http.wire;

import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.id.ClusterName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Who the caller is and what it may do.
 *
 * @param clusters absent for all clusters
 * @param tokenRequired whether the server denies requests without a token
 * @param operations method and path as in the OpenAPI document, such as {@code POST /v1/clusters/{name}/pause}
 */
public record CallerBody(
        String name,
        String role,
        Optional<List<String>> clusters,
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
