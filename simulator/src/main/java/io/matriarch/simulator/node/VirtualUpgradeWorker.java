package io.matriarch.simulator.node;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs the steps of a major upgrade by the rules of the agent's {@code UpgradeWorker}, which needs threads. It ends with its agent. */
final class VirtualUpgradeWorker {
    private static final long CHUNK_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int CHUNK_REQUESTS = 60;

    private final AgentEnvironment host;
    private final VirtualAgent agent;
    private UpgradeMessage.@Nullable Order order;
    private UpgradeMessage.@Nullable Answer answer;
    private boolean running;
    private boolean fetching;
    /** Counts the steps, so that one that was interrupted does not go on. */
    private int steps;

    VirtualUpgradeWorker(AgentEnvironment host, VirtualAgent agent) {
        this.host = host;
        this.agent = agent;
    }

    void receive(UpgradeMessage message) {
        switch (message) {
            case UpgradeMessage.Order next -> accept(next);
            // The archive is one chunk, which names the host that has the files.
            case UpgradeMessage.Fetch(var upgrade, var by, var offset) ->
                tell(new UpgradeMessage.Chunk(
                        upgrade,
                        by,
                        offset,
                        host.postgres().files().hasArchive()
                                ? host.postgres().address().value()
                                : ""));
            case UpgradeMessage.Chunk chunk -> {
                if (fetching && order != null) {
                    run(
                            order,
                            Optional.of(chunk.base64())
                                    .filter(text -> !text.isEmpty())
                                    .map(NodeAddress::new));
                }
            }
            case UpgradeMessage.Answer _ -> {}
        }
    }

    private void accept(UpgradeMessage.Order next) {
        if (next.epoch().isBefore(agent.state().orElseThrow().persisted().accepted())) {
            return;
        }
        if (order == null || !order.upgrade().equals(next.upgrade()) || order.step() != next.step()) {
            answer = null;
            running = false;
            fetching = false;
            steps++;
        } else if (answer != null
                && answer.result().failure().isPresent()
                && order.epoch().isBefore(next.epoch())) {
            answer = null;
        }
        order = next;
        if (answer != null) {
            tell(answer);
        }
        pursue();
    }

    /** Called after each step of the agent. */
    void pursue() {
        if (order == null || answer != null || running || (order.step().needsStoppedServer() && !isHeld(order))) {
            return;
        }
        running = true;
        var version = order.to();
        fetching = (order.step() == UpgradeStep.LINK || order.step() == UpgradeStep.VERIFY)
                && host.postgres()
                        .files()
                        .directory()
                        .filter(data -> data.version() != version && data.cleanlyShutDown())
                        .isPresent();
        fetch(order, fetching ? CHUNK_REQUESTS : 0);
    }

    private boolean isHeld(UpgradeMessage.Order next) {
        var assignment = agent.state().orElseThrow().persisted().assignment();
        return assignment.orElse(null) instanceof Assignment.Rest rest
                && rest.hold().isPresent()
                && rest.epoch().equals(next.epoch())
                && host.stateFile().onDisk().assignment().equals(assignment)
                && !host.postgres().isRunning()
                && agent.isIdle();
    }

    private void fetch(UpgradeMessage.Order next, int requests) {
        if (requests == 0) {
            run(next, Optional.empty());
            return;
        }
        tell(new UpgradeMessage.Fetch(next.upgrade(), host.instance(), 0));
        after(CHUNK_TIMEOUT_NANOS, () -> {
            if (fetching) {
                fetch(next, requests - 1);
            }
        });
    }

    private void run(UpgradeMessage.Order next, Optional<NodeAddress> source) {
        fetching = false;
        var result = host.postgres().files().begin(next, source);
        var longest = longest(next.step()).toNanos();
        after(host.random().nextLong(longest / 4, longest), () -> {
            running = false;
            answer = new UpgradeMessage.Answer(next.upgrade(), result.get());
            tell(answer);
        });
    }

    /** Assumed for a small database; not calibrated. */
    private static Duration longest(UpgradeStep step) {
        return switch (step) {
            case REHEARSE, UPGRADE -> Duration.ofSeconds(6);
            case CHECK, VERIFY, LINK, ANALYZE -> Duration.ofSeconds(2);
            case DISCARD, UNDO, SET_ASIDE, SERVE, RETURN, OPEN, FORCE, EXTENSIONS, CLEAN -> Duration.ofMillis(400);
        };
    }

    private void after(long nanos, Runnable then) {
        var mine = steps;
        host.clock()
                .after(
                        nanos,
                        () -> agent.execute(() -> {
                            if (mine == steps) {
                                then.run();
                            }
                        }));
    }

    private void tell(UpgradeMessage message) {
        agent.socket().broadcast(new FromAgent.Upgrade(message));
    }
}
