package io.matriarch.orchestrator.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.sidecar.BalancerSpec;
import io.matriarch.protocol.sidecar.DnsSpec;
import io.matriarch.protocol.sidecar.DnsSpec.Target;
import io.matriarch.protocol.sidecar.HostLine;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DnsRecordsTest {

    private static final SidecarSettings BALANCED = new SidecarSettings(
            List.of(service("primary", 5433), service("replica", 5434)), Optional.of(new BalancerSpec(9101)));
    private static final String INSTANCES = "10.10.10.11 pg-test-1\n10.10.10.12 pg-test-2\n10.10.10.13 pg-test-3\n";

    private static ServiceSpec service(String suffix, int port) {
        return new ServiceSpec(
                suffix,
                Optional.empty(),
                port,
                5432,
                "/",
                ServiceSpec.ALL,
                Optional.empty(),
                10,
                "roundrobin",
                Optional.empty());
    }

    /** The first of three leads. */
    private static String of(SidecarSettings periphery) {
        return of(Scene.aCluster(), periphery);
    }

    private static String of(Scene scene, SidecarSettings periphery) {
        var settings = scene.state().settings().withPeriphery(periphery);
        return DnsRecords.of(scene.state().evolve(new ClusterReconfigured(settings, scene.now())));
    }

    private static SidecarSettings with(Target target, Optional<String> fixed) {
        return BALANCED.withDns(Optional.of(new DnsSpec("", target, fixed.map(NodeAddress::new))));
    }

    @Test
    void leadToWhoeverLeads() {
        assertThat(of(Scene.aDeclaredCluster(), BALANCED)).isEqualTo(INSTANCES);
        assertThat(of(BALANCED)).isEqualTo(INSTANCES + "10.10.10.11 pg-test pg-test-primary pg-test-replica\n");
    }

    @Test
    void leadToTheVirtualAddressUnlessTheLeaderIsWanted() {
        var spec = Optional.of(new VirtualIpSpec(new NodeAddress("10.10.10.2"), 24, Optional.empty()));
        assertThat(of(BALANCED.withVirtualAddress(spec)))
                .endsWith("\n10.10.10.2 pg-test pg-test-primary pg-test-replica\n");
        assertThat(of(with(Target.LEADER, Optional.empty()).withVirtualAddress(spec)))
                .endsWith("\n10.10.10.11 pg-test pg-test-primary pg-test-replica\n");
    }

    @Test
    void leadWhereTheInventorySays() {
        assertThat(of(with(Target.FIXED, Optional.of("10.10.10.9")))).contains("\n10.10.10.9 pg-test ");
        assertThat(of(with(Target.NOWHERE, Optional.empty()))).isEqualTo(INSTANCES);
    }

    @Test
    void nameNoServicesWhereNobodyOpensTheirPorts() {
        assertThat(of(new SidecarSettings(BALANCED.services(), Optional.empty())))
                .isEqualTo(INSTANCES + "10.10.10.11 pg-test\n");
    }

    @Test
    void ofOtherHostsAreSaidOnceAndTakeNoneOfAClusterAway() {
        var declared = Stream.of("10.10.10.9 sss.pigsty m.pigsty", "10.6.6.6 PG-TEST pg-test-2 pg-test-primary x")
                .map(line -> List.of(line.split(" ")))
                .map(words -> new HostLine(new NodeAddress(words.getFirst()), words.subList(1, words.size())))
                .toList();
        var scene = Scene.aCluster();
        var settings = scene.state().settings().withPeriphery(BALANCED.withNames(Optional.of(declared)));
        var cluster = scene.state().evolve(new ClusterReconfigured(settings, scene.now()));

        assertThat(DnsRecords.others(List.of(cluster, cluster)))
                .isEqualTo("10.10.10.9 sss.pigsty\n10.10.10.9 m.pigsty\n10.6.6.6 x\n");
    }

    @Test
    void areKnownWithTheirDomainToo() {
        var spec = new DnsSpec(".example.org", Target.AUTO, Optional.empty());
        assertThat(of(SidecarSettings.NONE.withDns(Optional.of(spec)))).isEqualTo("""
                10.10.10.11 pg-test-1.example.org pg-test-1
                10.10.10.12 pg-test-2.example.org pg-test-2
                10.10.10.13 pg-test-3.example.org pg-test-3
                10.10.10.11 pg-test.example.org pg-test
                """);
    }
}
