package io.matriarch.orchestrator.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.persistence.secret.InstallationSecrets;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** OpenSSL is the judge, as it is in libpq. */
class CertificateAuthorityTest {

    private static final Subject INSTANCE = new Subject("pg-test-1", List.of("10.0.0.1", "fd00::1", "pg-test-primary"));
    private final SecureRandom random = new SecureRandom();
    private final Instant now = Instant.now();

    @TempDir
    private Path directory = Path.of("");

    @Test
    void aCertificateIsValidForItsNamesAndNoOther() throws Exception {
        var authority = CertificateAuthority.create("test", now, random);
        write(authority, authority.issue(INSTANCE, now));

        assertThat(verify("-verify_ip 10.0.0.1 -purpose sslserver -x509_strict"))
                .endsWith("OK");
        assertThat(verify("-verify_ip fd00::1 -purpose sslclient")).endsWith("OK");
        assertThat(verify("-verify_hostname pg-test-primary")).endsWith("OK");
        assertThat(verify("-verify_hostname 10.0.0.1")).endsWith("OK");
        assertThat(verify("-verify_ip 10.0.0.2")).contains("IP address mismatch");
        assertThat(verify("-verify_hostname pg-other")).contains("hostname mismatch");
    }

    @Test
    void aCertificateIsBackdatedAndDueAtHalfOfItsValidity() {
        var authority = CertificateAuthority.create("test", now, random).withValidity(Duration.ofDays(99));
        var issued = authority.issue(INSTANCE, now);

        assertThat(issued.notBefore()).isBeforeOrEqualTo(now.minus(Duration.ofDays(1)));
        assertThat(issued.isDue(now.plus(Duration.ofDays(48)))).isFalse();
        assertThat(issued.isDue(now.plus(Duration.ofDays(49)))).isTrue();
        assertThat(authority
                        .withValidity(Duration.ofSeconds(20))
                        .issue(INSTANCE, now)
                        .isDue(now))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"genrsa -traditional -out own.key 2048", "ecparam -name secp384r1 -genkey -out own.key"})
    void aUsersIntermediateCaIssuesCertificatesThatItsRootVerifies(String generateKey) throws Exception {
        intermediate(generateKey);
        var authority =
                CertificateAuthority.of(read("own.crt") + read("root.crt"), new Secret(read("own.key")), random);
        var issued = authority.issue(INSTANCE, now);
        write(authority, issued);

        assertThat(authority.trustedPem()).isEqualTo(read("root.crt"));
        assertThat(verify("-untrusted server.crt -verify_ip 10.0.0.1")).endsWith("OK");
        assertThat(authority.hasIssued(issued.certificatePem())).isTrue();
        assertThat(CertificateAuthority.create("other", now, random).hasIssued(issued.certificatePem()))
                .isFalse();
    }

    @Test
    void aCaWhoseCertificatesClientsWouldRejectIsRefused() throws Exception {
        intermediate("ecparam -name prime256v1 -genkey -out own.key");
        var key = new Secret(read("own.key"));
        var leaf = CertificateAuthority.create("test", now, random).issue(INSTANCE, now);

        assertThatThrownBy(() -> CertificateAuthority.of(read("own.crt"), key, random))
                .hasMessage("the certificate CN=own must be followed by that of its issuer CN=root");
        assertThatThrownBy(() -> CertificateAuthority.of(read("root.crt"), key, random))
                .hasMessage("the private key does not belong to the certificate CN=root");
        assertThatThrownBy(() -> CertificateAuthority.of(leaf.certificatePem(), leaf.keyPem(), random))
                .hasMessageStartingWith("CN=pg-test-1 is not a CA certificate");
        assertThatThrownBy(() -> CertificateAuthority.of(read("root.crt"), new Secret("hunter2"), random))
                .hasMessage("no unencrypted private key in PEM format");
    }

    @Test
    void theBuiltInCaIsCreatedOnceAndAnotherCanBeTrustedBesideIt() throws Exception {
        var stored = new HashMap<String, Secret>();
        InstallationSecrets secrets = (name, create) -> stored.computeIfAbsent(name, _ -> create.get());
        var first = new TlsSettings(Optional.empty(), Optional.empty(), CertificateAuthority.DEFAULT_VALIDITY)
                .authority(secrets, now, random);
        var next = CertificateAuthority.create("next", now, random);
        var file = Files.writeString(directory.resolve("next.crt"), next.trustedPem());

        var second = new TlsSettings(Optional.empty(), Optional.of(file), Duration.ofDays(1))
                .authority(secrets, now, random);

        assertThat(second.trustedPem()).isEqualTo(first.trustedPem() + next.trustedPem());
        assertThat(first.hasIssued(second.issue(INSTANCE, now).certificatePem()))
                .isTrue();
    }

    private void intermediate(String generateKey) throws Exception {
        var ca = " -addext basicConstraints=critical,CA:TRUE";
        openssl(
                "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout root.key -out root.crt -subj /CN=root");
        openssl(generateKey);
        openssl("req -new -key own.key -out own.csr -subj /CN=own" + ca);
        openssl("x509 -req -in own.csr -CA root.crt -CAkey root.key -copy_extensions copy -out own.crt");
    }

    private void write(CertificateAuthority authority, IssuedCertificate issued) throws IOException {
        Files.writeString(directory.resolve("trusted.crt"), authority.trustedPem());
        Files.writeString(directory.resolve("server.crt"), issued.certificatePem());
    }

    private String read(String name) throws IOException {
        return Files.readString(directory.resolve(name));
    }

    private String verify(String options) throws Exception {
        return openssl("verify -CAfile trusted.crt " + options + " server.crt");
    }

    private String openssl(String arguments) throws Exception {
        var process = new ProcessBuilder(("openssl " + arguments).split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output.strip();
    }
}
