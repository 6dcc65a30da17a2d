package io.matriarch.orchestrator.tls;

import io.matriarch.etcd.pem.PrivateKeys;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.value.Require;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** Certificates and keys to and from PEM. Unusable text is an {@link IllegalArgumentException} that quotes none of it. */
public final class Pem {

    private Pem() {}

    /** At least one, in the order of the text. */
    public static List<X509Certificate> certificates(String pem) {
        try {
            var all = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)));
            Require.that(!all.isEmpty(), "no certificate in PEM format");
            return all.stream().map(X509Certificate.class::cast).toList();
        } catch (CertificateException unreadable) {
            throw new IllegalArgumentException("no certificate in PEM format", unreadable);
        }
    }

    /** The first unencrypted key: PKCS #8, or OpenSSL's traditional RSA and EC formats. */
    public static PrivateKey privateKey(Secret pem) {
        return PrivateKeys.read(pem);
    }

    public static String of(List<X509Certificate> certificates) {
        var text = new StringBuilder();
        for (var certificate : certificates) {
            try {
                text.append(block("CERTIFICATE", certificate.getEncoded()));
            } catch (CertificateEncodingException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
        return text.toString();
    }

    public static Secret of(PrivateKey key) {
        return new Secret(block("PRIVATE KEY", key.getEncoded()));
    }

    private static String block(String type, byte[] content) {
        var text = new StringWriter();
        try (var writer = new PemWriter(text)) {
            writer.writeObject(new PemObject(type, content));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return text.toString();
    }
}
