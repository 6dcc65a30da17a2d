package io.matriarch.orchestrator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.typesafe.config.ConfigFactory;
import io.matriarch.etcd.testing.TestAuthority;
import io.matriarch.orchestrator.config.MatriarchConfig.Cluster;
import io.matriarch.orchestrator.config.MatriarchConfig.Dns;
import io.matriarch.orchestrator.config.MatriarchConfig.Etcd;
import io.matriarch.orchestrator.config.MatriarchConfig.Http;
import io.matriarch.orchestrator.config.MatriarchConfig.Journal;
import io.matriarch.orchestrator.config.MatriarchConfig.Monitoring;
import io.matriarch.orchestrator.config.MatriarchConfig.Node;
import io.matriarch.orchestrator.config.MatriarchConfig.Postgres;
import io.matriarch.orchestrator.config.MatriarchConfig.Ssh;
import io.matriarch.orchestrator.tls.CertificateAuthority;
import io.matriarch.orchestrator.tls.TlsSettings;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MatriarchConfigTest {

    private static final Map<String, String> NO_ENVIRONMENT = Map.of();

    @TempDir
    private Path directory = Path.of("");

    @Test
    void hasTheseDefaults() {
        assertThat(loaded(ConfigLoader.defaults(NO_ENVIRONMENT)))
                .isEqualTo(new MatriarchConfig(
                        Path.of("./data"),
                        new Http(
                                new Listen("127.0.0.1", 7400),
                                Optional.empty(),
                                Optional.of(Path.of("./data/admin.token")),
                                false,
                                List.of()),
                        new Journal(
                                "jdbc:h2:file:./data/journal", Optional.empty(), Optional.empty(), Optional.empty()),
                        new Etcd(List.of(), Optional.empty(), Optional.empty(), Optional.empty()),
                        new Ssh(
                                "postgres",
                                22,
                                Optional.empty(),
                                Path.of(System.getProperty("user.home"), ".ssh/known_hosts"),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()),
                        new Node("/var/lib/matriarch", Optional.empty()),
                        new Postgres(Optional.empty()),
                        new Monitoring(Path.of("./data/targets")),
                        new Dns(Path.of("./data/hosts")),
                        new Cluster(
                                new Listen("127.0.0.1", 25520),
                                List.of(),
                                ClusterSettings.defaults().namespace()),
                        new TlsSettings(Optional.empty(), Optional.empty(), CertificateAuthority.DEFAULT_VALIDITY),
                        List.of()));
    }

    @Test
    void hasTheseKeys() {
        assertThat(ConfigLoader.knownKeys())
                .containsExactly(
                        "cluster.etcd-namespace",
                        "cluster.listen",
                        "cluster.seeds",
                        "data-directory",
                        "dns.hosts-directory",
                        "etcd.ca-file",
                        "etcd.certificate-file",
                        "etcd.endpoints",
                        "etcd.key-file",
                        "etcd.password",
                        "etcd.user",
                        "http.listen",
                        "http.names",
                        "http.require-token",
                        "http.tls",
                        "http.token",
                        "http.token-file",
                        "journal.key-file",
                        "journal.password",
                        "journal.url",
                        "journal.user",
                        "monitoring.targets-directory",
                        "node.base-directory",
                        "node.java-home",
                        "postgres.bin-directory",
                        "ssh.agent-socket",
                        "ssh.identity-file",
                        "ssh.identity-passphrase",
                        "ssh.jump-host",
                        "ssh.known-hosts",
                        "ssh.port",
                        "ssh.user",
                        "tls.ca-certificate-file",
                        "tls.ca-key-file",
                        "tls.trusted-file",
                        "tls.validity",
                        "webhooks");
    }

    @Test
    void aServerWithoutATokenKeepsOneWhereItsAccountFindsIt() {
        var home = Map.of("HOME", directory.toString());

        assertThat(loaded(ConfigLoader.defaults(home)).http().tokenFile())
                .contains(directory.resolve(".config/matriarch/server-7400.token"));
        assertThat(loaded(ConfigLoader.parse("m.conf", "matriarch.http.require-token = false", home))
                        .http()
                        .requiresToken())
                .isFalse();
        assertThat(ConfigLoader.parse(
                        "m.conf", "matriarch.http { require-token = false, listen = \"0.0.0.0:7400\" }", home))
                .isInstanceOf(ConfigReading.Invalid.class);
    }

    @Test
    void readsEveryKeyOfTheReferenceAndNoOther() {
        var reader = new SettingReader("x", ConfigFactory.empty(), ConfigLoader.reference(), new ArrayList<>());
        new ConfigReader(reader, NO_ENVIRONMENT).read();

        assertThat(reader.keysRead()).isEqualTo(ConfigLoader.knownKeys());
    }

    @Test
    void takesEveryKeyFromTheFile() throws IOException {
        var key = Files.writeString(directory.resolve("id"), "key");
        var hosts = Files.writeString(directory.resolve("hosts"), "hosts");
        new TestAuthority(directory).sign("us");
        var certificate = directory.resolve("us.crt");
        var keyOfCertificate = directory.resolve("us.key");
        var file = Files.writeString(
                directory.resolve("matriarch.conf"), """
                matriarch.data-directory = /srv/m
                matriarch.http { listen = "[::]:8000", token = "open.sesame" }
                matriarch.journal { url = "jdbc:postgresql://db/m", user = m, password = 1234 }
                matriarch.etcd.endpoints = ["https://10.1.0.1:2379", "https://etcd.example.org:2379"]
                matriarch.etcd { ca-file = "%3$s", certificate-file = "%3$s", key-file = "%4$s", user = ha, password = pw }
                matriarch.ssh { user = pg, port = 2222, identity-file = "%1$s", known-hosts = "%2$s" }
                matriarch.node { base-directory = /m/, java-home = /opt/jdk }
                matriarch.postgres.bin-directory = /usr/lib/postgresql/15/bin
                matriarch.monitoring.targets-directory = /etc/prometheus/targets
                matriarch.dns.hosts-directory = /srv/hosts
                matriarch.cluster { listen = "10.1.0.5:25520", seeds = ["10.1.0.5:25520", "10.1.0.6:25520"] }
                akka.loglevel = DEBUG
                """.formatted(key, hosts, certificate, keyOfCertificate));

        assertThat(loaded(ConfigLoader.load(file, NO_ENVIRONMENT)))
                .isEqualTo(new MatriarchConfig(
                        Path.of("/srv/m"),
                        new Http(
                                new Listen("::", 8000),
                                Optional.of(new Secret("open.sesame")),
                                Optional.empty(),
                                false,
                                List.of()),
                        new Journal(
                                "jdbc:postgresql://db/m",
                                Optional.of("m"),
                                Optional.of(new Secret("1234")),
                                Optional.empty()),
                        new Etcd(
                                List.of("https://10.1.0.1:2379", "https://etcd.example.org:2379"),
                                Optional.of(certificate),
                                Optional.of(new Etcd.Identity(certificate, keyOfCertificate)),
                                Optional.of(new EtcdAccess.Login("ha", new Secret("pw")))),
                        new Ssh(
                                "pg",
                                2222,
                                Optional.of(key),
                                hosts,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()),
                        new Node("/m", Optional.of("/opt/jdk")),
                        new Postgres(Optional.of("/usr/lib/postgresql/15/bin")),
                        new Monitoring(Path.of("/etc/prometheus/targets")),
                        new Dns(Path.of("/srv/hosts")),
                        new Cluster(
                                new Listen("10.1.0.5", 25520),
                                List.of(new Listen("10.1.0.5", 25520), new Listen("10.1.0.6", 25520)),
                                ClusterSettings.defaults().namespace()),
                        new TlsSettings(Optional.empty(), Optional.empty(), CertificateAuthority.DEFAULT_VALIDITY),
                        List.of()));
        assertThat(ConfigLoader.load(file, NO_ENVIRONMENT))
                .isInstanceOfSatisfying(
                        ConfigReading.Loaded.class,
                        read -> assertThat(read.others().getString("akka.loglevel"))
                                .isEqualTo("DEBUG"));
    }

    @Test
    void refusesAnEtcdThatCannotBeSpokenToAsDeclared() {
        new TestAuthority(directory).sign("us");
        var certificate = directory.resolve("us.crt");
        var key = directory.resolve("us.key");

        assertThat(errors("matriarch.etcd { ca-file = \"%s\", endpoints = [\"http://a:1\"] }".formatted(certificate)))
                .containsExactly(
                        "m.conf:1: matriarch.etcd.endpoints: '[http://a:1]': all endpoints must be https:// when ca-file or certificate-file is set");
        assertThat(errors("matriarch.etcd.certificate-file = \"%s\"".formatted(certificate)))
                .containsExactly("m.conf:1: matriarch.etcd.certificate-file: '%s': requires etcd.key-file"
                        .formatted(certificate));
        assertThat(errors("matriarch.etcd.ca-file = \"%s\"".formatted(key)))
                .containsExactly(
                        "m.conf:1: matriarch.etcd.ca-file: '%s': expected a PEM file with certificates".formatted(key));
        assertThat(errors("matriarch.etcd { certificate-file = \"%1$s\", key-file = \"%1$s\" }".formatted(certificate)))
                .containsExactly(
                        "m.conf:1: matriarch.etcd.key-file: '%s': expected a PEM file with an unencrypted private key"
                                .formatted(certificate));
    }

    @Test
    void refusesUnknownKeysByNameWithASuggestion() {
        assertThat(errors("matriarch.htp.listen = x\nmatriarch.ssh.prot = 22\nmatriarch.banana = 1"))
                .containsExactlyInAnyOrder(
                        "m.conf:1: matriarch.htp: unknown setting",
                        "m.conf:2: matriarch.ssh.prot: unknown setting; did you mean ssh.port?",
                        "m.conf:3: matriarch.banana: unknown setting");
    }

    @Test
    void listsAllErrorsAtOnceWithLineKeyValueAndRule() {
        assertThat(errors("matriarch.ssh.port = 70000\nmatriarch.node.base-directory = relative"))
                .containsExactlyInAnyOrder(
                        "m.conf:1: matriarch.ssh.port: '70000': expected a port from 1 to 65535",
                        "m.conf:2: matriarch.node.base-directory: 'relative': expected an absolute path on the database hosts, with"
                                + " only letters, digits and . _ -, and without ..");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "matriarch = 3",
                "matriarch.http = 3",
                "matriarch.http.listen = 7400",
                "matriarch.http.listen = \"127.0.0.1:70000\"",
                "matriarch.http.listen = [a]",
                "matriarch.http.token = \"not one\"",
                "matriarch.journal.url = \"jdbc:mysql://x\"",
                "matriarch.journal.url = { a = 1 }",
                "matriarch.etcd.endpoints = \"http://10.1.0.1:2379\"",
                "matriarch.etcd.endpoints = [\"10.1.0.1:2379\"]",
                "matriarch.etcd.endpoints = [\"http://10.1.0.1\"]",
                "matriarch.etcd.ca-file = /no/such/file",
                "matriarch.etcd.user = ha",
                "matriarch.etcd.password = pw",
                "matriarch.ssh.port = ssh",
                "matriarch.ssh.port = 22.5",
                "matriarch.ssh.user = \"a b\"",
                "matriarch.ssh.identity-file = /no/such/file",
                "matriarch.ssh.known-hosts = /no/such/file",
                "matriarch.node.base-directory = \"/a/../b\"",
                "matriarch.node.base-directory = \"/a b\"",
                "matriarch.cluster.seeds = [a]",
                "matriarch.cluster.seeds = [\"10.1.0.6:25520\"]",
                "matriarch { http { ",
                "matriarch.http.token = ${NO_SUCH_VARIABLE_ANYWHERE}",
            })
    void refuses(String text) {
        assertThat(errors(text)).hasSize(1);
    }

    @Test
    void refusesAFileThatIsNotThere() {
        assertThat(invalid(ConfigLoader.load(directory.resolve("none.conf"), NO_ENVIRONMENT)))
                .singleElement()
                .asString()
                .contains("none.conf: file not found");
    }

    @Test
    void refusesAnApiThatIsOpenToAllButNotOneOnLoopback() {
        assertThat(errors("matriarch.http.listen = \"0.0.0.0:7400\""))
                .containsExactly(
                        "m.conf:1: matriarch.http.listen: '0.0.0.0:7400': a non-loopback address requires http.token (or MATRIARCH_TOKEN in the environment)");
        assertThat(loaded(ConfigLoader.parse("m.conf", "matriarch.http.listen = \"[::1]:1\"", NO_ENVIRONMENT)))
                .isNotNull();
    }

    @Test
    void takesTheTokenFromTheEnvironmentUnlessTheFileHasOne() {
        var environment = Map.of("MATRIARCH_TOKEN", "from.the.environment");

        assertThat(loaded(ConfigLoader.parse("m.conf", "matriarch.http.listen = \"0.0.0.0:1\"", environment))
                        .http()
                        .token())
                .contains(new Secret("from.the.environment"));
        assertThat(loaded(ConfigLoader.parse("m.conf", "matriarch.http.token = from.the.file", environment))
                        .http()
                        .token())
                .contains(new Secret("from.the.file"));
        assertThat(invalid(ConfigLoader.defaults(Map.of("MATRIARCH_TOKEN", "a b"))))
                .hasSize(1);
    }

    @Test
    void neverShowsASecret() {
        var texts = List.of(
                "matriarch.http.token = \"Sesame 7\"",
                "matriarch.http.token = [Sesame]",
                "matriarch.journal.password = [Sesame]",
                "matriarch.journal.url = \"jdbc:postgresql://db/m?password=Sesame\"",
                "matriarch.journal.password = Sesame }",
                "matriarch.journal { url = \"jdbc:postgresql://db/m\", password = Sesame }");

        assertThat(texts)
                .allSatisfy(text -> assertThat(ConfigLoader.parse("m.conf", text, NO_ENVIRONMENT)
                                .toString())
                        .doesNotContain("Sesame"));
    }

    private static List<String> errors(String text) {
        return invalid(ConfigLoader.parse("m.conf", text, NO_ENVIRONMENT));
    }

    private static List<String> invalid(ConfigReading reading) {
        return switch (reading) {
            case ConfigReading.Loaded loaded -> fail("loaded: " + loaded.config());
            case ConfigReading.Invalid invalid ->
                invalid.errors().stream().map(ConfigError::sentence).toList();
        };
    }

    private static MatriarchConfig loaded(ConfigReading reading) {
        return switch (reading) {
            case ConfigReading.Loaded loaded -> loaded.config();
            case ConfigReading.Invalid invalid -> fail("invalid: " + invalid.errors());
        };
    }
}
