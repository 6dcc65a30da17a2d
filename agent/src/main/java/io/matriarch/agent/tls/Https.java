package io.matriarch.agent.tls;

import io.matriarch.etcd.pem.PrivateKeys;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.TlsConfig.Certificate;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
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
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

    /** The key store exists in memory only. */
    private static final char[] NO_PASSWORD = {};

    private record Loaded(Certificate certificate, SSLSocketFactory sockets) {}

    private volatile AgentConfig config;
    private volatile @Nullable Certificate certificate;
    private volatile boolean served;
    private @Nullable Loaded loaded;

    public Https(AgentConfig config) {
        this.config = config;
        begin(config);
    }

    static boolean isWantedBy(AgentConfig config) {
        return isIssued(config)
                || config.settings().declared(NamedSetting.REST_CERTFILE).isPresent();
    }

    private static boolean isIssued(AgentConfig config) {
        return config.settings().usesHttps() && config.tls().isPresent();
    }

    /** For reading from a REST port what is no secret and proves nothing. */
    public static void skipVerification(HttpsURLConnection connection) throws IOException {
        connection.setSSLSocketFactory(Handshake.unverified());
        connection.setHostnameVerifier((_, _) -> true);
    }

    /** Whether HTTPS begins with this configuration; the port has to be opened again then. */
    public boolean begin(AgentConfig next) {
        if (isServed() || !isWantedBy(next)) {
            return false;
        }
        served = true;
        consider(next);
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
        return served;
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

    /** The user's files are read for each handshake. While they are unusable, as in the middle of a renewal, the last certificate stays. */
    synchronized SSLSocketFactory sockets() throws IOException {
        var known = loaded;
        try {
            var wanted = wanted();
            if (known == null || !known.certificate().equals(wanted)) {
                known = new Loaded(wanted, sockets(wanted));
                loaded = known;
            }
        } catch (IOException unusable) {
            if (known == null) {
                throw unusable;
            }
        }
        return known.sockets();
    }

    private Certificate wanted() throws IOException {
        var settings = config.settings();
        var own = settings.value(NamedSetting.REST_CERTFILE).filter(_ -> !isIssued(config));
        if (own.isEmpty()) {
            return Optional.ofNullable(certificate).orElseThrow(() -> new IOException("there is no certificate"));
        }
        var chain = CERTIFICATE
                .matcher(read(own.get()))
                .results()
                .map(block -> block.group() + "\n")
                .collect(Collectors.joining());
        return new Certificate(
                chain, new Secret(read(settings.value(NamedSetting.REST_KEYFILE).orElse(own.get()))), List.of(), "");
    }

    private static String read(String file) throws IOException {
        return Files.readString(Path.of(file), StandardCharsets.ISO_8859_1);
    }

    /** @throws IOException if HTTPS is to be served and cannot be */
    public void check() throws IOException {
        if (isServed()) {
            sockets();
        }
    }

    private static SSLSocketFactory sockets(Certificate certificate) throws IOException {
        try {
            var chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(
                            new ByteArrayInputStream(certificate.chainPem().getBytes(StandardCharsets.US_ASCII)))
                    .toArray(java.security.cert.Certificate[]::new);
            var key = PrivateKeys.read(certificate.keyPem());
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
