package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.simulator.history.Bounds;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class InventoryRoundTripTest {

    private static ClusterSpec of(int nodes) {
        var instances = new ArrayList<InstanceSpec>();
        for (var seq = 1; seq <= nodes; seq++) {
            instances.add(new InstanceSpec(
                    new InstanceId(new ClusterName("pg-test"), seq),
                    new NodeAddress("10.0.0." + seq),
                    seq == 1 ? DeclaredRole.PRIMARY : seq == nodes ? DeclaredRole.OFFLINE : DeclaredRole.REPLICA));
        }
        return new ClusterSpec(new ClusterName("pg-test"), ClusterSettings.defaults(), instances);
    }

    @Test
    void isReadAsItIsMeant() {
        assertThat(new InventoryRoundTrip(Bounds.DEFAULT, of(6)).complaint()).isEmpty();
        assertThat(new InventoryRoundTrip(Bounds.DEFAULT.withOtherDurability(), of(3)).complaint())
                .isEmpty();
    }

    @Test
    void saysWhatIsReadOtherwise() {
        // A part of a second that it cannot write down.
        var bounds = new Bounds(Duration.ofMillis(30_500), 0);
        assertThat(new InventoryRoundTrip(bounds, of(3)).complaint().orElseThrow())
                .contains("PT30.5S", "are read as", "PT30S");
    }
}
