package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Servers;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.RestReply;
import io.matriarch.protocol.agent.RestRequest;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RestRequestsTest {

    private static final RestRequest FAILOVER = new RestRequest.Failover(Optional.empty(), instance(2));

    private final Scene scene = aCluster();

    private void declareCredentials() {
        var named = new TreeMap<>(Map.of(NamedSetting.REST_USER.key(), "postgres"));
        scene.happened(new ClusterReconfigured(scene.state().settings().withNamed(named), scene.now()));
    }

    private Object result(RestRequest request) {
        return switch (RestRequests.of(scene.state(), instance(2), request)) {
            case RestRequests.Step.Execute(var command) -> command;
            case RestRequests.Step.Reply(var reply) -> reply.status();
        };
    }

    @Test
    void anAgentWithAnOutdatedConfigurationIsRefused() {
        assertThat(result(FAILOVER)).isEqualTo(RestReply.Status.REFUSED);
    }

    @Test
    void aWriteToEtcdIsRecordedAsRefusedEvenWithoutCredentials() {
        assertThat(result(new RestRequest.Overwritten(RestRequest.Key.CONFIG)))
                .isInstanceOf(ClusterCommand.Unsupported.class);
    }

    @Test
    void anAgentRestartsOnlyItsOwnInstance() {
        declareCredentials();
        assertThat(result(new RestRequest.Maintain(Maintenance.Restart.of(instance(1), false), Optional.empty())))
                .isEqualTo(RestReply.Status.REFUSED);
    }

    @Test
    void aFailoverIsASwitchoverWhileThePrimaryIsHealthyAndIsNeverForced() {
        declareCredentials();
        var candidate = Optional.of(instance(2));
        assertThat(result(FAILOVER))
                .isEqualTo(new ClusterCommand.Maintain(new Maintenance.Switchover(Optional.empty(), candidate)));
        scene.paused().postgresCrashes(1, Servers.END).react();
        assertThat(result(FAILOVER)).isEqualTo(new ClusterCommand.Failover(candidate, false));
        assertThat(result(new RestRequest.Failover(Optional.of(instance(3)), instance(2))))
                .isEqualTo(RestReply.Status.REFUSED);
    }
}
