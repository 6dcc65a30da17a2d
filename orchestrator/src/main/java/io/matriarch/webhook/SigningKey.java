package io.matriarch.webhook;

import io.matriarch.protocol.Require;
import io.matriarch.protocol.agent.Secret;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs requests by the Standard Webhooks scheme, so that its libraries can verify them.
 *
 * @param secret base64, with or without the prefix {@code whsec_}
 */
public record SigningKey(Secret secret) {

    public static final String RULE = "24 to 64 random bytes in base64, such as from: openssl rand -base64 32";

    private static final String HMAC = "HmacSHA256";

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
        try {
            var mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(bytes(secret), HMAC));
            mac.update((id + "." + epochSeconds + ".").getBytes(StandardCharsets.UTF_8));
            return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(body));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java runtime has " + HMAC, missing);
        }
    }
}
