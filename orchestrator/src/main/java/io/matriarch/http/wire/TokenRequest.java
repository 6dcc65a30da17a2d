package io.matriarch.http.wire;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/**
 * A token to create.
 *
 * @param role viewer when absent
 * @param clusters all when absent
 * @param expiresInSeconds 90 days when absent
 */
public record TokenRequest(
        @JsonProperty(required = true) String name,
        Optional<String> role,
        Optional<List<String>> clusters,
        Optional<Long> expiresInSeconds) {}
