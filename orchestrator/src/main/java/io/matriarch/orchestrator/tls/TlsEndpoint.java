package io.matriarch.orchestrator.tls;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509TrustManager;

/**
 * One of the orchestrator's ports. Its key exists only in memory, and a connection that is opened after the certificate has become due gets
 * a new one. Thread-safe.
 */
public final class TlsEndpoint {

    private static final String[] PEER_PROTOCOLS = {"TLSv1.3"};
    private static final String[] SERVER_PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private record Current(IssuedCertificate certificate, SSLContext context) {}

    private final CertificateAuthority authority;
    private final Subject subject;
    private final X509TrustManager trust;
    private final InstantSource clock;
    private Current current;

    private TlsEndpoint(CertificateAuthority authority, Subject subject, InstantSource clock) {
        var roots = TlsContexts.trust(authority.trustedPem());
        this.authority = authority;
        this.subject = subject;
        this.trust = subject.unit()
                .<X509TrustManager>map(unit -> new SameUnit(roots, unit))
                .orElse(roots);
        this.clock = clock;
        this.current = issue();
    }

    /** A server that asks for no client certificate. */
    public static TlsEndpoint server(
            CertificateAuthority authority, String commonName, List<String> names, InstantSource clock) {
        return new TlsEndpoint(authority, new Subject(commonName, names), clock);
    }

    /**
     * Mutual TLS with those whose certificate is of the same organizational unit. The CA alone is not enough: it also issues the
     * certificates of database hosts.
     */
    public static TlsEndpoint peer(
            CertificateAuthority authority, String commonName, String unit, InstantSource clock) {
        return new TlsEndpoint(authority, new Subject(commonName, List.of(), Optional.of(unit)), clock);
    }

    /** For one incoming connection. */
    public SSLEngine accepting() {
        var engine = context().createSSLEngine();
        var mutual = subject.unit().isPresent();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(mutual);
        engine.setEnabledProtocols(mutual ? PEER_PROTOCOLS : SERVER_PROTOCOLS);
        return engine;
    }

    /** For one connection to a peer. */
    public SSLEngine connecting() {
        var engine = context().createSSLEngine();
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(PEER_PROTOCOLS);
        return engine;
    }

    /** Also renews a certificate that is not valid yet, after the clock was set back. */
    synchronized SSLContext context() {
        var now = clock.instant();
        if (current.certificate().isDue(now)
                || now.isBefore(current.certificate().notBefore())) {
            current = issue();
        }
        return current.context();
    }

    private Current issue() {
        var certificate = authority.issue(subject, clock.instant());
        return new Current(certificate, TlsContexts.of(certificate, trust));
    }
}
