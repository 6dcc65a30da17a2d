package io.matriarch.simulator.node;

import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.orchestrator.node.NodeProfile;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** One fencing over SSH, as {@code SshFence} does it with its script. */
final class VirtualFence implements SshConnect.Caller {

    private static final Duration TIMEOUT = Duration.ofSeconds(12);

    private final VirtualConnector connector;
    private final OrchestratorPath way;
    private final Consumer<FenceOutcome> listener;
    private Optional<VirtualSshSession> session = Optional.empty();
    private boolean over;

    VirtualFence(VirtualConnector connector, OrchestratorPath way, Consumer<FenceOutcome> listener) {
        this.connector = connector;
        this.way = way;
        this.listener = listener;
    }

    void start(NodeProfile profile) {
        connector.dial(profile.address(), profile.fenceTimeout(SshConnect.TIMEOUT), this);
    }

    @Override
    public void unreachable(String why) {
        end(new FenceOutcome.Unreachable(why));
    }

    @Override
    public void broken(String why) {
        end(new FenceOutcome.TimedOut());
    }

    @Override
    public void connected(VirtualSshSession there) {
        session = Optional.of(there);
        way.time().after(TIMEOUT, () -> end(new FenceOutcome.TimedOut()));
        there.script(() -> run(there));
    }

    /** The script, which completes even if the orchestrator no longer waits for it. */
    private void run(VirtualSshSession there) {
        var node = there.node();
        if (node.logins() != Node.Logins.WORK) {
            if (node.logins() == Node.Logins.FAIL) {
                answer(there, new FenceOutcome.Failed("fork: Resource temporarily unavailable"));
            }
            return;
        }
        if (!node.hasHome()) {
            answer(there, new FenceOutcome.Failed("no process of this instance was found"));
            return;
        }
        node.endAgent("fenced by " + way.orchestrator());
        node.postgres().fence(way.orchestrator().name(), () -> {
            node.endWatchdog();
            answer(there, new FenceOutcome.Fenced());
        });
    }

    private void answer(VirtualSshSession there, FenceOutcome outcome) {
        there.atOrchestrator(() -> end(outcome));
    }

    private void end(FenceOutcome outcome) {
        if (over || connector.isGone()) {
            return;
        }
        over = true;
        session.ifPresent(there -> connector.close(there, () -> {}));
        listener.accept(outcome);
    }
}
