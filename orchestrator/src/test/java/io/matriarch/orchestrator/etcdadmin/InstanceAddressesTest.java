package io.matriarch.orchestrator.etcdadmin;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.host.FleetHost;
import io.matriarch.core.testing.Scene;
import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class InstanceAddressesTest {

    private static final Map<String, List<String>> MEMBER = Map.of("url", List.of("192.0.2.12"));

    private final Scene scene = Scene.aCluster();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final Map<String, List<String>> interfaces = new TreeMap<>();
    private final InstanceAddresses addresses = new InstanceAddresses(
            host -> {
                asked.add(host.address());
                return Optional.ofNullable(interfaces.get(host.address()));
            },
            new HostAliases(name -> {
                throw new UnknownHostException(name);
            }),
            scene::now);

    @Test
    void asksNoHostIfEveryMemberHasTheAddressOfAnInstance() {
        assertThat(find(Map.of("url", List.of("192.0.2.12", "::ffff:10.10.10.12"))))
                .containsEntry("url", "10.10.10.12");
        assertThat(asked).isEmpty();
    }

    @Test
    void remembersTheAddressesOfAHostThatNoLongerAnswers() {
        interfaces.put("10.10.10.12", List.of("192.0.2.12"));
        find(MEMBER);
        find(MEMBER);
        assertThat(asked).hasSize(3);

        interfaces.clear();
        scene.after(Duration.ofHours(2));

        assertThat(find(MEMBER)).containsEntry("url", "10.10.10.12");
        assertThat(asked).hasSize(6);
    }

    @Test
    void anAddressOfSeveralHostsIdentifiesNone() {
        interfaces.put("10.10.10.11", List.of("192.0.2.12"));
        interfaces.put("10.10.10.12", List.of("192.0.2.12"));

        assertThat(find(MEMBER)).isEmpty();
    }

    @Test
    void aLargeFleetIsAskedInPartsAndAHostThatIsToBeDrainedFirst() {
        IntStream.rangeClosed(4, 60)
                .mapToObj(seq ->
                        new InstanceSpec(Scene.instance(seq), new NodeAddress("10.10.11." + seq), DeclaredRole.REPLICA))
                .forEach(spec -> scene.happened(new InstanceAdded(spec, scene.now())));
        interfaces.put("10.10.11.60", List.of("192.0.2.12"));
        assertThat(find(MEMBER)).isEmpty();
        assertThat(asked).hasSize(16);

        var drain = new HostOrder(new OperationId("drain"), Optional.empty(), Optional.empty(), true);
        scene.commanded(new ClusterCommand.Host(Scene.instance(60), new HostRequest.Queue(drain), false));

        assertThat(find(MEMBER)).containsEntry("url", "10.10.11.60");
    }

    private Map<String, String> find(Map<String, List<String>> members) {
        return addresses.of(members, FleetHost.of(List.of(scene.state())));
    }
}
