package io.matriarch.orchestrator.survey;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The DNS names of a certificate. */
public final class SubjectNames {

    private static final Integer DNS_NAME = 2;

    private SubjectNames() {}

    public static List<String> of(X509Certificate certificate) {
        try {
            return Optional.ofNullable(certificate.getSubjectAlternativeNames()).orElse(List.of()).stream()
                    .filter(entry -> DNS_NAME.equals(entry.getFirst()))
                    .map(entry -> String.valueOf(entry.get(1)))
                    .toList();
        } catch (CertificateParsingException damaged) {
            return List.of();
        }
    }

    /** Whether a TLS client accepts the certificate for {@code name}. Without any DNS name, the common name counts (RFC 2818). */
    public static boolean cover(X509Certificate certificate, String name) {
        var names = of(certificate);
        var common = Stream.of(certificate.getSubjectX500Principal().getName().split(",", -1))
                .filter(part -> part.startsWith("CN="))
                .map(part -> part.substring("CN=".length()));
        return (names.isEmpty() ? common : names.stream())
                .anyMatch(each ->
                        each.equalsIgnoreCase(name) || each.equalsIgnoreCase(name.replaceFirst("^[^.]+\\.", "*.")));
    }
}
