package io.matriarch.orchestrator.yaml;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.matriarch.orchestrator.yaml.SecretSource.Unavailable;
import io.matriarch.protocol.postgres.Secret;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts Ansible Vault 1.1 and 1.2. After the header line come, in hexadecimal, three hexadecimal lines: salt, HMAC and ciphertext. PBKDF2
 * derives the AES-CTR key, the HMAC key and the counter's first value.
 */
public final class AnsibleVault {

    private static final String MAGIC = "$ANSIBLE_VAULT;";
    private static final int ITERATIONS = 10_000;
    private static final int KEY_BYTES = 32;
    private static final int BLOCK_BYTES = 16;

    private AnsibleVault() {}

    public static boolean isEncrypted(String text) {
        return text.startsWith(MAGIC);
    }

    /** Tries each password, whatever vault id the header names. */
    public static byte[] decrypt(String text, List<Secret> passwords) throws Unavailable {
        var lines = text.strip().split("\n", 2);
        if (lines.length < 2 || !lines[0].strip().matches("\\$ANSIBLE_VAULT;1\\.[12];AES256(;.*)?")) {
            throw new Unavailable(
                    "expected the output of ansible-vault, with the header $ANSIBLE_VAULT;1.1;AES256 or 1.2");
        }
        var parts = new String(unhex(lines[1].replaceAll("\\s", "")), US_ASCII).split("\n", -1);
        if (parts.length != 3) {
            throw damaged();
        }
        var salt = unhex(parts[0]);
        var hmac = unhex(parts[1]);
        var ciphertext = unhex(parts[2]);
        if (passwords.isEmpty()) {
            throw new Unavailable("encrypted with ansible-vault; pass --vault-password-file");
        }
        try {
            for (var password : passwords) {
                var keys = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                        .generateSecret(new PBEKeySpec(
                                password.value().toCharArray(),
                                salt,
                                ITERATIONS,
                                (2 * KEY_BYTES + BLOCK_BYTES) * Byte.SIZE))
                        .getEncoded();
                var mac = Mac.getInstance("HmacSHA256");
                mac.init(new SecretKeySpec(keys, KEY_BYTES, KEY_BYTES, "HmacSHA256"));
                if (MessageDigest.isEqual(hmac, mac.doFinal(ciphertext))) {
                    var cipher = Cipher.getInstance("AES/CTR/NoPadding");
                    cipher.init(
                            Cipher.DECRYPT_MODE,
                            new SecretKeySpec(keys, 0, KEY_BYTES, "AES"),
                            new IvParameterSpec(keys, 2 * KEY_BYTES, BLOCK_BYTES));
                    return unpadded(cipher.doFinal(ciphertext));
                }
            }
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java runtime has PBKDF2, HMAC-SHA256 and AES", missing);
        }
        throw new Unavailable("cannot be decrypted: the vault password is wrong, or the encrypted text was changed");
    }

    /** PKCS #7, which the JDK does not offer in counter mode. */
    private static byte[] unpadded(byte[] padded) throws Unavailable {
        var padding = padded[padded.length - 1];
        if (padding < 1 || padding > Math.min(BLOCK_BYTES, padded.length)) {
            throw damaged();
        }
        return Arrays.copyOf(padded, padded.length - padding);
    }

    /** Never empty. */
    private static byte[] unhex(String hex) throws Unavailable {
        if (hex.isEmpty() || hex.length() % 2 != 0 || !hex.chars().allMatch(HexFormat::isHexDigit)) {
            throw damaged();
        }
        return HexFormat.of().parseHex(hex);
    }

    private static Unavailable damaged() {
        return new Unavailable("the text from ansible-vault is truncated or damaged");
    }
}
