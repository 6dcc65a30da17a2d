package io.matriarch.protocol.report;

import io.matriarch.protocol.member.TlsConfig.Offer;

/**
 * Which {@code TlsConfig} a running server has loaded.
 *
 * @param required whether it may verify its upstream and demand TLS of its standbys
 * @param https whether its agent serves HTTPS
 * @param trust {@code TlsConfig.trust}; empty if not known
 * @param issuer of its certificate; empty if not known
 */
public record TlsReport(Offer offer, boolean required, boolean https, String trust, String issuer) {

    /** Of an instance that has no certificate. */
    public static final TlsReport NONE = new TlsReport(Offer.PENDING, false, false, "", "");
}
