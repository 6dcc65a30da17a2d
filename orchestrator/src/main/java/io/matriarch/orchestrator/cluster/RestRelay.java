package io.matriarch.orchestrator.cluster;

import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import io.matriarch.core.cluster.RestRequests;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.orchestrator.node.NodeEvent;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.agent.RestReply;
import io.matriarch.protocol.agent.RestRequest;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.event.InstanceEvents.InstanceReloadOrdered;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Gives a request from an agent's REST port to the cluster actor as any other command, and sends the answer back. */
final class RestRelay {

    /** Less than an agent waits for the reply. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** Leaves time for the journal and the reply. */
    private static final Duration START = Duration.ofSeconds(12);

    private RestRelay() {}

    static void take(
            ActorContext<ClusterActor.Message> context,
            ClusterState state,
            NodeEvent.Requested nodeEvent,
            Instant receivedAt) {
        switch (RestRequests.of(state, nodeEvent.instance(), nodeEvent.message().request())) {
            case RestRequests.Step.Reply(var reply) -> reply(nodeEvent, reply);
            case RestRequests.Step.Execute(var command) -> {
                var by = Optional.of(caller(state, nodeEvent));
                var _ = AskPattern.<ClusterActor.Message, CommandAnswer>ask(
                                context.getSelf(),
                                replyTo -> new ClusterActor.Execute(
                                        CommandRequest.of(command), by, replyTo, Optional.of(receivedAt.plus(START))),
                                TIMEOUT,
                                context.getSystem().scheduler())
                        .thenAccept(answer -> answered(state, nodeEvent, answer));
            }
        }
    }

    private static void answered(ClusterState state, NodeEvent.Requested nodeEvent, CommandAnswer answer) {
        if (answer instanceof CommandAnswer.Accepted accepted
                && accepted.events().stream().anyMatch(recorded -> recorded.event() instanceof InstanceReloadOrdered)) {
            nodeEvent.toAgent().accept(new ToAgent.Reload());
        }
        reply(nodeEvent, RestRequests.reply(state, answer));
    }

    private static void reply(NodeEvent.Requested nodeEvent, RestReply reply) {
        nodeEvent.toAgent().accept(new ToAgent.Replied(nodeEvent.message().number(), reply));
    }

    /** No token has a colon in its name. */
    private static Attribution caller(ClusterState state, NodeEvent.Requested nodeEvent) {
        if (nodeEvent.message().request() instanceof RestRequest.Overwritten) {
            return new Attribution(
                    "etcd:unknown", Optional.empty(), Optional.of("found by the agent of " + nodeEvent.instance()));
        }
        if (nodeEvent.message().request() instanceof RestRequest.HostStops) {
            return new Attribution(
                    "host:" + nodeEvent.instance(), Optional.empty(), Optional.of("its host shuts down"));
        }
        return new Attribution(
                "patroni:" + state.settings().declared(NamedSetting.REST_USER).orElseThrow(),
                nodeEvent.message().client().filter(address -> address.matches("[\\w.:%-]{1,64}")),
                Optional.of("REST API of " + nodeEvent.instance()));
    }
}
