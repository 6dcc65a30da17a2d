package io.matriarch.orchestrator.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.orchestrator.testing.MemorySecrets;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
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
