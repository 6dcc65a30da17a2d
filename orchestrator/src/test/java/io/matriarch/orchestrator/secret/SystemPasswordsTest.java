package io.matriarch.orchestrator.secret;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Timings;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.orchestrator.testing.MemorySecrets;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationStarted;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.PasswordChange;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.PasswordRotation.Step;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SystemPasswordsTest {

    private static final ClusterName CLUSTER = new ClusterName("pg-test");
    private static final Secret OLD = new Secret("old");

    private final SecretStore secrets = new MemorySecrets();
    private final SystemPasswords passwords = new SystemPasswords(secrets);

    SystemPasswordsTest() {
        List.of("postgres", "replicator", "role/dbuser_monitor").forEach(name -> secrets.put(CLUSTER, name, OLD));
    }

    @Test
    void theDistributedPasswordBecomesTheCurrentOneAndTheOldOneIsKept() {
        var next = others(profile("first", false)).getFirst();
        assertThat(current("replicator")).isEqualTo(OLD).isNotEqualTo(next);

        assertThat(others(profile("first", true))).containsExactly(OLD);
        assertThat(current("replicator")).isEqualTo(next);
        assertThat(List.of(current("postgres"), current("role/dbuser_monitor"), next, OLD))
                .doesNotHaveDuplicates();
    }

    @Test
    void aSwitchThatWasInterruptedKeepsThePreviousPassword() {
        var next = others(profile("first", false)).getFirst();
        secrets.put(CLUSTER, "previous/replicator", OLD);
        secrets.put(CLUSTER, "replicator", next);

        assertThat(others(profile("first", true))).containsExactly(OLD);
        assertThat(current("postgres")).isNotEqualTo(OLD);
    }

    @Test
    void anOrchestratorThatIsBehindBringsNoEarlierPasswordBack() {
        passwords.advance(profile("first", true));
        passwords.advance(profile("second", true));
        var latest = current("replicator");

        passwords.advance(profile("first", true));
        assertThat(current("replicator")).isEqualTo(latest);
    }

    @Test
    void theRotationOfAnOutdatedJournalDoesNotReplaceAdoptedPasswords() {
        var profile = profile("first", true);
        var other = new Secret("other");
        var host = new AgentConfig(
                profile.instance(),
                profile.address(),
                "/pg",
                Optional.empty(),
                List.of(),
                profile.lease(),
                profile.settings(),
                List.of(),
                OLD,
                OLD,
                new TreeMap<>());
        passwords.adopt(profile, host.with(new PasswordChange("later/switched", List.of(other))));

        assertThat(others(profile)).containsExactly(other);
        assertThat(current("replicator")).isEqualTo(OLD);
    }

    @Test
    void aPasswordCountsAsDeclaredByItsFormUntilAnInventoryIsApplied() {
        secrets.put(CLUSTER, "postgres", new Secret("x".repeat(32)));
        assertThat(passwords.declared(CLUSTER)).containsExactly("replicator");

        secrets.put(CLUSTER, SystemPasswords.DECLARED, SystemPasswords.declaration(List.of()));
        assertThat(passwords.declared(CLUSTER)).isEmpty();
    }

    @Test
    void aRotationKeepsNoCopyOfItsPasswords() {
        passwords.advance(profile("first", false));
        passwords.advance(profile("first", true));
        passwords.advance(profile("first", false));
        assertThat(secrets.names("rotation/").get(CLUSTER)).containsExactly("rotation/first/done");
    }

    @Test
    void onlyThePasswordOfTheJournalsLastRotationIsStillNeeded() {
        passwords.advance(profile("aborted", false));
        passwords.advance(profile("running", false));
        var state = ClusterState.unknown(CLUSTER)
                .evolve(new ClusterRegistered(CLUSTER, ClusterSettings.defaults(), Instant.EPOCH))
                .evolve(new PasswordRotationStarted(
                        new OperationId("running"), List.of(), Optional.empty(), Instant.EPOCH));
        assertThat(passwords.leftovers(_ -> state).get(CLUSTER)).containsExactly("rotation/aborted/replicator");
    }

    private List<Secret> others(NodeProfile profile) {
        return passwords.advance(profile).orElseThrow().otherReplicationPasswords();
    }

    private Secret current(String name) {
        return secrets.get(CLUSTER, name).orElseThrow();
    }

    private static NodeProfile profile(String operation, boolean switched) {
        var settings = ClusterSettings.defaults();
        return new NodeProfile(
                CLUSTER.instance(1),
                new NodeAddress("10.0.0.1"),
                settings,
                List.of(),
                Timings.of(settings).lease(),
                Optional.empty(),
                false,
                false,
                Optional.empty(),
                Optional.of(new Step(new OperationId(operation), List.of(MetricsSpec.ROLE.name()), switched)),
                Optional.empty());
    }
}
