package io.matriarch.orchestrator.wire;

import io.matriarch.persistence.token.StoredToken;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A named token.
 *
 * @param clusters absent for all clusters
 * @param token the token itself; only in the response that creates it
 */
@Schema("Token")
@Withers
public record TokenBody(
        String name,
        @Is(ApiRole.class) String role,
        @Is(ClusterName.class) @Range(min = 1) Optional<List<String>> clusters,
        @OneOf(constantsOf = StoredToken.State.class) String state,
        Instant created,
        String createdBy,
        Instant expires,
        Optional<Instant> revoked,
        Optional<String> token,
        Optional<String> warning)
        implements TokenBodyBuilder.With {

    public static TokenBody of(StoredToken token, Instant now) {
        return new TokenBody(
                token.name(),
                token.caller().role().word(),
                CallerBody.clustersOf(token.caller()),
                token.state(now).name().toLowerCase(Locale.ROOT),
                token.created(),
                token.createdBy(),
                token.expires(),
                token.revoked(),
                Optional.empty(),
                Optional.empty());
    }

    /** Omits the secret text. */
    @Override
    public String toString() {
        return "token " + name;
    }
}
