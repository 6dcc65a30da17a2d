package io.matriarch.orchestrator.request;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.orchestrator.access.TokenText;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Default;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Matches;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.util.List;
import java.util.Optional;

/**
 * A token to create.
 *
 * @param name recorded as the caller
 * @param clusters leave it out for all clusters
 * @param expiresInSeconds default: 90 days
 */
@Schema("TokenRequest")
public record TokenRequest(
        @Matches(TokenText.NAME_PATTERN) @JsonProperty(required = true)
        String name,

        @Is(ApiRole.class) @Default("viewer") Optional<String> role,
        @Is(ClusterName.class) @Range(min = 1) Optional<List<String>> clusters,

        @Range(min = 1, max = RequestLimits.LONGEST_TOKEN_SECONDS) @Default("" + RequestLimits.DEFAULT_TOKEN_SECONDS)
        Optional<Long> expiresInSeconds) {}
