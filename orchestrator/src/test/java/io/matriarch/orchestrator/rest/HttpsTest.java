package io.matriarch.orchestrator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.rest.AnswersTest;
import io.matriarch.agent.rest.PreviousAnswers;
import io.matriarch.agent.rest.RestServer;
import io.matriarch.agent.tls.Https;
import io.matriarch.core.observation.Timings;
import io.matriarch.orchestrator.tls.CertificateAuthority;
import io.matriarch.orchestrator.tls.Pem;
import io.matriarch.orchestrator.tls.Subject;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.member.TlsConfig;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;

/** An agent that has seen nothing yet answers 503. */
class HttpsTest {

    private static final InstanceId SELF = InstanceId.parse("pg-test-1");
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final String ELSEWHERE = "192.0.2.1";
    private final CertificateAuthority ca = CertificateAuthority.create("ours", Instant.now(), new SecureRandom());

    @Test
    void servesHttpsWithTheLatestCertificateAndHttpToMembersOnly() throws Exception {
        var https = new Https(config(true, ELSEWHERE));
        try (var server =
                RestServer.start(new InetSocketAddress(HERE, 0), https, Optional::empty, AnswersTest.NOBODY, () -> 0)) {
            assertThat(status(secure(server))).isEqualTo("503");
            assertThat(status(new Socket(HERE, server.port()))).isEqualTo("400");

            var renewed = config(true, HERE.getHostAddress());
            https.consider(renewed);
            assertThat(status(new Socket(HERE, server.port()))).isEqualTo("503");
            try (var socket = secure(server)) {
                assertThat(socket.getSession().getPeerCertificates())
                        .containsExactlyElementsOf(Pem.certificates(
                                renewed.tls().orElseThrow().certificate().chainPem()));
            }

            https.consider(config(false, ELSEWHERE));
            assertThat(status(new Socket(HERE, server.port()))).isEqualTo("503");
            assertThat(status(secure(server))).isEqualTo("503");
        }
    }

    @Test
    void anAgentThatReplacesAnotherServesHttpsBeforeItHasStarted() throws Exception {
        var config = config(true, ELSEWHERE);
        var previous = new PreviousAnswers(new TreeMap<>(Map.of("/primary", 200)), 100);
        var ahead = RestServer.unbound(previous, new Https(config), () -> 0);
        assertThat(ahead.bindAhead(new InetSocketAddress(HERE, 0))).isTrue();
        assertThat(status(secure(ahead))).isEqualTo("200");

        var https = new Https(config);
        try (var server = RestServer.start(
                new InetSocketAddress(HERE, ahead.port()), https, Optional::empty, AnswersTest.NOBODY, () -> 0)) {
            https.consider(config(false, ELSEWHERE));
            assertThat(status(new Socket(HERE, server.port()))).isEqualTo("200");
        }
    }

    private SSLSocket secure(RestServer server) throws IOException, GeneralSecurityException {
        var roots = KeyStore.getInstance("JKS");
        roots.load(null, null);
        roots.setCertificateEntry("ca", Pem.certificates(ca.trustedPem()).getFirst());
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(roots);
        var context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return (SSLSocket) context.getSocketFactory().createSocket(HERE, server.port());
    }

    private static String status(Socket socket) throws IOException {
        try (socket) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write("GET /primary HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).substring(9, 12);
        }
    }

    private AgentConfig config(boolean https, String member) {
        var settings = ClusterSettings.defaults()
                .withNamed(new TreeMap<>(Map.of("patroni_ssl_enabled", String.valueOf(https))));
        var issued = ca.issue(new Subject(SELF.value(), List.of(member)), Instant.now());
        var certificate =
                new TlsConfig.Certificate(issued.certificatePem(), issued.keyPem(), List.of(member), "issuer");
        return new AgentConfig(
                        SELF,
                        new NodeAddress(member),
                        "/base",
                        Optional.empty(),
                        List.of(),
                        Timings.of(settings).lease(),
                        settings,
                        List.of(new Member(SELF, new NodeAddress(member))),
                        new Secret("a"),
                        new Secret("b"),
                        new TreeMap<>())
                .with(new TlsConfig(certificate, ca.trustedPem(), TlsConfig.Mode.OFF, new TreeMap<>(), List.of()));
    }
}
