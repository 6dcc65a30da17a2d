package io.matriarch.orchestrator.tls;

import io.matriarch.persistence.secret.InstallationSecrets;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Which CA issues certificates, and for how long.
 *
 * @param own absent for the built-in CA
 * @param alsoTrusted a PEM file with the roots of the previous or the next CA
 */
public record TlsSettings(Optional<OwnCa> own, Optional<Path> alsoTrusted, Duration validity) {

    private static final String BUILT_IN = "ca";
    private static final String KEY_BEGINS = "-----BEGIN PRIVATE KEY-----";

    /** PEM files. */
    public record OwnCa(Path certificateFile, Path keyFile) {}

    /**
     * Reads the user's CA, or else the built-in one, which is created on first use. Blocks.
     *
     * @throws IllegalArgumentException when the user's CA is unusable
     */
    public CertificateAuthority authority(InstallationSecrets secrets, Instant now, SecureRandom random) {
        var authority = own.map(files -> read(files, random))
                .orElseGet(() -> builtIn(secrets, now, random))
                .withValidity(validity);
        return alsoTrusted.map(file -> authority.trusting(text(file))).orElse(authority);
    }

    private static CertificateAuthority read(OwnCa files, SecureRandom random) {
        try {
            return CertificateAuthority.of(text(files.certificateFile()), new Secret(text(files.keyFile())), random);
        } catch (IllegalArgumentException unusable) {
            throw new IllegalArgumentException(
                    "matriarch.tls.ca-certificate-file %s: %s"
                            .formatted(files.certificateFile(), unusable.getMessage()),
                    unusable);
        }
    }

    /** Certificate and key are one secret, so that orchestrators that start together end with the same pair. */
    private static CertificateAuthority builtIn(InstallationSecrets secrets, Instant now, SecureRandom random) {
        var both = secrets.getOrCreate(BUILT_IN, () -> {
            var created = CertificateAuthority.create("Matriarch CA", now, random);
            return new Secret(created.chainPem() + created.keyPem().value());
        });
        return CertificateAuthority.of(both.value().substring(0, both.value().indexOf(KEY_BEGINS)), both, random);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(
                    "cannot read %s: %s".formatted(file, unreadable.getMessage()), unreadable);
        }
    }
}
