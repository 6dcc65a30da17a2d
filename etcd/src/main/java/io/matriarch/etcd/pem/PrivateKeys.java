package io.matriarch.etcd.pem;

import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.value.Require;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/**
 * Reads a private key in PEM. The JDK decodes only PKCS #8, so OpenSSL's traditional formats are wrapped in that first. Bouncy Castle would do
 * the same, but add 9 MB to the agent's jar.
 */
public final class PrivateKeys {

    private static final String RULE =
            "the private key is damaged or unsupported: expected RSA, EC on a named curve, or EdDSA,"
                    + " in PKCS #8, PKCS #1 or SEC 1 format";

    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS", "DSA");

    /** 1.2.840.113549.1.1.1 */
    private static final Der RSA = identifier("2a864886f70d010101");
    /** 1.2.840.10045.2.1 */
    private static final Der EC = identifier("2a8648ce3d0201");
    /** 1.2.840.10040.4.1 */
    private static final Der DSA = identifier("2a8648ce380401");

    private static final Der VERSION_0 = new Der(Der.INTEGER, new byte[] {0});
    /** Version, p, q, g, public key, private key. */
    private static final int DSA_ELEMENTS = 6;

    private PrivateKeys() {}

    /**
     * The first unencrypted key. Other blocks, such as certificates and {@code EC PARAMETERS}, are skipped.
     *
     * @throws IllegalArgumentException if there is none or it is unusable; it has no cause, which could quote the key
     */
    public static PrivateKey read(Secret pem) {
        var keys = PemBlocks.decode(pem.value(), "PRIVATE KEY");
        Require.that(!keys.isEmpty(), "no unencrypted private key in PEM format");
        for (var algorithm : ALGORITHMS) {
            try {
                var encoded = toPkcs8(Der.parse(keys.getFirst())).encoded();
                // Naming the provider keeps the JDK from falling back on one that only the orchestrator has.
                var provider = KeyFactory.getInstance(algorithm).getProvider();
                return KeyFactory.getInstance(algorithm, provider).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            } catch (GeneralSecurityException | IllegalArgumentException _) {
                // It is no key of this algorithm.
            }
        }
        throw new IllegalArgumentException(RULE);
    }

    /** The structure decides, because some tools write PKCS #8 under a traditional label. */
    private static Der toPkcs8(Der key) {
        return switch (key.element(1).tag()) {
            case Der.OCTET_STRING -> wrap(Der.sequence(EC, curve(key)), key);
            case Der.INTEGER -> key.elements().size() == DSA_ELEMENTS ? wrapDsa(key) : wrap(Der.sequence(RSA), key);
            default -> key;
        };
    }

    private static Der curve(Der sec1) {
        var parameters = sec1.element(2);
        Require.that(parameters.tag() == Der.CONTEXT_0, "no curve");
        return parameters.element(0);
    }

    private static Der wrapDsa(Der key) {
        var parameters = Der.sequence(key.element(1), key.element(2), key.element(3));
        return wrap(Der.sequence(DSA, parameters), key.elements().getLast());
    }

    private static Der wrap(Der algorithm, Der key) {
        return Der.sequence(VERSION_0, algorithm, new Der(Der.OCTET_STRING, key.encoded()));
    }

    private static Der identifier(String hex) {
        return new Der(Der.OBJECT_IDENTIFIER, HexFormat.of().parseHex(hex));
    }
}
