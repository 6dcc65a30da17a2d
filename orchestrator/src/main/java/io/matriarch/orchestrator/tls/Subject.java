package io.matriarch.orchestrator.tls;

import java.util.List;
import java.util.Optional;

/**
 * The subject of a certificate.
 *
 * @param names the IP addresses and DNS names that clients may connect to
 * @param unit the organizational unit, for peers that check more than the issuer
 */
public record Subject(String commonName, List<String> names, Optional<String> unit) {

    public Subject {
        names = names.stream().distinct().toList();
    }

    public Subject(String commonName, List<String> names) {
        this(commonName, names, Optional.empty());
    }
}
