package io.matriarch.orchestrator.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Timings;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.orchestrator.etcd.EtcdSettings;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.orchestrator.ssh.AgentConfigs;
import io.matriarch.orchestrator.ssh.AgentInstallation;
import io.matriarch.orchestrator.ssh.ConfigurationGuard;
import io.matriarch.orchestrator.ssh.HostConfiguration;
import io.matriarch.orchestrator.testing.MemorySecrets;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.member.TlsConfig;
import io.matriarch.protocol.member.TlsConfig.Mode;
import io.matriarch.protocol.member.TlsConfig.Offer;
import io.matriarch.protocol.postgres.SslMode;
import io.matriarch.protocol.report.TlsReport;
import io.matriarch.protocol.spec.ClusterSettings;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The members here load each configuration at once, and confirm it when it is their turn. */
final class InstanceCertificatesTest {

    private static final ClusterName CLUSTER = new ClusterName("orders");
    private static final ClusterSettings PLAIN = ClusterSettings.defaults();
    private static final ClusterSettings TLS = PLAIN.withNamed(new TreeMap<>(Map.of("pg_tls", "true")));
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final CertificateAuthority FIRST = CertificateAuthority.create("first", START, new SecureRandom());
    private static final CertificateAuthority SECOND = CertificateAuthority.create("second", START, new SecureRandom());

    private final Map<Integer, AgentConfig> hosts = new TreeMap<>();
    private SecretStore secrets = new MemorySecrets();
    private Instant now = START;
    private AgentConfigs configs = orchestrator(FIRST);
    private ClusterSettings settings = TLS;
    private Optional<Instant> adopted = Optional.empty();
    private int size = 3;

    @Test
    void aNewClusterVerifiesAndDemandsTlsFromItsFirstConfiguration() {
        var first = configs.of(profile(1)).tls().orElseThrow();

        assertThat(first.towards(id(2))).isEqualTo(SslMode.VERIFY_FULL);
        assertThat(first.demands(id(1), id(3))).isTrue();
        assertThat(FIRST.hasIssued(first.certificate().chainPem())).isTrue();
    }

    @Test
    void aCertificateHasEveryAddressAndNameOfItsCluster() {
        settings = Inventories.orders(
                        "pg_tls: true",
                        "pg_tls_names: db.example.com, 198.51.100.7",
                        "pg_dns_suffix: .internal",
                        "pg_vip_enabled: true",
                        "pg_vip_address: 192.0.2.100/24")
                .spec()
                .settings();

        assertThat(configs.of(profile(2)).tls().orElseThrow().certificate().names())
                .contains("192.0.2.1", "192.0.2.2", "192.0.2.3", "192.0.2.100", "198.51.100.7", "db.example.com")
                .contains("orders", "orders.internal", "orders-3", "orders-primary", "orders-replica.internal");
    }

    @Test
    void allGetTheAddressOfAnAddedInstance() {
        settle(1, 2, 3);
        size = 4;
        settle(1, 2, 3, 4);

        assertThat(hosts.keySet())
                .allMatch(seq -> tls(seq).certificate().names().contains("192.0.2.4"));
    }

    @Test
    void aMemberThatIsDownDelaysOnlyItsOwnConnections() {
        settings = PLAIN;
        settle(1, 2, 3);
        assertThat(hosts.values()).allMatch(config -> config.tls().isEmpty());

        settings = TLS;
        settle(1, 2);
        assertThat(tls(2).towards(id(1))).isEqualTo(SslMode.VERIFY_FULL);
        assertThat(tls(1).demands(id(1), id(2))).isTrue();
        assertThat(tls(1).demands(id(1), id(3))).isFalse();

        settle(1, 2, 3);
        assertThat(tls(1).demands(id(1), id(3))).isTrue();

        settings = PLAIN;
        settle(1, 2);
        assertThat(tls(1).mode()).isEqualTo(Mode.OPTIONAL);

        settle(1, 2, 3);
        assertThat(hosts.values()).allMatch(config -> config.tls().isEmpty());
    }

    @Test
    void everyMemberCanReachEveryOtherInAnyOrderOfChanges() {
        for (var seed = 0; seed < 10; seed++) {
            var random = new Random(seed);
            secrets = new MemorySecrets();
            hosts.clear();
            configs = orchestrator(FIRST);
            settings = random.nextBoolean() ? TLS : PLAIN;
            settle(1, 2, 3);
            for (var step = 0; step < 80; step++) {
                switch (random.nextInt(12)) {
                    case 0 -> settings = settings.usesTls() ? PLAIN : TLS;
                    case 1 -> configs = orchestrator(random.nextBoolean() ? FIRST : SECOND);
                    default -> turn(1 + random.nextInt(size));
                }
                assertConnected("seed %d, step %d".formatted(seed, step));
            }
        }
    }

    @Test
    void aRenewalComesAtHalfTheValidityAndDoesNotOutdateABackupOfTheJournal() {
        settle(1, 2, 3);
        var before = host(1);

        now = START.plus(Duration.ofDays(180));
        assertThat(certificates().isDue(id(1))).isFalse();
        now = START.plus(Duration.ofDays(183));
        assertThat(certificates().isDue(id(1))).isTrue();
        settle(1, 2, 3);

        assertThat(tls(1).certificate().keyPem())
                .isNotEqualTo(before.tls().orElseThrow().certificate().keyPem());
        assertThat(host(1).issuedAt()).isEqualTo(before.issuedAt());
        assertThat(certificates().isDue(id(1))).isFalse();
    }

    @Test
    void anotherCaIssuesWhenAllTrustItAndTheOldOneIsThenDropped() {
        settle(1, 2, 3);

        configs = orchestrator(SECOND);
        settle(1, 2);
        assertThat(Pem.certificates(tls(1).trustedPem())).hasSize(2);
        assertThat(FIRST.hasIssued(tls(1).certificate().chainPem())).isTrue();

        settle(1, 2, 3);
        assertThat(hosts.keySet())
                .allMatch(seq -> SECOND.hasIssued(tls(seq).certificate().chainPem()));
        assertThat(tls(1).trustedPem()).isEqualTo(SECOND.trustedPem());
    }

    @Test
    void anEmptyJournalKeepsTheCertificatesThatClientsTrustUntilTheyAreDue() {
        settle(1, 2, 3);
        var before = tls(1).certificate();

        secrets = new MemorySecrets();
        configs = orchestrator(SECOND);
        adopted = Optional.of(now);
        settle(1, 2, 3);
        assertThat(tls(1).certificate()).isEqualTo(before);
        assertThat(tls(1).trustedPem()).contains(FIRST.trustedPem(), SECOND.trustedPem());

        now = START.plus(Duration.ofDays(200));
        settle(1, 2, 3);
        assertThat(SECOND.hasIssued(tls(1).certificate().chainPem())).isTrue();
        assertThat(tls(1).trustedPem()).isEqualTo(SECOND.trustedPem());
    }

    @Test
    void anEmptyJournalDoesNotTakeAClusterWithoutTlsForANewOne() {
        settings = PLAIN;
        settle(1, 2, 3);

        secrets = new MemorySecrets();
        configs = orchestrator(SECOND);
        adopted = Optional.of(now);
        settings = TLS;
        settle(1, 2);

        assertThat(tls(1).demands(id(1), id(3))).isFalse();
    }

    @Test
    void aConfigurationSurvivesItsFileAndPrintsNoKey() {
        var config = configs.of(profile(1));

        assertThat(ProtocolJson.read(ProtocolJson.write(config), AgentConfig.class))
                .isEqualTo(config);
        assertThat(config.toString()).doesNotContain("PRIVATE KEY");
    }

    private void settle(int... reachable) {
        for (var round = 0; round < 5; round++) {
            for (var seq : reachable) {
                turn(seq);
                assertConnected("round " + round);
            }
        }
    }

    /** What a link does: looks at the host once, hears its report, and configures it. */
    private void turn(int seq) {
        var onHost = Optional.ofNullable(hosts.get(seq));
        if (!configs.guard().hasInspected(id(seq))) {
            configs.guard().inspect(profile(seq), onHost.map(config -> new HostConfiguration(config, START)));
        } else {
            certificates().refresh(profile(seq), onHost.map(InstanceCertificatesTest::report));
        }
        hosts.put(seq, configs.of(profile(seq)));
    }

    private static TlsReport report(AgentConfig config) {
        return config.tls()
                .map(tls -> new TlsReport(
                        Offer.ISSUED,
                        tls.mode() == Mode.REQUIRED,
                        false,
                        tls.trust(),
                        tls.certificate().issuer()))
                .orElse(TlsReport.NONE);
    }

    /** By the rules of libpq and pg_hba.conf. */
    private void assertConnected(String when) {
        for (var client : hosts.values()) {
            for (var server : hosts.values()) {
                var mode =
                        client.tls().map(tls -> tls.towards(server.instance())).orElse(SslMode.DISABLE);
                var what = "%s: %s to %s".formatted(when, client.instance(), server.instance());
                var isDemanded = server.tls()
                        .filter(tls -> tls.demands(server.instance(), client.instance()))
                        .isPresent();
                assertThat(isDemanded && mode == SslMode.DISABLE).as(what).isFalse();
                if (mode == SslMode.VERIFY_FULL) {
                    assertThat(server.tls()).as(what).isPresent();
                    var issuer = server.tls().get().certificate().issuer();
                    var authority = issuer.equals(TlsConfig.identify(FIRST.chainPem())) ? FIRST : SECOND;
                    assertThat(client.tls().orElseThrow().trustedPem()).as(what).contains(authority.trustedPem());
                }
            }
        }
    }

    private AgentConfigs orchestrator(CertificateAuthority authority) {
        var guard = new ConfigurationGuard(secrets, (_, _) -> true, () -> now, authority);
        var installation = new AgentInstallation(
                "/pg",
                Path.of("agent.jar"),
                Optional.empty(),
                Optional.empty(),
                new EtcdChoice(List.of()),
                Duration.ofSeconds(30));
        return new AgentConfigs(installation, secrets, guard, new EtcdSettings(installation::etcd, secrets)::declared);
    }

    private InstanceCertificates certificates() {
        return configs.guard().certificates().orElseThrow();
    }

    private AgentConfig host(int seq) {
        return Objects.requireNonNull(hosts.get(seq));
    }

    private TlsConfig tls(int seq) {
        return host(seq).tls().orElseThrow();
    }

    private static InstanceId id(int seq) {
        return CLUSTER.instance(seq);
    }

    private NodeProfile profile(int seq) {
        var members = IntStream.rangeClosed(1, size)
                .mapToObj(each -> new Member(id(each), new NodeAddress("192.0.2." + each)))
                .toList();
        return new NodeProfile(
                id(seq),
                members.get(seq - 1).address(),
                settings,
                members,
                Timings.of(settings).lease(),
                Optional.empty(),
                false,
                false,
                adopted,
                Optional.empty(),
                Optional.empty());
    }
}
