package io.matriarch.orchestrator.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The API over clusters that record what is applied to them. */
public final class DecidingApi implements AutoCloseable {

    public final TestApi server = TestApi.empty();

    public DecidingApi() throws Exception {
        server.clusters.react(this::accept);
    }

    public CompletionStage<CommandAnswer> accept(ClusterName cluster, ClusterCommand command) {
        var events = new ArrayList<ClusterEvent>();
        if (command instanceof ClusterCommand.Apply(var spec)) {
            events.add(
                    server.clusters.sequence(cluster) == 0
                            ? new ClusterRegistered(cluster, spec.settings(), TestApi.START)
                            : new ClusterReconfigured(spec.settings(), TestApi.START));
            spec.instances().stream()
                    .filter(instance -> state(cluster).instance(instance.id()).isEmpty())
                    .forEach(instance -> events.add(new InstanceAdded(instance, TestApi.START)));
        }
        return server.clusters.accepted(cluster, null, events.toArray(ClusterEvent[]::new));
    }

    public ClusterState state(ClusterName cluster) {
        return server.clusters.at(cluster, Long.MAX_VALUE).state();
    }

    /** The line of a cluster with one host. */
    public static String cluster(String name, String address, String variables) {
        return "'%s': {pg_cluster: %s, pg_seq: 1, pg_role: primary, %s},".formatted(address, name, variables);
    }

    public static String inventory(String hosts) {
        return "all: {hosts: {" + hosts + "}}";
    }

    public TestApi.Reply send(String path, String hosts, boolean dryRun) throws Exception {
        return server.post(
                path,
                new ObjectMapper()
                        .writeValueAsString(Map.of("file", "test.yml", "text", inventory(hosts), "dryRun", dryRun)));
    }

    public void apply(String hosts, int status) throws Exception {
        var reply = send("/v1/apply", hosts, false);
        assertThat(reply.status()).as(reply.response().body()).isEqualTo(status);
    }

    @Override
    public void close() {
        server.close();
    }
}
