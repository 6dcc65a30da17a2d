package io.matriarch.orchestrator.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.pgbouncer.TestSidecars;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HaproxyTest {

    private static Sidecar balancer(ClusterSettings settings) {
        var members =
                Inventories.orders().spec().instances().stream().map(Member::of).toList();
        var self = members.getFirst();
        var config = new AgentConfig(
                self.instance(),
                self.address(),
                "/base",
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                settings,
                members,
                new Secret("s"),
                new Secret("s"),
                new TreeMap<>());
        return TestSidecars.haproxy(new SidecarFacts(
                        config, Optional.of(self.instance()), false, Optional.empty(), false, Optional.empty()))
                .orElseThrow();
    }

    @Test
    void nobodyIsCalledPrimaryInAStandbyCluster() {
        var settings = Inventories.orders().spec().settings();
        assertThat(balancer(settings).orders())
                .contains(
                        "set server orders-primary/orders-1 health up",
                        "set server orders-primary/orders-2 health stopping");
        var outside = new UpstreamSpec(new NodeAddress("10.9.9.9"), 5432);
        var standby = settings.withInterior(settings.databaseSettings().from(outside));
        assertThat(balancer(standby).orders()).isEmpty();
    }

    /** Also whoever is connected to it, and it is no member of the service any more. */
    @Test
    void whoeverLeadsIsLeftByServicesOfReplicas() {
        assertThat(balancer(Inventories.orders().spec().settings()).orders())
                .contains("set server orders-offline/orders-1 health down")
                .noneMatch(order -> order.contains("orders-offline/orders-2") || order.contains("orders-replica"));
    }
}
