package io.matriarch.agent.process;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.UpgradeSteps;
import io.matriarch.agent.rules.AgentState;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.upgrade.UpgradeMessage.Answer;
import io.matriarch.protocol.upgrade.UpgradeMessage.Chunk;
import io.matriarch.protocol.upgrade.UpgradeMessage.Order;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of a major upgrade, one at a time and beside {@code AgentDecider}. A step that changes the data directory starts only while
 * the agent has stored a hold of the order's epoch and PostgreSQL is down; the orchestrator lifts the hold only after the answer. A new
 * order interrupts the step before it. A failure holds for one epoch: the same order in a later one runs the step again.
 */
final class UpgradeWorker {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeWorker.class);

    private static final Duration CHUNK_TIMEOUT = Duration.ofSeconds(2);

    /** An orchestrator that is being replaced passes nothing on for a while. */
    private static final int CHUNK_REQUESTS = 60;

    /** Unanswered although an orchestrator was there to pass them on: then the host that has the files is taken as lost. */
    private static final int RELAYED_CHUNK_REQUESTS = 5;

    private final UpgradeSteps steps;
    private final Consumer<FromAgent> tell;
    private final BooleanSupplier endLinks;
    private final Duration chunkTimeout;

    /** An orchestrator repeats its order every few seconds, which shows that it is there. */
    private final AtomicBoolean orderHeard = new AtomicBoolean();

    private final BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(8);

    private @Nullable AgentState state;
    private @Nullable Order order;
    private @Nullable Order running;
    private @Nullable Thread thread;
    private @Nullable Answer answer;
    private boolean interrupted;

    /** @param endLinks returns once no logical link uses the data directory; false if one still does */
    UpgradeWorker(UpgradeSteps steps, Consumer<FromAgent> tell, BooleanSupplier endLinks) {
        this(steps, tell, endLinks, CHUNK_TIMEOUT);
    }

    UpgradeWorker(UpgradeSteps steps, Consumer<FromAgent> tell, BooleanSupplier endLinks, Duration chunkTimeout) {
        this.endLinks = endLinks;
        this.chunkTimeout = chunkTimeout;
        this.steps = steps;
        this.tell = tell;
    }

    /** Called after each step of the agent. */
    synchronized void consider(AgentState next) {
        state = next;
        if (running != null && next.config().keepsHandsOff() && writesToServer(running.step())) {
            interrupt();
        }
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
        if (state != null && next.epoch().isBefore(state.persisted().accepted())) {
            return;
        }
        if (order != null
                && order.upgrade().equals(next.upgrade())
                && next.epoch().isBefore(order.epoch())) {
            return;
        }
        orderHeard.set(true);
        if (!isSameStep(order, next)) {
            answer = null;
            interrupt();
        } else if (answer != null && answer.result().failure().isPresent() && !isSameEpoch(order, next)) {
            answer = null;
        }
        order = next;
        if (answer != null) {
            tell.accept(new FromAgent.Upgrade(answer));
        }
        pursue();
    }

    private void interrupt() {
        if (thread != null && !interrupted) {
            interrupted = true;
            thread.interrupt();
        }
    }

    private static boolean writesToServer(UpgradeStep step) {
        return step == UpgradeStep.ANALYZE || step == UpgradeStep.EXTENSIONS;
    }

    private static boolean isSameEpoch(@Nullable Order one, Order other) {
        return one != null && one.epoch().equals(other.epoch());
    }

    private static boolean isSameStep(@Nullable Order one, Order other) {
        return one != null && one.upgrade().equals(other.upgrade()) && one.step() == other.step();
    }

    /**
     * The check is a standby's last order before it stops; the primary's is the rehearsal. An abort replaces the order. The wait also ends
     * when the cluster goes online without this standby, because a rollback would have to wait for it.
     */
    private boolean awaitsLinking() {
        if (order == null
                || state == null
                || state.persisted().hold().filter(Assignment.Hold::clientsWait).isEmpty()) {
            return false;
        }
        var step = order.step();
        return step == UpgradeStep.CHECK
                || (answer == null && (step == UpgradeStep.LINK || step == UpgradeStep.VERIFY));
    }

    private void pursue() {
        steps.setAwaitsLinking(awaitsLinking());
        var next = order;
        var now = state;
        if (next == null || now == null || answer != null || running != null || !mayRun(next, now)) {
            return;
        }
        interrupted = false;
        running = next;
        thread = Thread.ofVirtual().name("upgrade").start(() -> ended(next, run(next, now.config())));
    }

    private static boolean mayRun(Order order, AgentState state) {
        if (state.config().keepsHandsOff()
                && (writesToServer(order.step()) || order.step().needsStoppedServer())) {
            return false;
        }
        return !order.step().needsStoppedServer()
                || (state.persisted().hold().isPresent()
                        && state.persisted().accepted().equals(order.epoch())
                        && state.saved().assignment().equals(state.persisted().assignment())
                        && state.server().isDown()
                        && state.work().isIdle());
    }

    private StepResult run(Order next, AgentConfig config) {
        LOG.info("major upgrade: starting {}", next.step().word());
        if (next.step().needsStoppedServer() && !endLinks.getAsBoolean()) {
            return StepResult.failed(next.step(), "a logical link does not end");
        }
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
        var isOutdatedFailure = result.failure().isPresent() && (interrupted || !isSameEpoch(order, done));
        if (isSameStep(order, done) && !isOutdatedFailure) {
            answer = new Answer(done.upgrade(), result);
            tell.accept(new FromAgent.Upgrade(answer));
        }
        pursue();
    }

    private byte[] fetch(Order of, InstanceId self, long offset) throws IOException {
        try {
            var relayed = 0;
            orderHeard.set(false);
            for (var request = 0; request < CHUNK_REQUESTS && relayed < RELAYED_CHUNK_REQUESTS; request++) {
                tell.accept(new FromAgent.Upgrade(new UpgradeMessage.Fetch(of.upgrade(), self, offset)));
                for (var chunk = nextChunk(); chunk != null; chunk = nextChunk()) {
                    // A late answer to an earlier request shows that the host is only slow.
                    relayed = 0;
                    if (chunk.upgrade().equals(of.upgrade()) && chunk.offset() == offset) {
                        return Base64.getDecoder().decode(chunk.base64());
                    }
                }
                if (orderHeard.getAndSet(false)) {
                    relayed++;
                }
            }
        } catch (InterruptedException superseded) {
            Thread.currentThread().interrupt();
        }
        throw new IOException("the instance that ran pg_upgrade does not send the new files");
    }

    private @Nullable Chunk nextChunk() throws InterruptedException {
        return chunks.poll(chunkTimeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
