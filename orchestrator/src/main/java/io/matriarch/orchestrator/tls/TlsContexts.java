package io.matriarch.orchestrator.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** The JDK's TLS objects from PEM. */
public final class TlsContexts {

    private static final char[] NO_PASSWORD = {};

    private TlsContexts() {}

    /**
     * For a client that has no certificate and trusts only these roots.
     *
     * @throws IllegalArgumentException when the text has no certificate
     */
    public static SSLContext trusting(String rootsPem) {
        return context(new KeyManager[0], trust(rootsPem));
    }

    static SSLContext of(IssuedCertificate own, X509TrustManager trust) {
        try {
            var store = emptyStore();
            var chain = Pem.certificates(own.certificatePem()).toArray(X509Certificate[]::new);
            store.setKeyEntry("own", Pem.privateKey(own.keyPem()), NO_PASSWORD, chain);
            var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, NO_PASSWORD);
            return context(keys.getKeyManagers(), trust);
        } catch (GeneralSecurityException | IOException failed) {
            throw unusable(failed);
        }
    }

    static X509TrustManager trust(String rootsPem) {
        try {
            var store = emptyStore();
            for (var root : Pem.certificates(rootsPem)) {
                store.setCertificateEntry("root-" + store.size(), root);
            }
            var trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            return (X509TrustManager) trust.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException failed) {
            throw unusable(failed);
        }
    }

    private static SSLContext context(KeyManager[] keys, X509TrustManager trust) {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException failed) {
            throw unusable(failed);
        }
    }

    /** It stays in memory. PKCS #12 would spend 10,000 rounds of PBKDF2 on each access to the key. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("JKS");
        store.load(null, NO_PASSWORD);
        return store;
    }

    private static IllegalStateException unusable(Exception cause) {
        return new IllegalStateException("cannot set up TLS: " + cause.getMessage(), cause);
    }
}
