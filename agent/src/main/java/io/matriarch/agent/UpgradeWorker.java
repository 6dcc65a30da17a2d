package io.matriarch.agent;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.UpgradeSteps;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.upgrade.UpgradeMessage.Answer;
import io.matriarch.protocol.upgrade.UpgradeMessage.Chunk;
import io.matriarch.protocol.upgrade.UpgradeMessage.Order;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of a major upgrade, one at a time and beside {@link AgentDecider}. A step that changes the data directory starts only while
 * the agent has stored a hold of the order's epoch and PostgreSQL is down; the orchestrator lifts the hold only after the answer. A new
 * order interrupts the step before it.
 */
final class UpgradeWorker {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeWorker.class);

    private static final Duration CHUNK_TIMEOUT = Duration.ofSeconds(2);

    /** An orchestrator that is being replaced passes nothing on for a while. */
    private static final int CHUNK_REQUESTS = 60;

    private final UpgradeSteps steps;
    private final Consumer<FromAgent> tell;
    private final BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(8);

    private @Nullable AgentState state;
    private @Nullable Order order;
    private @Nullable Order running;
    private @Nullable Thread thread;
    private @Nullable Answer answer;

    UpgradeWorker(UpgradeSteps steps, Consumer<FromAgent> tell) {
        this.steps = steps;
        this.tell = tell;
    }

    /** Called after each step of the agent. */
    synchronized void consider(AgentState next) {
        state = next;
        pursue();
    }

    /** Called by the thread of the control channel. */
    void receive(UpgradeMessage message) {
        switch (message) {
            case Order next -> accept(next);
            case UpgradeMessage.Fetch(var upgrade, var by, var offset) ->
                tell.accept(new FromAgent.Upgrade(new Chunk(
                        upgrade, by, offset, Base64.getEncoder().encodeToString(steps.chunk(upgrade, offset)))));
            case Chunk chunk -> {
                if (!chunks.offer(chunk)) {
                    LOG.debug("dropping {}", chunk);
                }
            }
            case Answer _ -> {}
        }
    }

    private synchronized void accept(Order next) {
        if (state != null && next.epoch().isBefore(state.pledge().accepted())) {
            return;
        }
        if (!isSameStep(order, next)) {
            answer = null;
            if (thread != null) {
                thread.interrupt();
            }
        }
        order = next;
        if (answer != null) {
            tell.accept(new FromAgent.Upgrade(answer));
        }
        pursue();
    }

    private static boolean isSameStep(@Nullable Order one, Order other) {
        return one != null && one.upgrade().equals(other.upgrade()) && one.step() == other.step();
    }

    private void pursue() {
        var next = order;
        var now = state;
        if (next == null || now == null || answer != null || running != null || !mayRun(next, now)) {
            return;
        }
        running = next;
        thread = Thread.ofVirtual().name("upgrade").start(() -> ended(next, run(next, now.config())));
    }

    private static boolean mayRun(Order order, AgentState state) {
        return !order.step().needsStoppedServer()
                || (state.pledge().hold().isPresent()
                        && state.pledge().accepted().equals(order.epoch())
                        && state.saved().assignment().equals(state.pledge().assignment())
                        && state.server().isDown()
                        && state.duty().isIdle());
    }

    private StepResult run(Order next, AgentConfig config) {
        LOG.info("major upgrade: starting {}", next.step().word());
        try {
            return steps.run(next, ServerSettings.of(config), offset -> fetch(next, config.instance(), offset));
        } catch (RuntimeException bug) {
            LOG.error("internal error in the {} of a major upgrade", next.step().word(), bug);
            return StepResult.failed(next.step(), bug.toString());
        }
    }

    private synchronized void ended(Order done, StepResult result) {
        LOG.info(
                "major upgrade: {} {}",
                done.step().word(),
                result.failure().map(why -> "failed: " + why).orElse("done"));
        running = null;
        thread = null;
        if (isSameStep(order, done)) {
            answer = new Answer(done.upgrade(), result);
            tell.accept(new FromAgent.Upgrade(answer));
        }
        pursue();
    }

    private byte[] fetch(Order of, InstanceId self, long offset) throws IOException {
        try {
            for (var request = 0; request < CHUNK_REQUESTS; request++) {
                tell.accept(new FromAgent.Upgrade(new UpgradeMessage.Fetch(of.upgrade(), self, offset)));
                for (var chunk = nextChunk(); chunk != null; chunk = nextChunk()) {
                    if (chunk.upgrade().equals(of.upgrade()) && chunk.offset() == offset) {
                        return Base64.getDecoder().decode(chunk.base64());
                    }
                }
            }
        } catch (InterruptedException superseded) {
            Thread.currentThread().interrupt();
        }
        throw new IOException("the instance that ran pg_upgrade does not send the new files");
    }

    private @Nullable Chunk nextChunk() throws InterruptedException {
        return chunks.poll(CHUNK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
