package io.matriarch.orchestrator.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RotateResourceTest {

    private static final String ROTATE = "/v1/clusters/pg-a/rotate";

    @Test
    void isRefusedWhileSomeoneElseReliesOnThePasswords() throws Exception {
        try (var api = TestApi.empty()) {
            api.clusters.react((cluster, command) -> {
                var events = new ArrayList<ClusterEvent>();
                if (command instanceof ClusterCommand.Apply(var spec) && api.clusters.sequence(cluster) == 0) {
                    events.add(new ClusterRegistered(cluster, spec.settings(), TestApi.START));
                    spec.instances().forEach(instance -> events.add(new InstanceAdded(instance, TestApi.START)));
                }
                return api.clusters.accepted(cluster, null, events.toArray(ClusterEvent[]::new));
            });
            apply(api, "pg-a", "10.0.0.1", "pg_replication_password: mine");
            assertThat(api.post(ROTATE, "{}").response().body()).contains("declares pg_replication_password");

            apply(api, "pg-a", "10.0.0.1", "");
            assertThat(api.post(ROTATE, "{}").status()).isEqualTo(200);

            apply(api, "pg-b", "10.0.0.2", "pg_upstream: 10.0.0.1");
            assertThat(api.post(ROTATE, "{}").response().body()).contains("the standby cluster pg-b streams from pg-a");
            assertThat(api.clusters.commands()).containsOnlyOnce(new ClusterCommand.Rotate());
        }
    }

    private static void apply(TestApi api, String cluster, String address, String variable) throws Exception {
        var text =
                "all: { children: { %s: { hosts: { %s: { pg_seq: 1, pg_role: primary, %s } }, vars: { pg_cluster: %1$s } } } }"
                        .formatted(cluster, address, variable);
        var reply = api.post(
                "/v1/apply", new ObjectMapper().writeValueAsString(Map.of("file", "inventory.yml", "text", text)));
        assertThat(reply.status()).as(reply.response().body()).isIn(200, 202);
    }
}
