package io.matriarch.simulator.trial;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.check.Checkers;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.SyncLayout;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.postgres.ExternalPrimary;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.runtime.EndlessException;
import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs trials one after the other on one actor system. A trial builds a cluster, injects the planned faults, ends them,
 * and waits for recovery.
 */
public final class Trial implements TrialRunner {

    /** The time limit for building a cluster without faults. */
    private static final Duration BUILDING = Duration.ofSeconds(60);

    /** Longer than an answer takes. */
    private static final Duration DECLARED_AGAIN = Duration.ofSeconds(15);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** The time limit for recovery, counted from the end of a trial. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Duration STEP = Duration.ofMillis(500);
    private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(5);

    /**
     * One trial in this many also runs its inventory and journal through the production codecs, which is too slow for
     * all.
     */
    private static final int REREAD_EVERY = 32;

    /** One trial in this many ends with the teardown, which takes a third as long as a trial. */
    private static final int TEARDOWN_EVERY = 16;

    private final AkkaRuntime runtime;
    private final Consumer<World> beforeRun;

    /** Takes ownership of the actor system. */
    public Trial(AkkaRuntime runtime) {
        this(runtime, _ -> {});
    }

    /** @param beforeRun is given each cluster's world, for a test that injects what plans cannot */
    Trial(AkkaRuntime runtime, Consumer<World> beforeRun) {
        this.runtime = runtime;
        this.beforeRun = beforeRun;
    }

    @Override
    public void close() {
        runtime.close();
    }

    @Override
    public TrialResult run(
            TrialSettings settings, FaultPlan plan, long seed, History.Precision precision, History.Listener... extra) {
        runtime.begin(seed);
        try {
            if (plan.hasCarelessOperator()) {
                return new CarelessTrial(runtime, settings, plan, seed, precision, extra).run(beforeRun);
            }
            return plan.hasTwoSites()
                    ? new SiteTrial(runtime, settings, plan, seed, precision, extra).run(beforeRun)
                    : new Run(settings, plan, seed, precision, extra).run();
        } finally {
            runtime.end();
        }
    }

    private final class Run {
        private final TrialSettings settings;
        private final FaultPlan plan;
        private final long seed;
        private final History history;
        private final World world;
        private final FaultInjector injection;
        private final OperationRun operations;
        private final List<Violation> violations = new ArrayList<>();
        private final Coverage coverage = new Coverage();
        private final Checkers checkers;
        private long calmNanos;
        private long wholeNanos;
        private boolean accepted;

        Run(TrialSettings settings, FaultPlan plan, long seed, History.Precision precision, History.Listener... extra) {
            this.settings = settings;
            this.plan = plan;
            this.seed = seed;
            history = new History(runtime.time(), precision);
            // The limits for single faults apply only to a built cluster with two promotable standbys.
            var usual = settings.isUsual()
                    && !plan.whileBuilding()
                    && plan.commands().isEmpty()
                    && plan.zones().count() == 0
                    && plan.sync().equals(SyncLayout.DEFAULT)
                    && plan.nodes() - plan.offline() > FaultPlan.LEAST_NODES;
            var disks = new WorldDisks(this::node);
            checkers = plan.agentsDecide()
                    ? Checkers.whereAgentsDecide(settings.bounds(), disks, violations::add)
                    : Checkers.all(settings.bounds(), disks, usual, violations::add);
            checkers.requireRecordedInputs();
            if (!plan.commands().isEmpty()) {
                checkers.expectOperations(disks, plan.beginsUnderPatroni());
            }
            if (hasStorageFaults()) {
                checkers.expectStorageFaults();
            }
            if (settings.isOnlyBusy(plan)) {
                checkers.allowNoFailover();
            }
            history.listen(checkers);
            history.listen(coverage);
            for (var listener : extra) {
                history.listen(listener);
            }
            world = new World(runtime, settings, plan, seed, history);
            injection = new FaultInjector(world);
            operations = new OperationRun(runtime, world, injection, checkers, seed, violations::add);
        }

        private boolean hasStorageFaults() {
            return plan.faults().stream().anyMatch(planned -> planned.fault() instanceof Fault.OnStorage);
        }

        /** The world exists by the time that this is first called. */
        private Node node(InstanceId instance) {
            return world.node(instance);
        }

        TrialResult run() {
            beforeRun.accept(world);
            try {
                live();
            } catch (EndlessException endless) {
                violations.add(new Violation(
                        Invariant.NO_FLAPPING, runtime.time().nowNanos(), "livelock: " + endless.getMessage()));
            }
            return new TrialResult(
                    seed,
                    plan,
                    violations,
                    operations.classify(checkers.outages()),
                    checkers.losses(),
                    history.digest(),
                    history.length(),
                    runtime.time().nowNanos(),
                    coverage.countsWith(List.of(checkers)),
                    Duration.ofNanos(wholeNanos - calmNanos),
                    checkers.disruptions());
        }

        private void live() {
            build();
            if (!plan.commands().isEmpty()) {
                if (violations.isEmpty()) {
                    operations.run(plan);
                }
                end();
                return;
            }
            if (violations.isEmpty()) {
                runtime.runUntil(Math.max(calmNanos, runtime.time().nowNanos()));
                awaitRecovery();
            }
            end();
            tearDown();
        }

        private void build() {
            history.note(new TraceEvent.BoundsDeclared(settings.bounds()));
            world.externalPrimary.ifPresent(this::make);
            world.orchestrators.start();
            if (plan.whileBuilding()) {
                plan();
            }
            if (seed % REREAD_EVERY == 0) {
                read();
            }
            if (plan.beginsUnderPatroni()) {
                world.patroni.start();
            } else {
                declare();
            }
            var limit = (plan.whileBuilding() ? settings.length().plus(TIMEOUT) : BUILDING).toNanos();
            while (!world.isHealthy() && runtime.time().nowNanos() < limit) {
                runtime.runUntil(runtime.time().nowNanos() + POLL_INTERVAL.toNanos());
            }
            if (!world.isHealthy()) {
                violations.add(new Violation(
                        Invariant.CONVERGES_AFTER_HEALING,
                        runtime.time().nowNanos(),
                        "the cluster was not created within " + Duration.ofNanos(limit)));
                return;
            }
            history.note(new TraceEvent.Built());
            if (!world.isStandby()) {
                world.clients.start();
            }
            if (plan.whileBuilding()) {
                wholeNanos = Math.max(calmNanos, runtime.time().nowNanos());
            } else {
                plan();
            }
        }

        /** The upstream has to be ready before it is cloned. */
        private void make(ExternalPrimary outside) {
            outside.start();
            while (!outside.isReady()) {
                runtime.runUntil(runtime.time().nowNanos() + POLL_INTERVAL.toNanos());
            }
        }

        /** Checks that the parser reads an inventory for this cluster correctly. */
        private void read() {
            new InventoryRoundTrip(settings.bounds(), world.spec)
                    .complaint()
                    .ifPresent(what -> violations.add(new Violation(
                            Invariant.LOSS_WITHIN_RPO, runtime.time().nowNanos(), "inventory check: " + what)));
        }

        /** Repeats the declaration until it is accepted. */
        private void declare() {
            world.orchestrators.execute(new ClusterCommand.Apply(world.spec), answer -> {
                if (answer instanceof CommandAnswer.Accepted) {
                    accepted = true;
                }
            });
            world.time.after(DECLARED_AGAIN, () -> {
                if (!accepted) {
                    declare();
                }
            });
        }

        private void plan() {
            var time = world.time;
            var start = time.nowNanos();
            if (!plan.commands().isEmpty()) {
                planFaults(start, Long.MAX_VALUE);
                return;
            }
            var over = Math.max(settings.faultsUntil().toNanos(), start);
            calmNanos = plan.faults().stream()
                    .mapToLong(fault -> fault.upon().isPresent()
                            ? over
                            : Math.min(start + fault.until().toNanos(), over))
                    .max()
                    .orElse(over);
            if (settings.workload().heavyTails()) {
                planDelays(start, over);
                calmNanos = over;
            }
            wholeNanos = calmNanos;
            planFaults(start, over);
            time.at(over, () -> {
                injection.heal();
                history.note(new TraceEvent.Healed());
                if (hasStorageFaults()) {
                    new StorageOperator(world, false).lookLater();
                } else if (plan.faults().stream()
                        .anyMatch(planned -> planned.fault() instanceof Fault.PromotedByHand)) {
                    new StorageOperator(world, true).lookLater();
                }
            });
        }

        private void planFaults(long start, long over) {
            // Faults with a trigger are armed before others start at the same time.
            for (var fault : plan.faults().stream()
                    .sorted(Comparator.comparing(fault -> fault.upon().isEmpty()))
                    .toList()) {
                var at = start + fault.at().toNanos();
                if (at < over) {
                    world.time.at(at, () -> injection.begin(fault));
                }
            }
        }

        private void planDelays(long startNanos, long overNanos) {
            var span = Duration.ofNanos(Math.min(overNanos - startNanos, PlannedFault.LATEST.toNanos()));
            for (var delay : HeavyTails.draw(new RandomSource(seed).of("heavy tails"), span, plan.faults())) {
                world.time.at(startNanos + delay.at().toNanos(), () -> injection.delay(delay));
            }
        }

        private void awaitRecovery() {
            var length = settings.length().toNanos();
            var limit = length + TIMEOUT.toNanos();
            var now = runtime.time().nowNanos();
            while (now < length || (wholeNanos == now && now < limit)) {
                now = now < length ? Math.min(now + STEP.toNanos(), length) : now + STEP.toNanos();
                runtime.runUntil(now);
                if (!world.isHealthy()) {
                    wholeNanos = now;
                }
            }
        }

        private void end() {
            history.note(new TraceEvent.TrialEnded());
            checkers.end(new WorldFinalState(world, view(), seed % REREAD_EVERY == 0));
        }

        /** Runs only after a trial without violations. Its steps assume small transactions, and no zones. */
        private void tearDown() {
            if (seed % TEARDOWN_EVERY == 0
                    && plan.zones().count() == 0
                    && settings.workload().writeBytesPerSecond() == 0
                    && violations.isEmpty()
                    && !world.isStandby()
                    && world.isHealthy()) {
                new TeardownScenario(runtime, world, seed / TEARDOWN_EVERY % 2 == 0)
                        .complaint()
                        .ifPresent(what -> violations.add(new Violation(
                                Invariant.NO_OPERATION_STUCK,
                                runtime.time().nowNanos(),
                                "after the trial, with no fault active, " + what)));
            }
        }

        private Optional<ClusterView> view() {
            var answer = new ArrayList<ClusterView>();
            world.orchestrators.view(answer::add);
            var limit = runtime.time().nowNanos() + VIEW_TIMEOUT.toNanos();
            while (answer.isEmpty() && runtime.time().nowNanos() < limit) {
                runtime.runUntil(runtime.time().nowNanos() + POLL_INTERVAL.toNanos());
            }
            return answer.stream().findFirst();
        }
    }
}
