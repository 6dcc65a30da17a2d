package io.matriarch.agent.tls;

import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.TlsConfig.Certificate;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * What the REST port serves, by the agent's latest configuration. Once it has served HTTPS it goes on doing so beside HTTP until the agent
 * ends, for the HAProxy of another member may not have been reloaded yet. Thread-safe.
 */
public final class Https {

    private static final int SESSIONS = 256;

    /** The key store exists in memory only. */
    private static final char[] NO_PASSWORD = {};

    private record Loaded(Certificate certificate, SSLSocketFactory sockets) {}

    private volatile AgentConfig config;
    private volatile @Nullable Certificate certificate;
    private @Nullable Loaded loaded;

    public Https(AgentConfig config) {
        this.config = config;
        begin(config);
    }

    static boolean isWantedBy(AgentConfig config) {
        return config.settings().usesHttps() && config.tls().isPresent();
    }

    /** Whether HTTPS begins with this configuration; the port has to be opened again then. */
    public boolean begin(AgentConfig next) {
        if (isServed() || !isWantedBy(next)) {
            return false;
        }
        certificate = next.tls().orElseThrow().certificate();
        return true;
    }

    /** Returns at once. */
    public void consider(AgentConfig latest) {
        config = latest;
        if (isServed()) {
            latest.tls().ifPresent(tls -> certificate = tls.certificate());
        }
    }

    public boolean isServed() {
        return certificate != null;
    }

    /** Members are answered in any case, so that no order of their changes makes a health check fail. */
    boolean allowsPlain(InetAddress client) {
        return !isWantedBy(config) || isMember(client);
    }

    /** A process on a loopback address comes from 127.0.0.1, whichever address is its host's. */
    boolean isMember(InetAddress client) {
        return config.members().stream()
                .map(member -> InetAddress.ofLiteral(member.address().value()))
                .anyMatch(
                        member -> member.equals(client) || (member.isLoopbackAddress() && client.isLoopbackAddress()));
    }

    synchronized SSLSocketFactory sockets() throws IOException {
        var wanted = Objects.requireNonNull(certificate);
        if (loaded == null || !loaded.certificate().equals(wanted)) {
            loaded = new Loaded(wanted, sockets(wanted));
        }
        return loaded.sockets();
    }

    private static SSLSocketFactory sockets(Certificate certificate) throws IOException {
        try {
            var chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(
                            new ByteArrayInputStream(certificate.chainPem().getBytes(StandardCharsets.US_ASCII)))
                    .toArray(java.security.cert.Certificate[]::new);
            var encoded =
                    Base64.getMimeDecoder().decode(certificate.keyPem().value().replaceAll("-----[A-Z ]+-----", ""));
            var key = KeyFactory.getInstance(chain[0].getPublicKey().getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(encoded));
            // Not PKCS #12, whose key derivation takes a new JVM longer than a health check waits.
            var store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("instance", key, NO_PASSWORD, chain);
            var keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(store, NO_PASSWORD);
            var context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), new TrustManager[0], null);
            context.getServerSessionContext().setSessionCacheSize(SESSIONS);
            return context.getSocketFactory();
        } catch (GeneralSecurityException | IllegalArgumentException unusable) {
            throw new IOException("the instance's certificate is unusable: " + unusable.getMessage(), unusable);
        }
    }
}
