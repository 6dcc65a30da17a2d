package io.matriarch.orchestrator.apply;

import static io.matriarch.orchestrator.http.DecidingApi.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.http.DecidingApi;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.secret.SecretRevisions;
import io.matriarch.orchestrator.secret.UnusedSecrets;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.orchestrator.testing.MemorySecrets;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DeclaredSecretsTest {

    private static final ClusterName MAIN = new ClusterName("main");

    private final DecidingApi api = new DecidingApi();
    private final MemorySecrets store = api.server.secrets;
    private final SecretRevisions revisions = new SecretRevisions(store);

    DeclaredSecretsTest() throws Exception {}

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void refusalsAndDryRunsLeaveTheStoreAsItWas() throws Exception {
        api.apply(with("old"), 202);
        var before = store.all();
        api.server.clusters.react((name, _) -> FakeClusters.refused(new Refusal.NotReady(name, "not now")));
        var fresh = cluster("fresh", "10.0.0.2", "pg_dbsu_password: new");
        for (var dryRun : List.of(true, false)) {
            for (var hosts : List.of(with("new"), fresh, cluster("copy", "10.0.0.3", "pg_upstream: 10.0.0.1"))) {
                assertThat(api.send("/v1/apply", hosts, dryRun).status()).isEqualTo(dryRun ? 200 : 409);
            }
            assertThat(api.send("/v1/adopt", fresh, dryRun).status()).isEqualTo(dryRun ? 200 : 409);
        }
        assertThat(api.server.post("/v1/clusters/main/rotate", "{}").status()).isEqualTo(409);
        assertThat(store.all()).isEqualTo(before);
    }

    @Test
    void anUndecidedRevisionHasNoEffectAndIsDeletedByTheSecondSweep() throws Exception {
        api.apply(with("old"), 202);
        var before = store.all();
        api.server.clusters.react((_, _) -> FakeClusters.silence());
        api.apply(with("new"), 504);
        api.apply(cluster("fresh", "10.0.0.2", "pg_dbsu_password: new"), 504);
        assertThat(inForce("role/app")).isEqualTo("old");

        var unused = new UnusedSecrets(store);
        unused.sweep(api::state);
        assertThat(store.all()).containsAllEntriesOf(before).hasSizeGreaterThan(before.size());
        unused.sweep(api::state);
        assertThat(store.all()).isEqualTo(before);
    }

    @Test
    void aRecordedRevisionHoldsWithoutAnAnswerButYieldsToPasswordsFromHosts() throws Exception {
        api.server.clusters.react(
                (name, command) -> api.accept(name, command).thenCompose(_ -> FakeClusters.silence()));
        api.apply(
                cluster("main", "10.0.0.1", "pg_dbsu_password: one, pg_replication_password: two, ansible_port: 22"),
                504);
        assertThat(inForce("replicator")).isEqualTo("two");

        store.put(MAIN, "postgres", new Secret("of the host"));
        revisions.activate(MAIN, api.state(MAIN).settingsOf(MAIN.instance(1)));
        assertThat(store.get(MAIN, "replicator")).contains(new Secret("two"));
        assertThat(inForce("postgres")).isEqualTo("of the host");
    }

    @Test
    void theSameInventoryChangesNothingAlsoInAStoreWithoutRevisions() throws Exception {
        api.apply(with("old"), 202);
        var settings = api.state(MAIN).settings();
        api.apply(with("old"), 200);
        assertThat(api.state(MAIN).settings()).isEqualTo(settings);

        revisions.discard(MAIN, SecretRevisions.id(settings).orElseThrow());
        api.server.clusters.append(MAIN, new ClusterReconfigured(SecretRevisions.withoutId(settings), TestApi.START));
        var before = store.all();
        api.apply(with("old"), 200);
        assertThat(api.state(MAIN).settings()).isEqualTo(SecretRevisions.withoutId(settings));
        assertThat(store.all()).isEqualTo(before);

        api.apply(with("new"), 202);
        assertThat(List.of(inForce("role/app"), inForce("rest/password"))).containsOnly("new");
    }

    @Test
    void aChainOfStandbyClustersGetsTheGeneratedPasswordsOfItsSource() throws Exception {
        api.apply(
                cluster("a", "10.0.0.3", "pg_upstream: 10.0.0.2")
                        + cluster("b", "10.0.0.2", "pg_upstream: 10.0.0.1")
                        + with("old"),
                202);
        assertThat(store.get(new ClusterName("a"), "replicator")).contains(new Secret(inForce("replicator")));
    }

    @Test
    void anInventoryCannotNameARevision() throws Exception {
        var reply = api.send("/v1/apply", cluster("main", "10.0.0.1", "secrets_revision: abcdefabcdefabcd"), false);
        assertThat(reply.response().body()).contains("secrets_revision is unknown");
        assertThat(api.server.clusters.commands().toString()).doesNotContain("abcdefabcdefabcd");
    }

    private static String with(String password) {
        return cluster(
                "main",
                "10.0.0.1",
                "pg_users: [{name: app, password: %s}], patroni_password: %1$s".formatted(password));
    }

    private String inForce(String name) {
        return revisions
                .view(MAIN, api.state(MAIN).settings())
                .get(name)
                .orElseThrow()
                .value();
    }
}
