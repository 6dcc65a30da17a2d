package io.matriarch.persistence.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.matriarch.persistence.journal.JournalException;
import io.matriarch.protocol.postgres.Secret;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The column {@code secret_value}: clear text, or {@code $matriarch$aes256gcm$KEY_ID$NONCE$CIPHERTEXT}. The row's primary key is the
 * associated data, so a value that is copied to another row does not decrypt.
 *
 * @param key decrypts; null where there is none
 * @param encrypts whether values are written encrypted, which requires a key
 */
record SecretCodec(@Nullable EncryptionKey key, boolean encrypts, SecureRandom random) {

    private static final String RESERVED = "$matriarch$";
    private static final String ENCRYPTED = RESERVED + "aes256gcm$";

    /** Precedes a clear value that begins with {@link #RESERVED}. */
    private static final String ESCAPED = RESERVED + "clear$";

    private static final Pattern PARTS =
            Pattern.compile(Pattern.quote(ENCRYPTED) + "([0-9a-f]{16})\\$([\\w-]{16})\\$([\\w-]{22,})");

    static SecretCodec clear(SecureRandom random) {
        return new SecretCodec(null, false, random);
    }

    /** Empty for a value in clear. */
    static Optional<String> keyIdOf(String stored) {
        var parts = PARTS.matcher(stored);
        return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
    }

    String encode(String owner, String name, Secret secret) {
        var text = secret.value();
        if (key == null || !encrypts) {
            return text.startsWith(RESERVED) ? ESCAPED + text : text;
        }
        var nonce = new byte[EncryptionKey.NONCE_BYTES];
        random.nextBytes(nonce);
        var base64 = Base64.getUrlEncoder().withoutPadding();
        return ENCRYPTED + key.id() + "$" + base64.encodeToString(nonce) + "$"
                + base64.encodeToString(key.encrypt(nonce, row(owner, name), text.getBytes(UTF_8)));
    }

    /** @throws JournalException if it is encrypted with another key, or damaged */
    Secret decode(String owner, String name, String stored) {
        if (!stored.startsWith(ENCRYPTED)) {
            return new Secret(stored.startsWith(ESCAPED) ? stored.substring(ESCAPED.length()) : stored);
        }
        var parts = PARTS.matcher(stored);
        if (!parts.matches() || parts.group(3).length() % 4 == 1) {
            throw damaged(owner, name);
        }
        if (key == null || !key.id().equals(parts.group(1))) {
            throw new JournalException(
                    "secret %s of %s is encrypted with key %s, which this orchestrator does not have; set matriarch.journal.key-file and restart it"
                            .formatted(name, owner, parts.group(1)));
        }
        var base64 = Base64.getUrlDecoder();
        return key.decrypt(base64.decode(parts.group(2)), row(owner, name), base64.decode(parts.group(3)))
                .map(clear -> new Secret(new String(clear, UTF_8)))
                .orElseThrow(() -> damaged(owner, name));
    }

    private static byte[] row(String owner, String name) {
        return (owner + "\0" + name).getBytes(UTF_8);
    }

    private static JournalException damaged(String owner, String name) {
        return new JournalException(
                "secret %s of %s does not decrypt: its row in matriarch_secret was changed or damaged; restore a journal backup"
                        .formatted(name, owner));
    }
}
