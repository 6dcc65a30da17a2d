package io.matriarch.simulator.trial;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.protocol.upgrade.UpgradeStep;
import io.matriarch.simulator.check.Checkers;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.sla.Outage;
import io.matriarch.simulator.sla.Outages;
import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A trial of operations, from the first command on. The cluster has to accept writes again and end its operations while the hosts that are lost for
 * good stay away. Then those come back too, and it has to become whole.
 */
final class OperationRun {
    private static final Duration STEP = Duration.ofSeconds(2);
    private static final Duration QUIET = Duration.ofSeconds(10);
    /** As in other trials: a standby checks its replication slots once a minute. */
    private static final Duration AFTER_HEALING = Duration.ofSeconds(60);
    /** As in other trials: an agent pauses longer after each failed clone. */
    private static final Duration LONGEST_RETRY = Duration.ofMinutes(5);

    private static final int MOST_ROUNDS = 10;

    private final AkkaRuntime runtime;
    private final World world;
    private final FaultInjector injection;
    private final Checkers checkers;
    private final Consumer<Violation> sink;
    private final SimulatedOperator operator;
    private final ExitOperator exits;
    private final LostHostRule rule;
    private long writtenNanos;
    private long disturbedNanos;
    /** Whether a release has said that an operator has to finish it. */
    private boolean leftToOperator;
    /** Whether the journal says that an upgrade has not cleaned up. */
    private boolean filesLeft;

    private final Set<String> reported = new TreeSet<>();

    OperationRun(
            AkkaRuntime runtime,
            World world,
            FaultInjector injection,
            Checkers checkers,
            long seed,
            Consumer<Violation> sink) {
        this.runtime = runtime;
        this.world = world;
        this.injection = injection;
        this.checkers = checkers;
        this.sink = sink;
        operator = new SimulatedOperator(runtime, world);
        exits = new ExitOperator(operator, world, new RandomSource(seed).of("exits"), this::stuck);
        rule = new LostHostRule(world);
    }

    void run(FaultPlan plan) {
        world.history.listen(rule);
        world.history.listen(this::hear);
        pass(plan.faults().getLast().at());
        attend();
        rule.helped();
        injection.heal();
        if (!isRemoved()) {
            makeWhole();
            operator.runUntil(LONGEST_RETRY, world::isHealthy);
        }
        world.history.note(new TraceEvent.Healed());
        pass(isRemoved() ? STEP : AFTER_HEALING);
    }

    private void hear(long atNanos, TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.WriteAcknowledged write when !write.local() -> writtenNanos = atNanos;
            case TraceEvent.FaultBegan _, TraceEvent.FaultEnded _ -> disturbedNanos = atNanos;
            case TraceEvent.EventPersisted(var _, var _, var _, HandoverProgressed step) ->
                leftToOperator |= step.instance().isPresent() && step.problem().isPresent();
            case TraceEvent.EventPersisted(var _, var _, var _, ClusterRemovalStarted _) -> rule.helped();
            case TraceEvent.CommandAnswered(ClusterCommand.RemoveCluster _, var accepted, var _) ->
                leftToOperator |= accepted;
            case TraceEvent.EventPersisted(var _, var _, var _, MajorUpgradeStepEnded step) ->
                filesLeft |= step.result().step() == UpgradeStep.CLEAN
                        && step.result().failure().isPresent();
            case TraceEvent.EventPersisted(var _, var _, var _, MajorUpgradeAdvanced next) ->
                filesLeft |= next.summary().contains("directories stay");
            default -> {}
        }
    }

    /** O4: the exits that are offered lead to writes and end every operation, if a data directory survives. */
    private void attend() {
        for (var round = 0; round < MOST_ROUNDS; round++) {
            if (settles()) {
                return;
            }
            if (round == 0 && !isServing() && !isRemoved() && rule.applies()) {
                rule.exemption()
                        .ifPresentOrElse(
                                why -> checkers.exempt(Invariant.OUTAGE_WITHIN_RTO, why),
                                () -> violated(
                                        Invariant.OUTAGE_WITHIN_RTO,
                                        "O3: writes need an operator in %s, with at most one host lost"
                                                .formatted(exits.running())));
            }
            rule.helped();
            if (!isRemoved()
                    && (world.patroni.isInCharge()
                            ? world.state().handover().isEmpty()
                            : !hasSurvivingData() && !hasDataAside())) {
                return;
            }
            if (!exits.takeOne()) {
                break;
            }
            leftToOperator = true;
        }
        stuck("O4: no exit %s in %s".formatted(isServing() ? "ends the wait" : "leads to writes", exits.running()));
    }

    /** Waits as long as one lost host may cost, counted from the last fault or command of the plan. */
    private boolean settles() {
        disturbedNanos = now();
        while (!hasPassed(rule.limit().multipliedBy(2), disturbedNanos)
                && !hasPassed(rule.limit(), Math.max(disturbedNanos, writtenNanos))) {
            pass(STEP);

            if (injection.isBusy()) {
                disturbedNanos = now();
            } else if (hasPassed(QUIET, disturbedNanos)) {
                exits.look();
                if (finishesOwnWork()) {
                    rule.helped();
                    disturbedNanos = now();
                } else if (exits.areAtRest() && (isServing() || isRemoved())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The operator ends a pause of the plan, and does by hand what a release has left to do. */
    private boolean finishesOwnWork() {
        var state = world.state();
        if (isReleased() && !world.patroni.isInCharge()) {
            if (!leftToOperator) {
                stuck("O3: neither Patroni nor Matriarch manages the cluster");
            }
            world.patroni.completeByHand();
            return true;
        }
        return state.lifecycle() == Lifecycle.MANAGED
                && state.paused()
                && state.handover().isEmpty()
                && operator.answerTo(new ClusterCommand.Resume()) instanceof CommandAnswer.Accepted;
    }

    /** O2: with every host back, nothing is left over. A released cluster is adopted again, and a removed member is added again. */
    private void makeWhole() {
        attend();
        if (isReleased()) {
            operator.within(rule.limit(), "Patroni has a whole cluster", world::isHealthy)
                    .or(() -> operator.accepted(new ClusterCommand.Adopt(world.spec, true)))
                    .ifPresent(this::stuck);
            attend();
        }
        if (world.state()
                .majorUpgrade()
                .filter(upgrade -> upgrade.phase() == UpgradePhase.UNCONFIRMED)
                .isPresent()) {
            operator.accepted(new ClusterCommand.UpgradeMajor(new UpgradeRequest.Confirm()))
                    .ifPresent(this::stuck);
            attend();
        }

        for (var member : world.spec.instances()) {
            var node = world.node(member.id());
            if (world.state().instance(member.id()).isEmpty()) {
                // Its data may be of the other major version.
                injection.happen(PlannedFault.at(Duration.ZERO, new Fault.DataLost(Target.STANDBY)), List.of(node));
                operator.accepted(new ClusterCommand.AddInstance(member)).ifPresent(this::stuck);
            } else if (node.postgres().files().hasLeftovers() && !filesLeft) {
                stuck("O2: the upgrade has left files on " + member.id());
            }
        }
    }

    /** Names the phase in the outages after one lost host, and holds them to the limit. */
    List<Outage> classify(List<Outage> outages) {
        return outages.stream()
                .map(outage -> rule.phaseOf(outage)
                        .map(phase -> inPhase(outage, phase))
                        .orElse(outage))
                .toList();
    }

    private Outage inPhase(Outage outage, String phase) {
        if (outage.total().compareTo(rule.limit()) > 0) {
            rule.exemptionAt(outage.beganNanos() + outage.total().toNanos())
                    .ifPresentOrElse(
                            why -> checkers.exempt(Invariant.OUTAGE_WITHIN_RTO, why),
                            () -> violated(
                                    Invariant.OUTAGE_WITHIN_RTO,
                                    "O3: one host lost in %s stopped writes for %d s"
                                            .formatted(phase, outage.total().toSeconds())));
        }
        return outage.withExcluded(Optional.of(Outages.ONE_HOST_LOST + phase));
    }

    private boolean hasSurvivingData() {
        return world.state().instances().keySet().stream()
                .map(world::node)
                .anyMatch(node -> node.isUp() && node.postgres().hasData());
    }

    private boolean isRemoved() {
        return world.state().removal().isPresent();
    }

    private boolean isReleased() {
        return world.state().lifecycle() != Lifecycle.MANAGED && !isRemoved();
    }

    private boolean isServing() {
        return !hasPassed(STEP, writtenNanos);
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return now() - sinceNanos >= time.toNanos();
    }

    private long now() {
        return world.time.nowNanos();
    }

    private void pass(Duration time) {
        runtime.runUntil(now() + time.toNanos());
    }

    private void stuck(String what) {
        violated(Invariant.NO_OPERATION_STUCK, what);
    }

    private void violated(Invariant invariant, String what) {
        if (reported.add(what)) {
            sink.accept(new Violation(invariant, now(), what));
        }
    }

    private boolean hasDataAside() {
        return world.state()
                        .majorUpgrade()
                        .filter(MajorUpgrade::awaitsFirstClone)
                        .isPresent()
                && world.all().stream()
                        .anyMatch(node -> node.isUp()
                                && world.state().instance(node.instance()).isPresent()
                                && node.postgres().files().hasRolledBackData());
    }
}
