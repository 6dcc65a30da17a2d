package io.matriarch.agent.process;

import static io.matriarch.protocol.upgrade.UpgradeStep.ANALYZE;
import static io.matriarch.protocol.upgrade.UpgradeStep.LINK;
import static io.matriarch.protocol.upgrade.UpgradeStep.UNDO;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.UpgradeSteps;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class UpgradeWorkerTest {

    private static final OperationId UPGRADE = new OperationId("op");

    private final BlockingQueue<Thread> runs = new LinkedBlockingQueue<>();
    private final BlockingQueue<StepResult> results = new LinkedBlockingQueue<>();
    private final BlockingQueue<StepResult> answers = new LinkedBlockingQueue<>();
    private final AtomicInteger fetches = new AtomicInteger();
    private final AgentWorld world =
            new AgentWorld().stopped(AgentWorld.directory(true, true)).attached();
    private final UpgradeWorker worker = new UpgradeWorker(new Steps(), this::hear, () -> true, Duration.ofMillis(1));
    private volatile boolean awaitsLinking;
    private IntConsumer onFetch = _ -> {};

    @Test
    void aFailedStepRunsAgainOnlyInALaterEpoch() throws InterruptedException {
        var failure = StepResult.failed(UNDO, "disk full");
        results.addAll(List.of(failure, done(UNDO)));
        holdAndOrder(UNDO, 1);
        assertThat(answers.take()).isEqualTo(failure);
        order(UNDO, 1);
        assertThat(answers.take()).isEqualTo(failure);

        holdAndOrder(UNDO, 2);
        assertThat(answers.take()).isEqualTo(done(UNDO));
        holdAndOrder(UNDO, 3);
        assertThat(answers.take()).isEqualTo(done(UNDO));
        assertThat(runs).hasSize(2);
    }

    @Test
    void theFailureOfARunFromAnEarlierEpochIsNotReported() throws InterruptedException {
        holdAndOrder(UNDO, 1);
        holdAndOrder(UNDO, 2);
        results.addAll(List.of(StepResult.failed(UNDO, "disk full"), done(UNDO)));

        assertThat(answers.take()).isEqualTo(done(UNDO));
    }

    @Test
    void analyzeStopsForHandsOffAndRunsAgainAfterwards() throws InterruptedException {
        var usual = world.settles().state;
        worker.consider(usual);
        order(ANALYZE, 1);
        var first = runs.take();

        worker.consider(world.told(new ToAgent.Configure(AgentWorld.config().withHandsOff())).state);
        first.join();
        results.add(done(ANALYZE));
        order(ANALYZE, 1);
        assertThat(answers.poll(100, TimeUnit.MILLISECONDS)).isNull();

        worker.consider(usual);
        assertThat(answers.take()).isEqualTo(done(ANALYZE));
    }

    @Test
    void aHostThatDoesNotAnswerIsAskedFiveTimes() throws InterruptedException {
        onFetch = _ -> order(LINK, 1);
        holdAndOrder(LINK, 1);

        assertThat(answers.take().failure().orElseThrow()).contains("does not send the new files");
        assertThat(fetches).hasValue(5);
    }

    @Test
    void aDownloadOutlastsTheRestartOfAnOrchestrator() throws InterruptedException {
        onFetch = count -> {
            if (count == 30) {
                worker.receive(new UpgradeMessage.Chunk(UPGRADE, AgentWorld.SELF, 0, "AA=="));
            }
        };
        results.add(done(LINK));
        holdAndOrder(LINK, 1);

        assertThat(answers.take()).isEqualTo(done(LINK));
    }

    @Test
    void aStandbyAwaitsLinkingFromItsHoldUntilAnAbort() throws InterruptedException {
        worker.consider(world.settles().state);
        results.add(done(UpgradeStep.CHECK));
        order(UpgradeStep.CHECK, 1);
        answers.take();
        assertThat(awaitsLinking).as("the upgrade may still be refused").isFalse();

        holdAndOrder(UpgradeStep.CHECK, 2);
        assertThat(awaitsLinking).isTrue();
        order(UpgradeStep.VERIFY, 2);
        assertThat(awaitsLinking).isTrue();
        order(UNDO, 3);
        assertThat(awaitsLinking).isFalse();
    }

    @Test
    void neitherThePrimaryNorARollbackAwaitsLinking() throws InterruptedException {
        for (var step : List.of(UpgradeStep.REHEARSE, UpgradeStep.VERIFY)) {
            results.add(done(step));
            holdAndOrder(step, 1);
            answers.take();
            worker.consider(world.state);
            assertThat(awaitsLinking).as(step.word()).isFalse();
        }
    }

    @Test
    void aStandbyNoLongerAwaitsLinkingOnceTheClusterIsOnline() {
        holdAndOrder(UpgradeStep.VERIFY, 1);
        assertThat(awaitsLinking).isTrue();

        var online = new Assignment.Hold(AgentWorld.OTHER, false);
        worker.consider(world.told(new Assignment.Rest(new Epoch(2), Optional.of(online))).state);

        assertThat(awaitsLinking).isFalse();
    }

    private void holdAndOrder(UpgradeStep step, long epoch) {
        var hold = new Assignment.Hold(AgentWorld.OTHER, true);
        worker.consider(world.told(new Assignment.Rest(new Epoch(epoch), Optional.of(hold)))
                .settles()
                .state);
        order(step, epoch);
    }

    private void order(UpgradeStep step, long epoch) {
        worker.receive(
                new UpgradeMessage.Order(UPGRADE, new Epoch(epoch), step, 15, 18, Optional.empty(), Optional.empty()));
    }

    private static StepResult done(UpgradeStep step) {
        return StepResult.done(step, List.of());
    }

    private void hear(FromAgent message) {
        if (message instanceof FromAgent.Upgrade(UpgradeMessage.Answer answer)) {
            answers.add(answer.result());
        } else {
            onFetch.accept(fetches.incrementAndGet());
        }
    }

    /** Each run ends with the next of {@link #results}. */
    private final class Steps implements UpgradeSteps {
        @Override
        public StepResult run(UpgradeMessage.Order order, ServerSettings settings, Source archive) {
            runs.add(Thread.currentThread());
            try {
                if (order.step() == LINK) {
                    archive.from(0);
                }
                return results.take();
            } catch (IOException | InterruptedException failure) {
                return StepResult.failed(order.step(), failure.toString());
            }
        }

        @Override
        public void setAwaitsLinking(boolean awaits) {
            awaitsLinking = awaits;
        }

        @Override
        public byte[] chunk(OperationId upgrade, long offset) {
            return new byte[0];
        }
    }
}
