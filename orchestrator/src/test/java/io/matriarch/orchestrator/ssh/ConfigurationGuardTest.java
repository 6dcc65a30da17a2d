package io.matriarch.orchestrator.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Timings;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.orchestrator.etcd.EtcdSettings;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.orchestrator.secret.SecretRevisions;
import io.matriarch.orchestrator.testing.MemorySecrets;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.NewerConfiguration;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ConfigurationGuardTest {

    private static final ClusterName CLUSTER = new ClusterName("pg-test");
    private static final InstanceId FIRST = CLUSTER.instance(1);
    private static final InstanceId SECOND = CLUSTER.instance(2);
    private static final ClusterSettings OLD = ClusterSettings.defaults();
    private static final ClusterSettings NEW = OLD.withRtoAndRpo(OLD.rto(), 0);
    private static final ToAgent ASSIGN = new ToAgent.Assign(new Assignment.Rest(new Epoch(1)));

    private final SecretStore secrets = new MemorySecrets();
    private final SecretStore backup = new MemorySecrets();
    private final List<ClusterState> history = new ArrayList<>();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void aHostThatMissedAChangeGetsIt() {
        var onHost = issue(secrets, OLD);
        issue(secrets, NEW);

        var restarted = inspecting(secrets, NEW, onHost);

        assertThat(restarted.of(profile(FIRST, NEW)).settings()).isEqualTo(NEW);
        assertThat(restarted.guard().allows(profile(FIRST, NEW), ASSIGN)).isTrue();
    }

    @Test
    void aLaterConfigurationIsKeptAndNoAgentOfTheClusterIsCommanded() {
        issue(secrets, OLD);
        backUp();
        var onHost = issue(secrets, NEW);

        var restored = inspecting(backup, OLD, onHost);

        assertThat(restored.of(profile(FIRST, OLD))).isEqualTo(onHost);
        assertThat(restored.guard().allows(profile(SECOND, OLD), ASSIGN)).isFalse();
        assertThat(restored.guard().allows(profile(SECOND, OLD), new ToAgent.Retire(false)))
                .isFalse();
        assertThat(restored.guard().allows(profile(SECOND, OLD), new ToAgent.RequestReport()))
                .isTrue();
        assertThat(finding(restored).differences()).containsExactly("other settings or role passwords");
    }

    @Test
    void aChangeThatWasRevertedAfterTheBackupIsNotMadeAgainAlsoWithAClockThatWasSetBack() {
        issue(secrets, OLD);
        issue(secrets, NEW);
        backUp();
        now = now.minusSeconds(3600);
        var onHost = issue(secrets, OLD);

        assertThat(inspecting(backup, NEW, onHost).of(profile(FIRST, NEW))).isEqualTo(onHost);
    }

    @Test
    void anInstanceThatWasRemovedAfterTheBackupIsNotStarted() {
        issue(secrets, OLD);
        backUp();
        var onHost = configs(secrets).ofRemoved(profile(FIRST, OLD));

        assertThat(inspecting(backup, OLD, onHost).guard().allows(profile(FIRST, OLD), ASSIGN))
                .isFalse();
    }

    @Test
    void anAdoptionReplacesTheConfigurationAndKeepsTheSystemPasswords() {
        secrets.put(CLUSTER, "postgres", new Secret("only on the hosts"));
        var onHost = issue(secrets, OLD);
        var empty = inspecting(backup, NEW, onHost);
        var plain = profile(FIRST, NEW);
        var adopted = new NodeProfile(
                FIRST,
                plain.address(),
                NEW,
                plain.members(),
                plain.lease(),
                Optional.empty(),
                false,
                false,
                Optional.of(now),
                Optional.empty(),
                Optional.empty());

        assertThat(finding(empty).toString()).contains("other system passwords").doesNotContain("only on the hosts");
        assertThat(empty.guard().allows(adopted, ASSIGN)).isTrue();
        assertThat(empty.of(adopted).settings()).isEqualTo(NEW);
        assertThat(empty.of(adopted).postgresPassword()).isEqualTo(new Secret("only on the hosts"));
    }

    @Test
    void aFileOfAnEarlierReleaseIsReplacedOnlyIfTheJournalOnceDeclaredIt() {
        var json = ProtocolJson.write(issue(secrets, OLD)).replaceFirst(",\"issuedAt\":\"[^\"]*\"", "");
        var onHost = ProtocolJson.read(json, AgentConfig.class);
        assertThat(onHost.issuedAt()).isEmpty();

        assertThat(inspecting(secrets, OLD, onHost).guard().allows(profile(FIRST, OLD), ASSIGN))
                .isTrue();
        assertThat(inspecting(backup, OLD, onHost).guard().allows(profile(FIRST, OLD), ASSIGN))
                .as("empty journal")
                .isFalse();
        assertThat(inspecting(secrets, NEW, onHost).guard().allows(profile(FIRST, NEW), ASSIGN))
                .isFalse();

        history.add(ClusterState.unknown(CLUSTER)
                .evolve(new ClusterRegistered(CLUSTER, OLD, now))
                .evolve(new InstanceAdded(spec(FIRST), now)));
        assertThat(inspecting(secrets, NEW, onHost).guard().allows(profile(FIRST, NEW), ASSIGN))
                .isTrue();
    }

    @Test
    void aDamagedFileIsNoEvidence() {
        assertThat(HostConfiguration.of(new ScriptOutput(Optional.of(0), "modified 1\nconfig {\"inst", "")))
                .isEmpty();
    }

    @Test
    void anAgentGetsTheRevisionThatItsProfileNames() {
        var settings = OLD.withNamed(new TreeMap<>(Map.of("patroni_username", "admin")));
        var random = new Random(1);
        var staged = Stream.of("hunter1", "hunter2", "hunter3")
                .map(password -> new TreeMap<>(Map.of(SecretNames.REST_API, new Secret(password))))
                .map(declared ->
                        new SecretRevisions(secrets).stage(CLUSTER, settings, declared, new TreeMap<>(), random))
                .toList();

        assertThat(ProtocolJson.write(issue(secrets, staged.get(1)))).contains("hunter2");
        assertThat(ProtocolJson.write(issue(secrets, staged.get(0))))
                .as("an orchestrator that is behind")
                .contains("hunter1");
        assertThat(ProtocolJson.write(issue(secrets, staged.get(1))))
                .contains("hunter2")
                .doesNotContain("secrets_revision");
    }

    private void backUp() {
        for (var name : List.of("postgres", "replicator", SecretNames.configuration(FIRST))) {
            backup.put(CLUSTER, name, secrets.get(CLUSTER, name).orElseThrow());
        }
    }

    private AgentConfig issue(SecretStore store, ClusterSettings settings) {
        now = now.plusSeconds(1);
        return configs(store).of(profile(FIRST, settings));
    }

    private AgentConfigs inspecting(SecretStore store, ClusterSettings settings, AgentConfig onHost) {
        var configs = configs(store);
        var answer = new ScriptOutput(Optional.of(0), "modified 1\nconfig " + ProtocolJson.write(onHost) + "\n", "");
        configs.guard().inspect(profile(FIRST, settings), HostConfiguration.of(answer));
        return configs;
    }

    private AgentConfigs configs(SecretStore store) {
        var guard =
                new ConfigurationGuard(store, (_, condition) -> history.stream().anyMatch(condition), () -> now);
        var installation = new AgentInstallation(
                "/pg",
                Path.of("agent.jar"),
                Optional.empty(),
                Optional.empty(),
                new EtcdChoice(List.of()),
                Duration.ofSeconds(30));
        return new AgentConfigs(installation, store, guard, new EtcdSettings(installation::etcd, store)::declared);
    }

    private static NewerConfiguration finding(AgentConfigs configs) {
        var report = new AgentReport(
                1,
                SECOND,
                Epoch.NONE,
                PostgresReport.of(PostgresReport.ServerState.ABSENT),
                Optional.empty(),
                Duration.ZERO,
                Optional.empty(),
                List.of(),
                Optional.empty());
        var annotated = (FromAgent.Reported) configs.guard().annotated(SECOND, new FromAgent.Reported(report));
        return annotated.report().newerConfiguration().orElseThrow();
    }

    private static InstanceSpec spec(InstanceId instance) {
        return new InstanceSpec(instance, new NodeAddress("192.0.2." + instance.seq()), DeclaredRole.PRIMARY);
    }

    private static NodeProfile profile(InstanceId instance, ClusterSettings settings) {
        return new NodeProfile(
                instance,
                spec(instance).address(),
                settings,
                List.of(Member.of(spec(FIRST))),
                Timings.of(settings).lease());
    }
}
