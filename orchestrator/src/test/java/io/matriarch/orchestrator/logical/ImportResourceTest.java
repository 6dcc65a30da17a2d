package io.matriarch.orchestrator.logical;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.decision.Decision;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.secret.UnusedSecrets;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.logical.ImportRequest;
import io.matriarch.protocol.postgres.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
final class ImportResourceTest {

    private static final String PATH = "/v1/clusters/pg-test/imports";
    private static final String START = "{\"from\":\"postgresql://app@db.test/shop\",\"password\":\"Sesame\"}";

    private final TestApi api = TestApi.start();
    private ModelCluster cluster = ModelCluster.managed(true);

    ImportResourceTest() throws Exception {}

    @BeforeEach
    void serve() {
        cluster = ModelCluster.managed(true);
        stored().forEach(name -> api.secrets.delete(TestApi.CLUSTER, name));
        api.clusters.react((name, command) -> switch (cluster.send(command)) {
            case Decision.Accepted(var operation, var events) ->
                api.clusters.accepted(name, operation.orElse(null), events.toArray(ClusterEvent[]::new));
            case Decision.Refused(var refusal) -> FakeClusters.refused(refusal);
        });
    }

    @AfterAll
    void stop() {
        api.close();
    }

    private List<String> stored() {
        return api.secrets.names(SecretNames.IMPORT).getOrDefault(TestApi.CLUSTER, List.of());
    }

    private void sweepTwice() {
        var unused = new UnusedSecrets(api.secrets);
        unused.sweep(_ -> cluster.state());
        unused.sweep(_ -> cluster.state());
    }

    @Test
    void thePasswordIsInTheSecretStoreAndInNoCommandOrAnswer() throws Exception {
        var started = api.post(PATH, START);
        api.clusters.pretend(cluster.state());

        assertThat(started.status()).isEqualTo(202);
        assertThat(api.secrets.get(
                        TestApi.CLUSTER,
                        cluster.state().runningImports().getFirst().plan().secret()))
                .contains(new Secret("Sesame"));
        assertThat(started.response().body() + api.clusters.commands() + cluster.journal())
                .doesNotContain("Sesame");
        for (var path : List.of(PATH, "/v1/clusters/pg-test/events", "/v1/clusters/pg-test/state")) {
            assertThat(api.get(path).response().body())
                    .as(path)
                    .contains("shop")
                    .doesNotContain("Sesame");
        }
    }

    @Test
    void aPasswordIsSweptOnceItsImportIsRefusedOrOver() throws Exception {
        api.post(PATH, START);
        var inUse = stored();
        assertThat(api.post(PATH, START).status()).isEqualTo(409);
        assertThat(stored()).hasSize(2);

        sweepTwice();
        assertThat(stored()).isEqualTo(inUse);

        api.post(PATH + "/abort", "{}");
        sweepTwice();
        assertThat(stored()).isEmpty();
    }

    @Test
    void neitherAPlanNorAnUnknownClusterStoresAPassword() throws Exception {
        api.post(PATH + "?dryRun=true", START);

        assertThat(api.post("/v1/clusters/pg-none/imports", START).status()).isEqualTo(404);
        assertThat(api.secrets.names(SecretNames.IMPORT)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''      | {"password":"Sesame"}                                        | from
            ''      | {"from":null,"password":"Sesame"}                            | from
            ''      | {"from":"postgresql://app:Sesame@db.test/shop"}              | must not contain a password
            ''      | {"from":"postgresql://a@h/d","password":"Sesame\\nmore"}     | one line
            ''      | {"from":"postgresql://a@h/d","password":["Sesame"]}          | password
            ''      | {"from":"postgresql://a@h/d","password":Sesame}              | JSON
            ''      | {"from":"postgresql://a@h/d","pasword":"Sesame"}             | pasword
            ''      | {"from":"postgresql://a@h/d","jobs":0}                       | jobs
            ''      | {"from":"postgresql://a@h/d","jobs":33}                      | jobs
            ''      | {"from":"postgresql://a@h/d","trust":[null]}                 | trust
            ''      | {"from":"postgresql://a@h/d","skipTables":[""]}              | skipTables
            ''      | {"from":"postgresql://a@h/d","skipSchemas":["a\\tb"]}        | skipSchemas
            /switch | {"maxPauseSeconds":0}                                        | maxPauseSeconds
            /switch | {"maxPauseSeconds":601}                                      | maxPauseSeconds
            /switch | {"ignoreRoles":[""]}                                         | ignoreRoles
            """)
    void aBadRequestReachesNoClusterAndRepeatsNoPassword(String action, String body, String complaint)
            throws Exception {
        var commands = api.clusters.commands().size();

        var reply = api.post(PATH + action, body);

        assertThat(reply.status()).isEqualTo(complaint.equals("JSON") ? 400 : 422);
        assertThat(reply.response().body()).contains(complaint).doesNotContain("Sesame");
        assertThat(api.clusters.commands()).hasSize(commands);
        assertThat(stored()).isEmpty();
    }

    @Test
    void aSwitchPausesForTenSecondsUnlessToldOtherwise() throws Exception {
        api.post(PATH + "/switch", "{}");
        api.post(PATH + "/switch", "{\"database\":\"shop\",\"ignoreRoles\":[\"probe\"],\"maxPauseSeconds\":600}");

        assertThat(api.clusters.commands())
                .endsWith(
                        new ClusterCommand.ImportDatabase(
                                new ImportRequest.Switch(Optional.empty(), List.of(), Duration.ofSeconds(10))),
                        new ClusterCommand.ImportDatabase(new ImportRequest.Switch(
                                Optional.of("shop"), List.of("probe"), Duration.ofMinutes(10))));
    }
}
