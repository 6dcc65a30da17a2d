package io.matriarch.orchestrator.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class TlsEndpointTest {

    private static final String UNIT = "orchestrators 1";

    private Instant now = Instant.now();
    private final InstantSource clock = () -> now;
    private final CertificateAuthority authority = CertificateAuthority.create("test", now, new SecureRandom());
    private final TlsEndpoint one = TlsEndpoint.peer(authority, "one", UNIT, clock);

    @Test
    void peersOfOneUnitAcceptEachOther() throws SSLException {
        var server = one.accepting();

        handshake(TlsEndpoint.peer(authority, "two", UNIT, clock).connecting(), server);

        assertThat(server.getSession().getPeerPrincipal().getName()).isEqualTo("CN=two,OU=" + UNIT);
    }

    @Test
    void aPeerRefusesAClientWithoutACertificate() {
        assertThatThrownBy(() -> handshake(anonymous(), one.accepting())).hasMessageContaining("certificate");
    }

    @Test
    void aPeerRefusesADatabaseHostAsClientAndAsServer() {
        var host = TlsEndpoint.server(authority, "x,OU=" + UNIT, List.of("10.0.0.1"), clock);

        assertThatThrownBy(() -> handshake(host.connecting(), one.accepting()))
                .hasMessageContaining("is not an orchestrator of this journal");
        assertThatThrownBy(() -> handshake(one.connecting(), host.accepting()))
                .hasMessageContaining("is not an orchestrator of this journal");
    }

    @Test
    void peersOfTwoCasAcceptEachOtherOnlyIfBothTrustBoth() throws SSLException {
        var next = CertificateAuthority.create("next", now, new SecureRandom());
        var renewed = TlsEndpoint.peer(next.trusting(authority.trustedPem()), "two", UNIT, clock);
        var prepared = TlsEndpoint.peer(authority.trusting(next.trustedPem()), "one", UNIT, clock);

        assertThatThrownBy(() -> handshake(renewed.connecting(), one.accepting()))
                .isInstanceOf(SSLException.class);
        handshake(renewed.connecting(), prepared.accepting());
    }

    @Test
    void aConnectionGetsANewCertificateOnceTheOldOneIsDue() throws SSLException {
        now = now.minus(Duration.ofDays(200));
        var api = TlsEndpoint.server(authority, "api", List.of("localhost"), clock);
        var first = servedBy(api);
        now = now.plus(Duration.ofDays(100));
        assertThat(servedBy(api)).isEqualTo(first);

        now = now.plus(Duration.ofDays(100));

        assertThat(servedBy(api).getNotAfter().toInstant()).isAfter(now.plus(Duration.ofDays(364)));
    }

    private X509Certificate servedBy(TlsEndpoint endpoint) throws SSLException {
        var client = anonymous();
        handshake(client, endpoint.accepting());
        return (X509Certificate) client.getSession().getPeerCertificates()[0];
    }

    private SSLEngine anonymous() {
        var engine = TlsContexts.trusting(authority.trustedPem()).createSSLEngine();
        engine.setUseClientMode(true);
        return engine;
    }

    private static void handshake(SSLEngine client, SSLEngine server) throws SSLException {
        client.beginHandshake();
        server.beginHandshake();
        var toServer = ByteBuffer.allocate(1 << 16);
        var toClient = ByteBuffer.allocate(1 << 16);
        for (var step = 0; step < 50; step++) {
            step(client, toClient, toServer);
            step(server, toServer, toClient);
        }
        assertThat(List.of(client, server))
                .allMatch(engine -> engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING);
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        engine.wrap(ByteBuffer.allocate(0), out);
        engine.unwrap(in.flip(), ByteBuffer.allocate(1 << 16));
        in.compact();
        Optional.ofNullable(engine.getDelegatedTask()).ifPresent(Runnable::run);
    }
}
