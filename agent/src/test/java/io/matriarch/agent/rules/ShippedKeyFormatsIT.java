package io.matriarch.agent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.etcd.testing.TestAuthority;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.protocol.etcd.EtcdAccess.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The jar and the runtime that hosts receive, without the tests' libraries, against an etcd that requires a client certificate. */
@Timeout(300)
final class ShippedKeyFormatsIT {

    private static final Path SHIPPED = Path.of("target/shipped");
    private static final String ACCEPTED = "Taken[";
    private static final String NO_KEY = "no unencrypted private key in PEM format";
    private static final String DAMAGED = "the private key is damaged or unsupported: expected";

    private final Path directory;
    private final Path clients;
    private final TestAuthority authority;
    private final Map<Path, String> expected = new TreeMap<>();

    ShippedKeyFormatsIT(@TempDir Path directory) {
        this.directory = directory;
        clients = directory.resolve("clients");
        authority = new TestAuthority(directory);
    }

    @Test
    void acquiresTheLeaderKeyWithEachFormatAndExplainsEachRefusal() throws Exception {
        addRsaKeys();
        addEllipticKeys();
        run("tar", "-xzf", SHIPPED.resolve("runtime.tar.gz").toString(), "-C", directory.toString());

        try (var etcd = TestEtcd.guarded(authority)) {
            run(
                    directory.resolve("bin/java").toString(),
                    "-XX:-UseBASE64Intrinsics",
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    SHIPPED.resolve("agent.jar") + ":target/test-classes",
                    EtcdKeyClient.class.getName(),
                    etcd.endpoints().getFirst(),
                    directory.resolve("ca.crt").toString(),
                    clients.toString());
        }

        assertThat(expected.entrySet())
                .allSatisfy(outcome -> assertThat(outcome.getKey()).content().contains(outcome.getValue()));
    }

    private void addRsaKeys() throws IOException {
        var rsa = authority.sign("rsa");
        var pkcs8 = rsa.key().value();
        var pkcs1 = authority.convertKey("rsa", "rsa", "-traditional");
        var encrypted = authority.convertKey("rsa", "rsa", "-traditional", "-aes128", "-passout", "pass:secret");
        var combined = rsa.certificates() + pkcs1 + authority.authorities();
        add("pkcs8", rsa, pkcs8, ACCEPTED);
        add("pkcs8-labelled-rsa", rsa, pkcs8.replace("PRIVATE KEY", "RSA PRIVATE KEY"), ACCEPTED);
        add("pkcs8-byte-order-mark", rsa, "\uFEFF" + pkcs8, ACCEPTED);
        add("pkcs1", rsa, pkcs1, ACCEPTED);
        add("pkcs1-crlf", rsa, pkcs1.replace("\n", "\r\n"), ACCEPTED);
        add("pkcs1-trailing-spaces", rsa, pkcs1.replace("\n", " \n").strip(), ACCEPTED);
        add("pkcs1-header", rsa, pkcs1.replaceFirst("\n", "\nComment: for pg-test\n\n"), ACCEPTED);
        add("pkcs1-after-text", rsa, authority.convertKey("rsa", "rsa", "-traditional", "-text"), ACCEPTED);
        add("pkcs1-after-encrypted", rsa, encrypted + pkcs1, ACCEPTED);
        add("pkcs1-between-certificates", new Identity(combined, rsa.key()), combined, ACCEPTED);
        add("pkcs1-encrypted", rsa, encrypted, NO_KEY);
        add("pkcs8-encrypted", rsa, authority.convertKey("rsa", "pkcs8", "-topk8", "-passout", "pass:secret"), NO_KEY);
        add("pkcs1-truncated", rsa, pkcs1.replaceFirst("\n.*\n-----END", "\n-----END"), DAMAGED);
        add("certificate-only", rsa, rsa.certificates(), NO_KEY);
        var threePrimes = authority.sign("three-primes", "genrsa", "-traditional", "-primes", "3");
        add("pkcs1-three-primes", threePrimes, threePrimes.key().value(), DAMAGED);
    }

    private void addEllipticKeys() throws IOException {
        for (var curve : new String[] {"prime256v1", "secp384r1", "secp521r1"}) {
            var ec = authority.sign(curve, "ecparam", "-genkey", "-name", curve);
            add(curve + "-sec1-after-parameters", ec, ec.key().value(), ACCEPTED);
            add(curve + "-sec1", ec, authority.convertKey(curve, "ec"), ACCEPTED);
            add(curve + "-pkcs8", ec, authority.convertKey(curve, "pkey"), ACCEPTED);
        }
        var ec = authority.sign("ec", "ecparam", "-genkey", "-name", "prime256v1");
        add("sec1-compressed", ec, authority.convertKey("ec", "ec", "-conv_form", "compressed"), ACCEPTED);
        add("sec1-no-public-key", ec, authority.convertKey("ec", "ec", "-no_public"), ACCEPTED);
        add("sec1-unnamed-curve", ec, authority.convertKey("ec", "ec", "-param_enc", "explicit"), DAMAGED);
        var edwards = authority.sign("ed25519", "genpkey", "-algorithm", "ed25519");
        add("ed25519", edwards, edwards.key().value(), ACCEPTED);
    }

    private void add(String name, Identity signed, String key, String outcome) throws IOException {
        var client = Files.createDirectories(clients.resolve(name));
        Files.writeString(client.resolve("certificate"), signed.certificates());
        Files.writeString(client.resolve("key"), key);
        expected.put(client.resolve("outcome"), outcome);
    }

    private void run(String... command) throws IOException, InterruptedException {
        var log = directory.resolve("output.log");
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
