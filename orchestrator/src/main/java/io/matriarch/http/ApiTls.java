package io.matriarch.http;

import io.matriarch.tls.CertificateAuthority;
import io.matriarch.tls.TlsEndpoint;
import java.util.Optional;

/**
 * The TLS configuration of the API.
 *
 * @param authority the CA that it exports
 * @param endpoint absent for plain HTTP
 */
public record ApiTls(Optional<CertificateAuthority> authority, Optional<TlsEndpoint> endpoint) {
}
