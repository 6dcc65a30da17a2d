package io.matriarch.orchestrator.operation;

import static io.matriarch.orchestrator.http.DecidingApi.cluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.orchestrator.apply.InventoryRequests;
import io.matriarch.orchestrator.http.DecidingApi;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.request.ApplyRequest;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.variable.HostLookup;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PlacementsTest {

    private static final String VIP = "pg_vip_enabled: true, pg_vip_address: %s/24";
    private static final String THEIRS =
            cluster("theirs", "10.0.0.1", "ansible_host: 192.168.0.1, ansible_port: 2201, " + VIP.formatted("10.0.0.9"))
                    + cluster("six", "fd00::a", "");
    private static final List<String> TAKEN =
            List.of("10.0.0.1", "::ffff:10.0.0.1", "192.168.0.1", "10.0.0.9", "FD00:0::000A");
    private static final ClusterName MINE = new ClusterName("mine");
    private static final Caller LIMITED = new Caller("limited", ApiRole.ADMIN, List.of(MINE));

    private final DecidingApi api = new DecidingApi();
    private final Placements placements = new Placements(
            api.server.clusters, new AsyncJournal(api.server.clusters, Runnable::run), new HostAliases(name ->
                    new InetAddress[] {InetAddress.ofLiteral(name.equals("db1") ? "10.0.0.1" : "10.0.0.77")}));

    PlacementsTest() throws Exception {
        api.apply(THEIRS + cluster("mine", "10.0.0.2", ""), 202);
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void aRequestMayGiveAHostByName() {
        assertThat(placements
                        .resolved("/hosts", List.of("db1", "10.0.0.5"))
                        .toCompletableFuture()
                        .join())
                .containsExactly("10.0.0.1", "10.0.0.5");
    }

    @Test
    void noCommandUsesAnAddressOfAnotherCluster() throws Exception {
        var commands = api.server.clusters.commands();
        for (var address : TAKEN) {
            assertThat(add("mine", address)).as(address).isEqualTo(409);
            for (var path : List.of("/v1/apply", "/v1/adopt")) {
                for (var hosts : List.of(
                        cluster("new", address, ""),
                        cluster("new", "10.0.0.3", "ansible_host: '%s'".formatted(address)))) {
                    assertThat(api.send(path, hosts, false).response().body())
                            .as(hosts)
                            .containsAnyOf("this host already runs", "the virtual IP of theirs");
                }
            }
        }
        api.apply(cluster("new", "10.0.0.3", VIP.formatted("10.0.0.1")), 422);
        api.apply(cluster("new", "10.0.0.3", VIP.formatted("10.0.0.9")), 422);
        api.apply(cluster("new", "10.0.0.3", "") + cluster("newer", "10.0.0.4", "ansible_host: 10.0.0.3"), 422);
        assertThat(api.server.clusters.commands()).isEqualTo(commands);
    }

    @Test
    void aLimitedTokenIsRefusedAndNotToldWhoseHostItIs() {
        for (var variables : List.of(
                "ansible_host: db1",
                "ansible_host: '10.1'",
                "pg_upstream: 10.0.0.9",
                "pg_site_peer: far, pg_site_hosts: '10.0.0.50,10.0.0.1'",
                VIP.formatted("10.0.0.1"))) {
            assertThatThrownBy(() -> conflicts(variables))
                    .as(variables)
                    .hasMessageContaining("a host of another cluster; token")
                    .hasMessageNotContaining("theirs");
        }
        assertThat(conflicts("ansible_host: db2")).isEmpty();
        assertThat(conflicts("pg_site_peer: far, pg_site_hosts: 10.0.0.50")).isEmpty();
    }

    @Test
    void forwardedPortsAMovedVirtualIpAndAnOldOverlapAreAccepted() throws Exception {
        api.apply(cluster("new", "10.0.0.3", "ansible_host: 192.168.0.1, ansible_port: 2202"), 202);
        api.server.clusters.append(MINE, new InstanceAdded(replica("10.0.0.1"), TestApi.START));
        api.apply(THEIRS, 200);
        api.apply(cluster("theirs", "10.0.0.1", "") + cluster("mine", "10.0.0.2", VIP.formatted("10.0.0.9")), 202);
    }

    @Test
    void aVirtualIpIsNotTakenFromAClusterThatWouldRefuseToGiveItUp() throws Exception {
        api.server.clusters.append(new ClusterName("theirs"), new ClusterPaused(TestApi.START, Optional.of(true)));

        api.apply(cluster("theirs", "10.0.0.1", "") + cluster("mine", "10.0.0.2", VIP.formatted("10.0.0.9")), 422);
    }

    @Test
    void aHostIsReservedUntilItsCommandIsDecided() {
        var decision = new CompletableFuture<String>();
        var first = placements.ofInstance(LIMITED, replica("10.0.0.5"), () -> decision);
        assertThat(conflicts("ansible_host: 10.0.0.5")).hasSize(1);

        decision.complete("refused");
        assertThat(first).isCompleted();
        assertThat(conflicts("ansible_host: 10.0.0.5")).isEmpty();
    }

    private static InstanceSpec replica(String address) {
        return new InstanceSpec(MINE.instance(2), new NodeAddress(address), DeclaredRole.REPLICA);
    }

    private List<Placements.Conflict> conflicts(String variables) {
        var text = DecidingApi.inventory(cluster("mine", "10.0.0.2", variables));
        var clusters = InventoryRequests.read(
                        new ApplyRequest("test.yml", text, Optional.empty(), Optional.empty()), HostLookup.NONE)
                .clusters()
                .values();
        return placements
                .ofClusters(LIMITED, clusters, true, (_, conflicts) -> CompletableFuture.completedStage(conflicts))
                .toCompletableFuture()
                .join();
    }

    private int add(String name, String address) throws Exception {
        return api.server
                .post(
                        "/v1/clusters/%s/instances".formatted(name),
                        "{\"seq\": 2, \"address\": \"%s\"}".formatted(address))
                .status();
    }
}
