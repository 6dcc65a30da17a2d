package io.matriarch.orchestrator.webhook;

import com.google.common.hash.Hashing;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.value.Require;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Signs requests by the Standard Webhooks scheme, so that its libraries can verify them.
 *
 * @param secret base64, with or without the prefix {@code whsec_}
 */
public record SigningKey(Secret secret) {

    public static final String RULE = "24 to 64 random bytes in base64, such as from: openssl rand -base64 32";

    /** @throws IllegalArgumentException if the secret breaks {@link #RULE} */
    public SigningKey {
        var length = bytes(secret).length;
        Require.that(length >= 24 && length <= 64, "expected %s", RULE);
    }

    private static byte[] bytes(Secret secret) {
        return Base64.getDecoder().decode(secret.value().replaceFirst("^whsec_", ""));
    }

    /** The value of the header {@code webhook-signature}. */
    String sign(String id, long epochSeconds, byte[] body) {
        var signature = Hashing.hmacSha256(bytes(secret))
                .newHasher()
                .putString(id + "." + epochSeconds + ".", StandardCharsets.UTF_8)
                .putBytes(body)
                .hash();
        return "v1," + Base64.getEncoder().encodeToString(signature.asBytes());
    }
}
