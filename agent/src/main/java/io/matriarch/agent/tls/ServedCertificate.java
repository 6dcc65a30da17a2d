package io.matriarch.agent.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The validity of what a port has shown in a handshake.
 *
 * @param service postgres, pgbouncer, pgbouncer-leader or rest
 */
public record ServedCertificate(String service, Instant notBefore, Instant notAfter) {

    /** The certificate of the chain that expires first. */
    static Optional<ServedCertificate> of(String service, List<X509Certificate> chain) {
        return chain.stream()
                .map(one -> new ServedCertificate(
                        service,
                        one.getNotBefore().toInstant(),
                        one.getNotAfter().toInstant()))
                .min(Comparator.comparing(ServedCertificate::notAfter));
    }

    /** Why clients that share this host's clock reject it. */
    Optional<String> problemAt(Instant now) {
        if (now.isAfter(notAfter)) {
            return Optional.of("the certificate of %s expired at %s".formatted(service, notAfter));
        }
        return Optional.of(
                        "the certificate of %s is not valid before %s; check the clocks of this host and the orchestrator"
                                .formatted(service, notBefore))
                .filter(_ -> now.isBefore(notBefore));
    }
}
