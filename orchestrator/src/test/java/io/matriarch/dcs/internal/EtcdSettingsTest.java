package io.matriarch.dcs.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lease.EtcdChoice;
import io.matriarch.lease.internal.EtcdConnection;
import io.matriarch.protocol.agent.EtcdAccess;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.testing.MemorySecrets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EtcdSettingsTest {

    @Test
    void aConfigurationFileAloneLeadsNoClusterToOtherEndpoints() {
        var cluster = new ClusterName("pg-test");
        var old = new EtcdConnection(List.of("http://10.0.0.1:2379"), EtcdAccess.OPEN);
        var copy = new EtcdConnection(List.of("http://10.0.0.2:2379"), EtcdAccess.OPEN);
        var etcds = new EtcdSettings(() -> new EtcdChoice(copy.endpoints(), EtcdAccess.OPEN), new MemorySecrets());
        etcds.store(cluster, old);
        assertThat(etcds.declared(cluster, ClusterSettings.defaults())).isEqualTo(old);

        etcds.accept(cluster, copy);
        assertThat(etcds.declared(cluster, ClusterSettings.defaults())).isEqualTo(copy);
    }
}
