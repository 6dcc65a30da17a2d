/**
 * The certificate authority, the certificates of instances, and the TLS contexts of the orchestrator's own ports. It
 * knows neither SSH nor HTTP. Start with CertificateAuthority.
 */
@NullMarked
package io.matriarch.orchestrator.tls;

import org.jspecify.annotations.NullMarked;
