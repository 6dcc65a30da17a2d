package io.matriarch.orchestrator.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.core.testing.Scene;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ApplyResourceTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ClusterName NEW = new ClusterName("pg-new");
    private static final String INVENTORY = """
            all:
              children:
                pg-new:
                  hosts:
                    10.10.10.11: { pg_seq: 1, pg_role: primary }
                    10.10.10.12: { pg_seq: 2, pg_role: replica }
                  vars:
                    pg_cluster: pg-new
                    pg_users: [ { name: app, password: hunter2 } ]
                    pg_frobnicate: 7
            """;

    private TestApi api;

    @BeforeEach
    void start() throws Exception {
        api = TestApi.empty();
        api.clusters.react((cluster, command) -> switch (command) {
            case ClusterCommand.Apply apply ->
                api.clusters.accepted(
                        cluster,
                        null,
                        new ClusterRegistered(cluster, apply.spec().settings(), TestApi.START));
            case ClusterCommand other -> FakeClusters.refused(new Refusal.NoSuchCluster(cluster));
        });
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void saysWhatWouldBeDoneAndDoesNothing() throws Exception {
        var reply = apply(INVENTORY, true);
        assertThat(reply.status()).as(reply.response().body()).isEqualTo(200);
        var body = reply.json();
        assertThat(body.path("dryRun").asBoolean()).isTrue();
        assertThat(body.path("changes").asBoolean()).isTrue();
        assertThat(body.at("/steps/0/kind").asText()).isEqualTo("register-cluster");
        assertThat(body.path("notices").findValuesAsText("path")).anyMatch(path -> path.contains("pg_frobnicate"));
        assertThat(body.path("notices").findValuesAsText("sentence")).anyMatch(said -> said.contains("no group etcd"));
        assertThat(body.at("/clusters/0/instances")).hasSize(2);
        assertThat(api.clusters.commands()).isEmpty();
        assertThat(api.secrets.get(NEW, "role/app")).isEmpty();
        assertThat(reply.response().body()).doesNotContain("hunter2");
    }

    @Test
    void keepsPasswordsAndSendsOnlyTheirRevisions() throws Exception {
        var reply = apply(INVENTORY, false);
        assertThat(reply.status()).as(reply.response().body()).isEqualTo(202);
        assertThat(reply.json().at("/clusters/0/answer/events/0/type").asText()).isEqualTo("cluster-registered");
        assertThat(reply.response().body()).doesNotContain("hunter2");
        assertThat(api.secrets.get(NEW, "role/app")).contains(new Secret("hunter2"));
        assertThat(revision()).isEqualTo(1);
        assertThat(spec().settings().sidecars().backups())
                .as("of a new cluster whose inventory says nothing of them")
                .isPresent();

        var changed = apply(INVENTORY.replace("hunter2", "hunter3"), false);
        assertThat(changed.json().path("steps").findValuesAsText("kind")).contains("change-passwords");
        assertThat(revision()).isEqualTo(2);
    }

    @Test
    void aClusterIsBuiltWithTheDeclaredPasswordsOfItsOwnRolesAndKeepsThem() throws Exception {
        var inventory = INVENTORY + """
                    pg_dbsu_password: hunter8
                    pg_replication_password: hunter9
                a-copy:
                  hosts: { 10.10.10.21: { pg_seq: 1, pg_role: primary, pg_upstream: 10.10.10.11 } }
                  vars: { pg_cluster: a-copy }
            """;
        var first = apply(inventory, false);
        assertThat(first.status()).as(first.response().body()).isEqualTo(202);
        for (var cluster : List.of(NEW, new ClusterName("a-copy"))) {
            assertThat(api.secrets.get(cluster, "postgres")).contains(new Secret("hunter8"));
            assertThat(api.secrets.get(cluster, "replicator")).contains(new Secret("hunter9"));
        }

        var second = apply(inventory.replace("hunter9", "hunter0"), false);
        assertThat(second.json().path("steps").findValuesAsText("sentence"))
                .filteredOn(what -> what.contains("password"))
                .containsExactly(
                        "pg-new: the declared password of replicator is ignored: the cluster keeps the password it was created with");
        assertThat(api.secrets.get(NEW, "replicator")).contains(new Secret("hunter9"));
        assertThat(first.response().body() + second.response().body() + api.clusters.commands())
                .doesNotContain("hunter");
    }

    @Test
    void onlyAnEmptyUpstreamPromotesAStandbyCluster() throws Exception {
        var state = Scene.aStandbyClusterOf(new UpstreamSpec(new NodeAddress("10.9.9.9"), 5432))
                .state();
        api.clusters.append(state.name(), new ClusterRegistered(state.name(), state.settings(), TestApi.START));
        api.clusters.pretend(state);
        var inventory = INVENTORY.replace("pg-new", state.name().value());

        for (var upstream : List.of("", ", pg_upstream: null")) {
            var refused = apply(inventory.replace("pg_role: primary", "pg_role: primary" + upstream), false);
            assertThat(refused.status()).isEqualTo(422);
            assertThat(refused.response().body()).contains("standby cluster of 10.9.9.9", "pg_upstream: ''");
        }
        assertThat(api.clusters.commands()).isEmpty();

        var declared = inventory.replace("pg_role: primary", "pg_role: primary, pg_upstream: ''");
        assertThat(apply(declared, true).json().path("steps").findValuesAsText("kind"))
                .contains("promote");
    }

    @Test
    void theRefusalOfAnUpstreamForAWritableClusterAdvisesNoDeletion() throws Exception {
        var state = Scene.aCluster().state();
        api.clusters.append(state.name(), new ClusterRegistered(state.name(), state.settings(), TestApi.START));
        api.clusters.pretend(state);

        var refused = apply(
                INVENTORY
                        .replace("pg-new", state.name().value())
                        .replace("pg_role: primary", "pg_role: primary, pg_upstream: 10.9.9.9"),
                false);

        assertThat(refused.status()).isEqualTo(422);
        assertThat(refused.response().body())
                .contains("use a newer or an empty journal")
                .doesNotContain("--delete-data");
        assertThat(api.clusters.commands()).isEmpty();
    }

    @Test
    void aNewClusterHasNoSecretOfARemovedOneAndKeepsItsOwn() throws Exception {
        var operation = new OperationId("removal");
        api.secrets.put(NEW, "role/former", new Secret("hunter1"));
        api.clusters.append(
                NEW,
                new ClusterRegistered(NEW, ClusterSettings.defaults(), TestApi.START),
                new ClusterRemovalStarted(operation, true, TestApi.START),
                new ClusterRemoved(operation, true, TestApi.START));
        assertThat(apply(INVENTORY, false).status()).isEqualTo(202);
        assertThat(api.secrets.get(NEW, "role/former")).isEmpty();

        // A late cleanup knows of the removal, but not of the events after it.
        api.secrets.forget(NEW, 3);
        assertThat(api.secrets.get(NEW, "role/app")).contains(new Secret("hunter2"));
    }

    @Test
    void keepsWhatOpensTheRepositoryOfBackupsAndTellsOfItsChange() throws Exception {
        var inventory = INVENTORY + """
                    pgbackrest_method: minio
                    pgbackrest_repo:
                      minio: { type: s3, s3_endpoint: sss.pigsty, s3_region: us-east-1, s3_bucket: pgsql, s3_key: pgbackrest,
                               s3_key_secret: hunter4, cipher_type: aes-256-cbc, cipher_pass: hunter5 }
            """;
        var first = apply(inventory, false);
        assertThat(first.status()).as(first.response().body()).isEqualTo(202);
        assertThat(first.response().body()).doesNotContain("hunter");
        assertThat(api.clusters.commands().toString()).doesNotContain("hunter");
        assertThat(api.secrets.get(NEW, SecretNames.BACKUP_ACCESS)).contains(new Secret("hunter4"));
        assertThat(api.secrets.get(NEW, SecretNames.BACKUP_CIPHER)).contains(new Secret("hunter5"));

        var second = apply(inventory.replace("hunter4", "hunter6"), false);
        assertThat(second.json().path("steps").findValuesAsText("sentence"))
                .anyMatch(what -> what.endsWith("change the password of the backup repository"));
        var backups = spec().settings().sidecars().backups().orElseThrow();
        assertThat(backups.s3().orElseThrow().secretRevision()).isEqualTo(2);
        assertThat(backups.cipherRevision()).contains(1);
    }

    @Test
    void keepsTheSqlThatADatabaseBeginsWithLikeAPassword() throws Exception {
        var request = JSON.createObjectNode()
                .put("file", "test.yml")
                .put("text", INVENTORY + "        pg_databases: [{ name: shop, baseline: shop.sql }]\n");
        request.putObject("files").put("shop.sql", "CREATE ROLE clerk PASSWORD 'hunter7'");
        var reply = api.post("/v1/apply", request.toString());
        assertThat(reply.status()).as(reply.response().body()).isEqualTo(202);
        assertThat(reply.response().body()).doesNotContain("hunter7");
        assertThat(api.clusters.commands().toString()).doesNotContain("hunter7");
        assertThat(api.secrets.get(NEW, SecretNames.baseline(new DatabaseName("shop"))))
                .contains(new Secret("CREATE ROLE clerk PASSWORD 'hunter7'"));
    }

    @Test
    void saysWhatSomebodyHasChangedByHand() throws Exception {
        api.clusters.append(Scene.CLUSTER, Scene.historyOfAHealthyCluster().toArray(ClusterEvent[]::new));
        api.clusters.changeByHand(
                new DriftReport(List.of("role app: CREATE ROLE \"app\""), Optional.of("database shop: no answer")));
        var steps = apply(INVENTORY.replace("pg-new", "pg-test"), true).json().path("steps");
        assertThat(steps.findValuesAsText("sentence"))
                .contains(
                        "pg-test: repair role app: CREATE ROLE \"app\"",
                        "pg-test: cannot check roles and databases for manual changes: database shop: no answer");
        assertThat(steps.findValuesAsText("kind"))
                .contains("repair", "change-settings")
                .doesNotContain("unchanged");
    }

    @Test
    void listsEveryErrorAndChangesNothing() throws Exception {
        var reply = apply(INVENTORY.replace("replica", "primary").replace("10.10.10.12", "10.10.10.300"), false);
        assertThat(reply.status()).isEqualTo(422);
        assertThat(reply.code()).isEqualTo("invalid-inventory");
        assertThat(reply.json().path("errors").size()).isGreaterThan(1);
        var error = reply.json().at("/errors/0");
        assertThat(error.path("file").asText()).isEqualTo("test.yml");
        assertThat(error.path("path").asText()).isNotEmpty();
        assertThat(error.path("rule").asText()).isNotEmpty();
        assertThat(api.clusters.commands()).isEmpty();
        assertThat(api.secrets.get(NEW, "role/app")).isEmpty();
        assertThat(reply.response().body()).doesNotContain("hunter2");
    }

    @Test
    void saysWhichClusterRefuses() throws Exception {
        api.clusters.react(
                (cluster, command) -> FakeClusters.refused(new Refusal.NotReady(cluster, "it is being removed")));
        var reply = apply(INVENTORY, false);
        assertThat(reply.status()).isEqualTo(409);
        assertThat(reply.code()).isEqualTo("apply-refused");
        assertThat(reply.json().at("/errors/0/path").asText()).isEqualTo("pg-new");
    }

    @Test
    void takesInventoriesUpTo8MiB() throws Exception {
        var large = INVENTORY + "#" + "x".repeat(2 << 20) + "\n";
        assertThat(apply(large, true).status()).isNotEqualTo(413);
        var linesEscapedInJson = "#\n".repeat((7 << 20) / 2);
        assertThat(apply(INVENTORY + linesEscapedInJson, true).status()).isNotEqualTo(413);
        assertThat(apply("#" + "x".repeat(9 << 20), true).status()).isEqualTo(422);
        assertThat(apply("#" + "x".repeat(17 << 20), true).status()).isEqualTo(413);
    }

    @Test
    void namesTheLimitThatJsonExceeds() throws Exception {
        var files =
                IntStream.range(0, 110_000).mapToObj(i -> "\"" + i + "\":\"\"").collect(Collectors.joining(","));
        var bodies = Map.of(
                "{\"x\":[" + "1,".repeat(3_500_000),
                "(200000)",
                "{\"files\":{" + files,
                "(200000)",
                "{\"x\":" + "[".repeat(5_000),
                "(1000)",
                "{\"x\":" + "1".repeat(5_000) + "}",
                "(1000)",
                "{\"" + "k".repeat(100_000) + "\":1}",
                "(50000)");
        for (var body : bodies.entrySet()) {
            var reply = api.post("/v1/apply", body.getKey());
            assertThat(reply.json().path("detail").asText()).endsWith(body.getValue());
            assertThat(reply.status()).isEqualTo(413);
        }
    }

    @Test
    void refusesWhatIsNoYaml() throws Exception {
        assertThat(apply("all: [", true).status()).isEqualTo(422);
        assertThat(api.post("/v1/apply", "{\"file\":\"x\"}").code()).isEqualTo("invalid-body");
    }

    private TestApi.Reply apply(String text, boolean dryRun) throws IOException, InterruptedException {
        var body = JSON.createObjectNode()
                .put("file", "test.yml")
                .put("text", text)
                .put("dryRun", dryRun);
        return api.post("/v1/apply", body.toString());
    }

    private int revision() {
        return spec().settings().role(new RoleName("app")).orElseThrow().passwordRevision();
    }

    private ClusterSpec spec() {
        return switch (api.clusters.commands().getLast()) {
            case ClusterCommand.Apply apply -> apply.spec();
            case ClusterCommand other -> throw new AssertionError(other);
        };
    }
}
