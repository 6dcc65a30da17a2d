package io.matriarch.orchestrator.survey;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;

/** Checks the expiry of etcd's certificates. */
public record CertificateChecks(Instant now) {

    private static final String REMEDY = "run matriarch prepare INVENTORY if it has set this etcd up, or else renew it;"
            + " then restart the server, so that the agents receive a new client certificate";

    /** @param what such as {@code the client certificate} */
    public record Named(String what, X509Certificate certificate) {

        private Instant notAfter() {
            return certificate.getNotAfter().toInstant();
        }

        private String expiry(String verb) {
            return "%s %s at %s".formatted(what, verb, notAfter().truncatedTo(ChronoUnit.SECONDS));
        }
    }

    /** An error for each that has expired, and a warning for each in the last fifth of its validity. */
    public List<Finding> all(List<Named> certificates) {
        var problems = certificates.stream()
                .filter(this::isNearExpiry)
                .map(named -> named.notAfter().isAfter(now)
                        ? HostFindings.warning("etcd", "certificates", named.expiry("expires"), REMEDY)
                        : HostFindings.error("etcd", "certificates", named.expiry("expired"), REMEDY))
                .toList();
        return problems.isEmpty()
                ? certificates.stream().min(Comparator.comparing(Named::notAfter)).stream()
                        .map(first -> HostFindings.ok("etcd", "certificates", first.expiry("is the first to expire,")))
                        .toList()
                : problems;
    }

    private boolean isNearExpiry(Named named) {
        var validity = Duration.between(named.certificate().getNotBefore().toInstant(), named.notAfter());
        return now.isAfter(named.notAfter().minus(validity.dividedBy(5)));
    }
}
