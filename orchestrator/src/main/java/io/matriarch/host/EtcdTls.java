package io.matriarch.host;

import io.matriarch.config.MatriarchConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** TLS for etcd's HTTP endpoints, from the PEM files of {@code matriarch.etcd}. */
final class EtcdTls {

    private static final char[] NO_PASSWORD = {};
    private static final Pattern KEY = Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([^-]+)-----END");
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private EtcdTls() {}

    static SSLSocketFactory of(MatriarchConfig.Etcd etcd) throws IOException {
        try {
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(etcd.caFile().isPresent() ? authorities(etcd.caFile().get()) : null);
            var own = emptyStore();
            if (etcd.identity().orElse(null) instanceof MatriarchConfig.Etcd.Identity(var certificate, var key)) {
                var chain = certificates(certificate);
                own.setKeyEntry(
                        "client", privateKey(Files.readString(key), chain[0].getPublicKey()), NO_PASSWORD, chain);
            }
            var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(own, NO_PASSWORD);
            var context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException unusable) {
            throw new IOException(
                    "the certificates of matriarch.etcd cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    private static KeyStore authorities(Path file) throws IOException, GeneralSecurityException {
        var store = emptyStore();
        for (var certificate : certificates(file)) {
            store.setCertificateEntry("authority-" + store.size(), certificate);
        }
        return store;
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        return store;
    }

    private static Certificate[] certificates(Path file) throws IOException, GeneralSecurityException {
        try (var in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509")
                    .generateCertificates(in)
                    .toArray(Certificate[]::new);
        }
    }

    /** Java reads only PKCS #8. cfssl writes PKCS #1 or SEC 1, which PKCS #8 wraps with the algorithm of the public key (RFC 5208). */
    static PrivateKey privateKey(String pem, PublicKey counterpart) throws GeneralSecurityException {
        var block = KEY.matcher(pem);
        if (!block.find()) {
            throw new GeneralSecurityException("the key file holds no private key");
        }
        var key = Base64.getMimeDecoder().decode(block.group(2));
        if (block.group(1) != null) {
            var info = counterpart.getEncoded();
            var start = 2 + ((info[1] & 0x80) == 0 ? 0 : info[1] & 0x7f);
            var algorithm = Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
            key = der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, key));
        }
        return KeyFactory.getInstance(counterpart.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(key));
    }

    private static byte[] der(int tag, byte[]... parts) {
        var length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7f) {
            out.write(0x81);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
