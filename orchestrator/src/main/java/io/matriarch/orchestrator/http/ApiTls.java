package io.matriarch.orchestrator.http;

import io.matriarch.orchestrator.tls.CertificateAuthority;
import io.matriarch.orchestrator.tls.TlsEndpoint;
import java.util.Optional;

/**
 * The TLS configuration of the API.
 *
 * @param authority the CA that it exports
 * @param endpoint absent for plain HTTP
 */
public record ApiTls(Optional<CertificateAuthority> authority, Optional<TlsEndpoint> endpoint) {}
