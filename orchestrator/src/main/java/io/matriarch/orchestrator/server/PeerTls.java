package io.matriarch.orchestrator.server;

import akka.actor.setup.Setup;
import akka.remote.artery.tcp.SSLEngineProvider;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import io.matriarch.orchestrator.tls.CertificateAuthority;
import io.matriarch.orchestrator.tls.TlsEndpoint;
import io.matriarch.persistence.secret.InstallationSecrets;
import io.matriarch.protocol.postgres.Secret;
import java.security.SecureRandom;
import java.time.InstantSource;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import scala.Option;

/** Mutual TLS on the cluster port. A single orchestrator has it too: the port takes every command. */
record PeerTls(TlsEndpoint endpoint) implements SSLEngineProvider {

    /** Tells this journal's orchestrators from everything else that a user's own CA has signed. Not confidential. */
    private static final String INSTALLATION_ID = "id";

    static Setup setup(CertificateAuthority authority, InstallationSecrets secrets, String host, SecureRandom random) {
        var id = secrets.getOrCreate(INSTALLATION_ID, () -> new Secret(Long.toHexString(random.nextLong())));
        var unit = "Matriarch orchestrators " + id.value();
        var provider = new PeerTls(TlsEndpoint.peer(authority, host, unit, InstantSource.system()));
        return SSLEngineProviderSetup.create(_ -> provider);
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        return endpoint.accepting();
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        return endpoint.connecting();
    }

    /** The handshake has checked the peer. */
    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        return Option.empty();
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return Option.empty();
    }
}
