package io.matriarch.orchestrator.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.testing.Eventually;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JournalEvents.JournalOutdated;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.sidecar.BalancerSpec;
import io.matriarch.protocol.sidecar.HostLine;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceDiscoveryTest {

    private static final Instant THEN = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration LIMIT = Duration.ofSeconds(8);
    private static final ClusterName CLUSTER = new ClusterName("pg-test");

    private static final String OTHERS = "10.10.10.9 sss.pigsty\n";
    private static final Optional<List<HostLine>> NAMES =
            Optional.of(List.of(new HostLine(new NodeAddress("10.10.10.9"), List.of("sss.pigsty"))));

    private final Path directory;
    private final ClusterFiles files;

    ServiceDiscoveryTest(@TempDir Path parent) {
        directory = parent.resolve("pgsql");
        files = new ClusterFiles(directory, ".yml", ScrapeTargets::of);
    }

    private static ClusterView cluster(SidecarSettings periphery) {
        var settings = ClusterSettings.defaults().withPeriphery(periphery);
        var state = ClusterState.unknown(CLUSTER)
                .evolve(new ClusterRegistered(CLUSTER, settings, THEN))
                .evolve(added("pg-test-1", "10.10.10.11"))
                .evolve(added("pg-test-2", "fd00::12"));
        return new ClusterView(state, 3, List.of());
    }

    private static InstanceAdded added(String name, String address) {
        return new InstanceAdded(
                new InstanceSpec(InstanceId.parse(name), new NodeAddress(address), DeclaredRole.REPLICA), THEN);
    }

    @Test
    void nameEverybodyWhoAnswersForAnInstance() throws IOException {
        files.update(
                List.of(cluster(new SidecarSettings(List.of(), Optional.of(new BalancerSpec(9101)))
                        .withPooler(Optional.of(new PoolerSpec(6432, PoolMode.TRANSACTION, List.of(), List.of())))
                        .withMetrics(new MetricsSpec(Optional.of(9630), Optional.of(9631), Optional.empty())))),
                List.of());

        assertThat(directory.resolve("pg-test.yml")).content().isEqualTo("""
                # Written by Matriarch; changes made here are lost.
                - labels: { cls: "pg-test", ins: "pg-test-1", ip: "10.10.10.11", job: "pgsql" }
                  targets:
                    - "10.10.10.11:8008" # agent
                    - "10.10.10.11:9630" # PostgreSQL
                    - "10.10.10.11:9631" # PgBouncer
                    - "10.10.10.11:9101" # HAProxy
                    - "10.10.10.11:9080" # logs
                - labels: { cls: "pg-test", ins: "pg-test-2", ip: "fd00::12", job: "pgsql" }
                  targets:
                    - "[fd00::12]:8008" # agent
                    - "[fd00::12]:9630" # PostgreSQL
                    - "[fd00::12]:9631" # PgBouncer
                    - "[fd00::12]:9101" # HAProxy
                    - "[fd00::12]:9080" # logs
                """);
    }

    @Test
    void onlyTheAgentIsScrapedOverHttps() {
        var state = cluster(SidecarSettings.NONE).state();
        var https = state.settings().withNamed(new TreeMap<>(Map.of("patroni_ssl_enabled", "true")));

        assertThat(ScrapeTargets.of(state.evolve(new ClusterReconfigured(https, THEN))))
                .startsWith("""
                - labels: { cls: "pg-test", ins: "pg-test-1", ip: "10.10.10.11", job: "pgsql", __scheme__: "https" }
                  targets:
                    - "10.10.10.11:8008" # agent
                - labels: { cls: "pg-test", ins: "pg-test-1", ip: "10.10.10.11", job: "pgsql" }
                  targets:
                    - "10.10.10.11:9080" # logs
                """);
    }

    private static InetSocketAddress listening(String address) {
        return new InetSocketAddress(InetAddress.ofLiteral(address), 7400);
    }

    @Test
    void nameOrchestratorsAndDoNotForgetOneThatIsGone() throws IOException {
        var file = directory.resolve("orchestrators.yml");
        var there = new ArrayList<>(List.of("10.0.0.1", "fd00::2"));
        var targets = new OrchestratorTargets(file, listening("0.0.0.0"), "10.0.0.1", () -> there, false);
        targets.update();
        there.remove("fd00::2");
        targets.update();
        assertThat(file).content().isEqualTo("""
                # Written by Matriarch; changes made here are lost.
                - labels: { cls: "matriarch", ins: "matriarch-10.0.0.1", ip: "10.0.0.1", job: "matriarch" }
                  targets: ["10.0.0.1:7400"]
                - labels: { cls: "matriarch", ins: "matriarch-fd00::2", ip: "fd00::2", job: "matriarch" }
                  targets: ["[fd00::2]:7400"]
                """);

        var alone = new OrchestratorTargets(file, listening("127.0.0.1"), "10.0.0.1", () -> List.of("10.0.0.2"), false);
        alone.update();
        assertThat(file)
                .content()
                .contains("ip: \"10.0.0.1\"", "[\"127.0.0.1:7400\"]")
                .doesNotContain("10.0.0.2");
    }

    @Test
    void followInstancesAndClustersThatGo() throws IOException {
        var whole = cluster(SidecarSettings.NONE);
        files.update(List.of(whole), List.of());
        var others = Files.writeString(directory.resolve("other.yml"), "- targets: [somebody]\n");

        var less = whole.state().evolve(new InstanceRemoved(InstanceId.parse("pg-test-2"), false, THEN));
        files.update(List.of(new ClusterView(less, 4, List.of())), List.of());
        assertThat(directory.resolve("pg-test.yml"))
                .content()
                .contains("pg-test-1")
                .doesNotContain("pg-test-2");

        files.update(List.of(), List.of());
        try (Stream<Path> left = Files.list(directory)) {
            assertThat(left).containsExactly(others);
        }
    }

    @Test
    void areRestoredWhenChangedOrDeletedByHand() throws IOException {
        var clusters = List.of(cluster(SidecarSettings.NONE));
        var file = directory.resolve("pg-test.yml");
        files.update(clusters, List.of());
        files.update(clusters, List.of());
        var written = Files.readString(file);

        Files.writeString(file, ClusterFiles.HEAD);
        files.update(clusters, List.of());
        assertThat(file).hasContent(written);

        Files.delete(file);
        files.update(clusters, List.of());
        assertThat(file).hasContent(written);
    }

    @Test
    void areNotWrittenFromAnOutdatedJournal() {
        var current = cluster(SidecarSettings.NONE);
        var outdated = current.state().evolve(new JournalOutdated(List.of(), THEN));

        assertThat(ServiceDiscovery.mayBeOutdated(current)).isFalse();
        assertThat(ServiceDiscovery.mayBeOutdated(new ClusterView(outdated, 9, List.of())))
                .isTrue();
    }

    @Test
    void followAllThatAnswerWhileOneDoesNot() throws IOException {
        var clusters = new FakeClusters();
        var silent = new ClusterName("pg-silent");
        for (var name : List.of(silent, CLUSTER)) {
            clusters.append(
                    name,
                    new ClusterRegistered(
                            name,
                            ClusterSettings.defaults()
                                    .withPeriphery(SidecarSettings.NONE.withNames(
                                            name.equals(silent) ? NAMES : Optional.empty())),
                            THEN),
                    added(name + "-1", "10.10.10.11"));
        }
        var orchestrators = new OrchestratorTargets(
                directory.resolveSibling("orchestrators.yml"), listening("127.0.0.1"), "10.0.0.1", List::of, false);
        try (var _ = ServiceDiscovery.start(
                clusters,
                directory,
                directory.resolveSibling("hosts"),
                orchestrators,
                new AtomicLong()::incrementAndGet,
                Pause.real())) {
            Eventually.within(LIMIT, () -> names().equals(List.of("pg-silent.yml", "pg-test.yml")));
            clusters.mute(silent);
            clusters.append(CLUSTER, added("pg-test-2", "10.10.10.12"));
            Eventually.within(LIMIT, () -> read("pg-test.yml").contains("pg-test-2"));
            assertThat(names()).containsExactly("pg-silent.yml", "pg-test.yml");
            assertThat(directory.resolveSibling("hosts/other.names")).content().isEqualTo(ClusterFiles.HEAD + OTHERS);
        }
    }

    private List<String> names() {
        var names = directory.toFile().list();
        return names == null ? List.of() : Stream.of(names).sorted().toList();
    }

    private String read(String name) {
        try {
            return Files.readString(directory.resolve(name));
        } catch (IOException missing) {
            return "";
        }
    }
}
