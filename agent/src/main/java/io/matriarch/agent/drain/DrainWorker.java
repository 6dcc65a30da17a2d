package io.matriarch.agent.drain;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.ReplayBlockers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.drain.ClientsReport;
import io.matriarch.protocol.drain.ClientsReport.Phase;
import io.matriarch.protocol.drain.DrainOrder;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out one {@link DrainOrder} at a time, on a thread of its own. The agent's loop never waits for it. */
public final class DrainWorker {

    private static final Logger LOG = LoggerFactory.getLogger(DrainWorker.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration WHILE_HELD = Duration.ofMillis(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /**
     * The poolers that lead to the local server.
     *
     * @param hold pauses or resumes them, and returns at once
     * @param transactions how many they have; empty unless all are paused
     */
    public record Poolers(Consumer<Boolean> hold, Supplier<OptionalInt> transactions) {}

    /** The work on one order. The worker's lock guards changes of its fields. */
    private static final class Run {
        private final DrainOrder order;
        private Deadline validUntil;
        private volatile Phase phase;
        private volatile List<String> awaited = List.of();
        private volatile Optional<Duration> lasted = Optional.empty();
        private volatile boolean isOver;

        Run(DrainOrder order, Deadline validUntil) {
            this.order = order;
            this.validUntil = validUntil;
            phase = order.prewarm().isPresent() ? Phase.PREWARMING : Phase.DRAINING;
        }
    }

    private final Home home;
    private final Poolers poolers;
    private final Waiting waiting;
    private final Runnable changed;
    private volatile AgentConfig config;
    private volatile @Nullable Run current;

    /** @param changed called when the orchestrator has to get a report at once */
    public DrainWorker(Home home, AgentConfig config, Poolers poolers, Waiting waiting, Runnable changed) {
        this.home = home;
        this.config = config;
        this.poolers = poolers;
        this.waiting = waiting;
        this.changed = changed;
    }

    /**
     * Called after each step of the agent, once the sidecars know of that step.
     *
     * @param serverStops whether the server is stopping or down; the agent's state then decides whether clients are held
     */
    public synchronized void consider(AgentConfig next, boolean serverStops) {
        config = next;
        if (serverStops && current != null && current.order.prewarm().isEmpty() && !current.isOver) {
            current.isOver = true;
            current.phase = Phase.DRAINED;
            poolers.hold().accept(false);
        }
    }

    public synchronized void receive(DrainOrder order) {
        var validUntil = waiting.deadline(DrainOrder.VALID_FOR);
        if (current != null && current.order.equals(order)) {
            current.validUntil = validUntil;
            return;
        }
        var run = new Run(order, validUntil);
        current = run;
        poolers.hold().accept(false);
        Thread.ofVirtual().name("drain").start(() -> work(run));
    }

    /**
     * Takes no lock, because its holder may be rendering the poolers' configuration.
     *
     * @param longTransactions as of the last health check
     */
    public ClientsReport report(List<String> longTransactions) {
        var latest = current;
        var progress = Optional.ofNullable(latest)
                .map(run -> new ClientsReport.Progress(run.order.operation(), run.phase, run.lasted));
        var awaited = latest == null || latest.isOver ? List.<String>of() : latest.awaited;
        return new ClientsReport(awaited.isEmpty() ? longTransactions : awaited, progress);
    }

    private void work(Run run) {
        try (var sql = new Sql(() -> Sql.Target.superuser(home, ServerSettings.of(config)), waiting.ticker())) {
            if (run.order.prewarm().isPresent()) {
                new Prewarm(home, ServerSettings.of(config), waiting, () -> isWanted(run))
                        .of(run.order.prewarm().get(), sql);
                publish(run, Phase.PREWARMED, List.of(), false);
            } else if (run.order.unblockReplay().isPresent()) {
                while (isWanted(run)) {
                    new ReplayBlockers(sql, waiting).clear("a planned stop of the primary waits for WAL replay");
                    waiting.pause().pause(POLL_INTERVAL);
                }
            } else {
                drain(run, sql);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } finally {
            end(run);
        }
    }

    private void drain(Run run, Sql sql) throws InterruptedException {
        var tries = new DrainAttempts(
                config.settings().value(NamedSetting.SWITCHOVER_DRAIN).orElseThrow(),
                run.order.mayTerminate(),
                config.settings()
                        .sidecars()
                        .pooler()
                        .filter(PoolerSpec::hasSessionPools)
                        .isPresent());
        var startNanos = waiting.ticker().nanos();
        while (isWanted(run) && tries.phase() == Phase.DRAINING) {
            tries.closingSince()
                    .map(since -> Duration.ofNanos(waiting.ticker().nanos() - startNanos)
                            .minus(since))
                    .ifPresent(age ->
                            sql.ask(QUERY_TIMEOUT, connection -> OpenTransaction.closeLocalSessions(connection, age)));
            var pooled = tries.holds() ? poolers.transactions().get() : OptionalInt.empty();
            var now = Duration.ofNanos(waiting.ticker().nanos() - startNanos);
            tries.advance(
                    new DrainAttempts.Sample(
                            sql.ask(QUERY_TIMEOUT, OpenTransaction::all).toOptional(), pooled),
                    now);
            if (tries.phase() != Phase.DRAINING) {
                run.lasted = Optional.of(now);
            }
            publish(run, tries.phase(), tries.awaited(), tries.holds());
            waiting.pause().pause(tries.holds() && pooled.orElse(0) == 0 ? WHILE_HELD : POLL_INTERVAL);
        }
        sql.disconnect();
        while (isWanted(run)) {
            waiting.pause().pause(POLL_INTERVAL);
        }
    }

    private synchronized boolean isWanted(Run run) {
        return run.equals(current) && !run.isOver && !run.validUntil.hasPassed();
    }

    private synchronized void publish(Run run, Phase phase, List<String> awaited, boolean holds) {
        if (isWanted(run)) {
            poolers.hold().accept(holds);
            run.awaited = awaited;
            if (run.phase != phase) {
                run.phase = phase;
                run.isOver = phase == Phase.PREWARMED;
                changed.run();
                LOG.info("before a planned stop: {} {}", phase, String.join(", ", awaited));
            }
        }
    }

    /** An order that has expired is forgotten, so it begins again if it comes again. */
    private synchronized void end(Run run) {
        if (run.equals(current) && !run.isOver) {
            current = null;
            poolers.hold().accept(false);
            changed.run();
        }
    }
}
