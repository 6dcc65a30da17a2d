package io.matriarch.orchestrator.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.host.EtcdHosts;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
final class HostResourceTest {

    private static final String ADMIN = "the-configured-token";

    private final TestApi api = TestApi.withToken(ADMIN);
    private String token = ADMIN;

    HostResourceTest() throws Exception {
        refuse(_ -> false);
        shareEtcd(true);
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "drain|{'host':'10.0.0.2','force':true}",
                "undrain|{'host':'pg-test-2'}",
                "maintain|{}",
                "replace|{'host':'pg-test-2','address':'10.0.0.9'}"
            })
    void aTokenMustCoverEveryClusterThatUsesAnEtcdOnTheHost(String verb, String body) throws Exception {
        signIn("pg-other");
        assertThat(api.get("/v1/hosts", "Authorization", "Bearer " + token)
                        .json()
                        .path("hosts"))
                .isEmpty();
        post(verb, body, 404);
        signIn("pg-test");
        assertThat(post(verb, body, 403)).contains("another cluster depends").doesNotContain("pg-other");
        assertThat(api.clusters.commands()).isEmpty();

        signIn("pg-test", "pg-other");
        post(verb, body, 200);
        assertThat(queued()).isNotEmpty();
    }

    @Test
    void etcdLosesItsMajorityOnlyOnConsent() throws Exception {
        shareEtcd(false);
        assertThat(post("drain", "{'host':'pg-test-2'}", 409)).contains("would lose its majority", "--force");
        assertThat(queued()).isEmpty();

        assertThat(post("drain", "{'host':'pg-test-2','force':true}", 200)).contains("would lose its majority");
        assertThat(queued()).singleElement().asString().contains("force=false, forcesEtcd=true");
    }

    @Test
    void anObstacleOnTheLastHostQueuesNoneWithoutConsent() throws Exception {
        refuse(command -> command.instance().equals(TestApi.ONE) && !isForced(command));
        assertThat(post("maintain", "{}", 409)).contains("it is needed");
        assertThat(queued()).isEmpty();

        post("maintain", "{'force':true}", 200);
        assertThat(queued()).map(ClusterCommand.Host::instance).containsExactly(TestApi.TWO, TestApi.ONE);
    }

    @Test
    void consentOverridesNeitherARefusalNorAnUnpreparedHost() throws Exception {
        refuse(command -> command.instance().equals(TestApi.ONE));
        post("maintain", "{'force':true}", 409);
        refuse(_ -> false);
        api.hosts.check = new HostPrograms.Result.Failed("not prepared");
        assertThat(post("maintain", "{'force':true}", 409)).contains("not prepared");
        assertThat(queued()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "200|drain|{'host':'pg-test-2','dryRun':true}",
                "200|maintain|{'dryRun':true}",
                "200|replace|{'host':'pg-test-2','address':'10.0.0.9','dryRun':true}",
                "422|replace|{'host':'pg-test-2','address':'no address'}",
                "422|maintain|{'command':'true'}",
                "422|maintain|{'hosts':[null]}",
                "404|maintain|{'hosts':[]}",
                "404|maintain|{'hosts':['pg-test-2'],'cluster':'pg-other'}"
            })
    void aDryRunOrABadRequestQueuesNothing(int status, String verb, String body) throws Exception {
        post(verb, body, status);
        assertThat(queued()).isEmpty();
    }

    private void refuse(Predicate<ClusterCommand.Host> which) {
        api.clusters.react((cluster, command) -> which.test((ClusterCommand.Host) command)
                ? FakeClusters.refused(new Refusal.NotReady(cluster, "it is needed"))
                : api.clusters.accepted(cluster, new OperationId("op-1")));
    }

    private void shareEtcd(boolean isWhole) {
        var voters = Stream.of(1, 2, 3).map(n -> new EtcdHosts.Voter("10.0.0." + n, isWhole || n < 3, n == 1));
        api.hosts.etcds =
                List.of(new EtcdHosts(voters.toList(), List.of(TestApi.CLUSTER, new ClusterName("pg-other"))));
    }

    private void signIn(String... clusters) throws Exception {
        var body = "{'name':'%s','role':'admin','clusters':['%s']}"
                .formatted(String.join("-", clusters), String.join("','", clusters));
        var reply = api.post("/v1/tokens", body.replace('\'', '"'), "Authorization", "Bearer " + ADMIN);
        token = reply.json().path("token").asText();
    }

    private String post(String verb, String body, int status) throws Exception {
        var reply = api.post("/v1/hosts/" + verb, body.replace('\'', '"'), "Authorization", "Bearer " + token);
        assertThat(reply.status()).as(reply.response().body()).isEqualTo(status);
        return reply.response().body();
    }

    private Stream<ClusterCommand.Host> queued() {
        return api.clusters.carriedOut().stream().map(ClusterCommand.Host.class::cast);
    }

    private static boolean isForced(ClusterCommand.Host command) {
        return command.request() instanceof HostRequest.Queue(var order) && order.force();
    }
}
