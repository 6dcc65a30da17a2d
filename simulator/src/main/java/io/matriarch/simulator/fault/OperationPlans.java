package io.matriarch.simulator.fault;

import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Plans of one operation, with faults and other commands at its phases. */
final class OperationPlans {
    private static final List<FaultKind> TEMPORARY = List.of(
            FaultKind.HOST_CRASHED,
            FaultKind.POWER_LOST,
            FaultKind.NODE_CUT_OFF,
            FaultKind.CUT_FROM_ORCHESTRATORS,
            FaultKind.CUT_FROM_ETCD,
            FaultKind.AGENT_KILLED,
            FaultKind.POSTMASTER_KILLED,
            FaultKind.STEP_FAILS,
            FaultKind.ORCHESTRATOR_CRASHED,
            FaultKind.ORCHESTRATOR_CRASHED_AFTER_PERSIST,
            FaultKind.ORCHESTRATORS_DOWN);

    static final List<FaultKind> KINDS = Stream.concat(
                    TEMPORARY.stream(), Stream.of(FaultKind.COMMAND, FaultKind.ORCHESTRATORS_BACK))
            .toList();

    /** A new cluster has its synchronous standbys by then. */
    private static final Duration START = Duration.ofSeconds(8);

    private static final List<Target> HOSTS = List.of(Target.LEADER, Target.CANDIDATE, Target.STANDBY);
    private static final List<Moment> ROLLOUT = List.of(
            Moment.ROLLOUT_STARTED, Moment.TASK_STARTED, Moment.TASK_COMPLETED, Moment.DECIDED, Moment.HANDED_OVER);

    private static final List<OperatorCommand> JOBS =
            List.of(OperatorCommand.CHECK, OperatorCommand.DRILL, OperatorCommand.BRANCH);

    private final FaultRandom draw;
    private final List<PlannedFault> faults = new ArrayList<>();

    private OperationPlans(RandomSource randomSource) {
        draw = new FaultRandom(randomSource.of("plan operations"), true, Duration.ZERO);
    }

    static List<PlannedFault> draw(RandomSource randomSource) {
        var plan = new OperationPlans(randomSource);
        var phases = plan.operation();
        plan.disturb(phases);
        plan.addJob(new FaultRandom(randomSource.of("plan jobs"), true, Duration.ZERO), phases);
        return plan.faults;
    }

    /** A job runs beside any operation. It has random numbers of its own, so that it changes nothing else of a seed's plan. */
    private void addJob(FaultRandom own, List<Moment> phases) {
        if (own.index(6) == 0) {
            add(
                    new Fault.Command(JOBS.get(own.index(JOBS.size()))),
                    Duration.ZERO,
                    new FaultTrigger(phases.get(own.index(phases.size())), own.soon()));
        }
    }

    /** Two rounds, so that most trials go there and back. The trial draws their faults. */
    static List<PlannedFault> ofSites(RandomSource randomSource) {
        var random = randomSource.of("plan sites");
        var all = Stream.concat(
                        Stream.of(OperatorCommand.SITE_SWITCHOVER),
                        Stream.of(OperatorCommand.values()).filter(OperatorCommand::needsTwoSites))
                .toList();
        return Stream.of(1, 2)
                .map(round -> PlannedFault.at(
                        Duration.ofSeconds(round), new Fault.Command(all.get(random.nextInt(all.size())))))
                .toList();
    }

    static Fault anyCommand(FaultRandom draw) {
        var all = Stream.of(OperatorCommand.values())
                .filter(command -> !JOBS.contains(command) && !command.needsTwoSites() && !command.isCareless())
                .filter(command -> command != OperatorCommand.NAMED_FAILOVER)
                .toList();
        return new Fault.Command(all.get(draw.index(all.size())));
    }

    /** Plans its commands, and returns the phases to disturb. */
    private List<Moment> operation() {
        return switch (draw.index(16)) {
            case 0, 1 ->
                begin(
                        List.of(Moment.TASK_STARTED),
                        OperatorCommand.RESTART_PRIMARY,
                        OperatorCommand.RESTART_STANDBY,
                        OperatorCommand.REINIT,
                        OperatorCommand.BACKUP,
                        OperatorCommand.RESTORE,
                        OperatorCommand.REMOVE_INSTANCE,
                        OperatorCommand.REMOVE_INSTANCE_WITH_DATA);
            case 2 -> begin(ROLLOUT, OperatorCommand.APPLY, OperatorCommand.ROLLING_RESTART);
            case 3 -> begin(List.of(Moment.ROTATION_STARTED, Moment.PASSWORDS_DISTRIBUTED), OperatorCommand.ROTATE);
            case 4 ->
                draw.coin()
                        ? begin(
                                List.of(Moment.SCHEDULE_CREATED, Moment.SCHEDULE_TRIGGERED),
                                OperatorCommand.SCHEDULE_SWITCHOVER,
                                OperatorCommand.SCHEDULE_RESTART)
                        : begin(
                                List.of(Moment.REMOVAL_STARTED),
                                OperatorCommand.REMOVE,
                                OperatorCommand.REMOVE_WITH_DATA);
            case 5, 6, 7 ->
                begin(Moment.range(Moment.HANDOVER_INSTALL, Moment.HANDOVER_DROP_SLOTS), OperatorCommand.ADOPT);
            case 8, 9 ->
                both(
                        OperatorCommand.ADOPT,
                        later(Moment.HANDOVER_ENDED),
                        OperatorCommand.RELEASE,
                        Moment.range(Moment.HANDOVER_SUSPEND, Moment.HANDOVER_RESUME_PATRONI));
            case 10 ->
                begin(
                        Moment.range(Moment.UPGRADE_CHECKING, Moment.UPGRADE_ANALYZING),
                        OperatorCommand.UPGRADE_NO_FALLBACK);
            case 11, 12 ->
                both(
                        OperatorCommand.UPGRADE,
                        later(Moment.UPGRADE_UNCONFIRMED),
                        OperatorCommand.CONFIRM,
                        Moment.range(Moment.UPGRADE_CHECKING, Moment.UPGRADE_CONFIRMING));
            case 13 ->
                both(
                        OperatorCommand.UPGRADE,
                        during(List.of(Moment.UPGRADE_UPGRADING, Moment.UPGRADE_LINKING)),
                        OperatorCommand.ABORT,
                        List.of(Moment.UPGRADE_ABORTING, Moment.UPGRADE_RESTARTING, Moment.UPGRADE_CLOSING));
            default ->
                both(
                        OperatorCommand.UPGRADE,
                        later(Moment.UPGRADE_UNCONFIRMED),
                        OperatorCommand.ROLLBACK,
                        Moment.range(Moment.UPGRADE_ROLLING_BACK, Moment.UPGRADE_CLOSING));
        };
    }

    private List<Moment> begin(List<Moment> phases, OperatorCommand... choice) {
        faults.add(PlannedFault.at(START, new Fault.Command(oneOf(List.of(choice)))));
        return phases;
    }

    private List<Moment> both(OperatorCommand first, FaultTrigger cue, OperatorCommand second, List<Moment> phases) {
        faults.add(PlannedFault.at(START, new Fault.Command(first)));
        add(new Fault.Command(second), Duration.ZERO, cue);
        return phases;
    }

    private void disturb(List<Moment> phases) {
        var cue = during(phases);
        switch (draw.index(8)) {
            case 0, 1, 2 -> add(new Fault.HostCrashed(oneOf(HOSTS)), PlannedFault.LATEST, cue);
            case 3 -> {
                var spared = oneOf(HOSTS);
                HOSTS.stream()
                        .filter(host -> host != spared)
                        .forEach(host -> add(
                                new Fault.HostCrashed(host),
                                draw.index(4) == 0 ? draw.length(15, 40) : PlannedFault.LATEST,
                                draw.coin() ? cue : during(phases)));
            }
            case 4 -> {
                addTemporary(cue);
                addTemporary(during(phases));
            }
            default -> addTemporary(cue);
        }
        for (var left = draw.coin() ? 0 : 1 + draw.index(3); left > 0; left--) {
            add(anyCommand(draw), Duration.ZERO, new FaultTrigger(oneOf(phases), draw.soon()));
        }
        if (draw.index(4) == 0) {
            // Ends nothing, and makes the agents start at boot and watch the decider key.
            faults.add(PlannedFault.at(Duration.ZERO, new Fault.OrchestratorsBack()));
        }
    }

    private void addTemporary(FaultTrigger cue) {
        var kind = oneOf(TEMPORARY);
        add(kind.draw(draw), kind.drawLength(draw), cue);
    }

    private void add(Fault fault, Duration lasts, FaultTrigger cue) {
        faults.add(new PlannedFault(START, lasts, fault).upon(cue));
    }

    /** Often at once, because some phases last only milliseconds. */
    private FaultTrigger during(List<Moment> phases) {
        var phase = oneOf(phases);
        var after = draw.trigger().after();
        return new FaultTrigger(phase, after.toMillis() < 2 ? Duration.ZERO : after);
    }

    private FaultTrigger later(Moment moment) {
        return new FaultTrigger(moment, draw.moment(Duration.ofSeconds(2), Duration.ofSeconds(8)));
    }

    private <T> T oneOf(List<T> choice) {
        return choice.get(draw.index(choice.size()));
    }
}
