package io.matriarch.orchestrator.etcdadmin;

import io.matriarch.orchestrator.config.MatriarchConfig;
import io.matriarch.orchestrator.tls.Pem;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** TLS for etcd's HTTP endpoints. */
public final class EtcdTls {

    private static final char[] NO_PASSWORD = {};

    private EtcdTls() {}

    /** Whether {@code matriarch.etcd} names certificates, which take precedence over those of {@code prepare}. */
    public static boolean isConfigured(MatriarchConfig.Etcd etcd) {
        return etcd.caFile().isPresent() || etcd.identity().isPresent();
    }

    /** Reads the files of {@code matriarch.etcd}. */
    static EtcdAccess configured(MatriarchConfig.Etcd etcd) throws IOException {
        var identity = Optional.<EtcdAccess.Identity>empty();
        if (etcd.identity().orElse(null) instanceof MatriarchConfig.Etcd.Identity(var certificate, var key)) {
            identity = Optional.of(
                    new EtcdAccess.Identity(Files.readString(certificate), new Secret(Files.readString(key))));
        }
        var authorities = etcd.caFile().isPresent()
                ? Optional.of(Files.readString(etcd.caFile().get()))
                : Optional.<String>empty();
        return new EtcdAccess(authorities, identity, etcd.login());
    }

    static SSLSocketFactory of(EtcdAccess access) throws IOException {
        try {
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(
                    access.authorities().isPresent()
                            ? authorities(access.authorities().get())
                            : null);
            var own = emptyStore();
            if (access.identity().orElse(null) instanceof EtcdAccess.Identity(var certificates, var key)) {
                var chain = Pem.certificates(certificates).toArray(Certificate[]::new);
                own.setKeyEntry("client", Pem.privateKey(key), NO_PASSWORD, chain);
            }
            var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(own, NO_PASSWORD);
            var context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException | IllegalArgumentException unusable) {
            throw new IOException("the certificates for etcd cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    private static KeyStore authorities(String pem) throws IOException, GeneralSecurityException {
        var store = emptyStore();
        for (var certificate : Pem.certificates(pem)) {
            store.setCertificateEntry("authority-" + store.size(), certificate);
        }
        return store;
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        return store;
    }
}
