package io.matriarch.orchestrator.tls;

import io.matriarch.protocol.postgres.Secret;
import java.time.Duration;
import java.time.Instant;

/**
 * A certificate with its private key.
 *
 * @param certificatePem the certificate, followed by the intermediate CAs
 * @param keyPem unencrypted PKCS #8
 */
public record IssuedCertificate(String certificatePem, Secret keyPem, Instant notBefore, Instant notAfter) {

    /** Reads the validity from the first certificate. */
    public static IssuedCertificate of(String certificatePem, Secret keyPem) {
        var certificate = Pem.certificates(certificatePem).getFirst();
        return new IssuedCertificate(
                certificatePem,
                keyPem,
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** Whether it is time to renew it: the second half of its validity is the reserve for an outage of the issuer. */
    public boolean isDue(Instant now) {
        return !now.isBefore(
                notBefore.plusMillis(Duration.between(notBefore, notAfter).toMillis() / 2));
    }
}
