/**
 * The agent's own use of TLS: HTTPS on its REST port ({@link io.matriarch.agent.tls.HttpsListener}), and the certificates that the programs
 * of its instance serve ({@link io.matriarch.agent.tls.CertificateWatch}). It issues nothing and knows nothing of HTTP.
 */
@NullMarked
package io.matriarch.agent.tls;

import org.jspecify.annotations.NullMarked;
