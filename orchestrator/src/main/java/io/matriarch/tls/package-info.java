/**
 * Certificates: the CA that issues them, and the TLS contexts of the orchestrator's own ports. Knows neither clusters nor Akka.
 *
 * <p>Open {@link io.matriarch.tls.CertificateAuthority} first.
 */
@NullMarked
package io.matriarch.tls;

import org.jspecify.annotations.NullMarked;
