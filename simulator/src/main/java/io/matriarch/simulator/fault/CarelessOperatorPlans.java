package io.matriarch.simulator.fault;

import static io.matriarch.simulator.fault.OperatorCommand.APPLY;
import static io.matriarch.simulator.fault.OperatorCommand.APPLY_AGAIN;
import static io.matriarch.simulator.fault.OperatorCommand.APPLY_EARLIER;
import static io.matriarch.simulator.fault.OperatorCommand.APPLY_UPSTREAM;

import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Plans of a careless operator: two to four episodes, each a few commands and faults. A quarter of the plans have only ordinary episodes. */
final class CarelessOperatorPlans {
    static final List<FaultKind> KINDS = List.of(
            FaultKind.COMMAND,
            FaultKind.HOST_CRASHED,
            FaultKind.POWER_LOST,
            FaultKind.NODE_CUT_OFF,
            FaultKind.REPLICATION_BROKEN,
            FaultKind.KEYS_DELETED);

    /** Long enough for a failover. */
    private static final int FAILOVER_SECONDS = 16;

    private final FaultRandom draw;
    private final OperatorCommand layout;
    private final List<PlannedFault> steps = new ArrayList<>();
    private Duration at = Duration.ZERO;
    private boolean atB;

    private CarelessOperatorPlans(RandomSource randomSource) {
        draw = new FaultRandom(randomSource.of("plan operator"), true, Duration.ZERO);
        layout = oneOf(
                OperatorCommand.ONE_CLUSTER,
                OperatorCommand.ONE_CLUSTER,
                OperatorCommand.WITH_STANDBY_CLUSTER,
                OperatorCommand.WITH_STANDBY_CLUSTER,
                OperatorCommand.WITH_TWO_SITES);
    }

    static List<PlannedFault> draw(RandomSource randomSource) {
        var plan = new CarelessOperatorPlans(randomSource);
        plan.command(plan.layout, 1);
        var careless = plan.draw.index(4) > 0;
        for (var left = 1 + plan.draw.index(3); left >= 0; left--) {
            if (careless && (left == 0 || plan.draw.coin())) {
                plan.carelessEpisode();
            } else {
                plan.ordinaryEpisode();
            }
            plan.perhaps(4, OperatorCommand.HEAL, 8);
            plan.perhaps(8, OperatorCommand.BACK_UP_JOURNAL, 1);
        }
        return plan.steps;
    }

    private void ordinaryEpisode() {
        if (layout != OperatorCommand.ONE_CLUSTER && draw.index(3) == 0) {
            changeDirection();
            return;
        }
        use(draw.index(3) == 0);
        switch (draw.index(8)) {
            case 0, 1, 2, 3 -> {
                if (draw.coin()) {
                    fault(new Fault.ReplicationBroken(Target.ALL), Duration.ofSeconds(4), 1);
                }
                lose(Target.LEADER, FAILOVER_SECONDS);
            }
            case 4 -> lose(Target.STANDBY, 3);
            case 5 -> command(OperatorCommand.RESTORE, 12);
            default -> command(oneOf(OperatorCommand.SWITCHOVER, OperatorCommand.REINIT, APPLY, APPLY_EARLIER), 6);
        }
    }

    private void changeDirection() {
        use(true);
        command(
                layout == OperatorCommand.WITH_TWO_SITES ? OperatorCommand.SITE_SWITCHOVER : OperatorCommand.PROMOTE,
                8);
    }

    private void carelessEpisode() {
        if (layout == OperatorCommand.WITH_STANDBY_CLUSTER && draw.index(4) == 0) {
            use(false);
            command(OperatorCommand.REBUILD, 15);
            return;
        }
        if (layout == OperatorCommand.WITH_TWO_SITES && draw.index(4) == 0) {
            command(OperatorCommand.SITE_DISASTER, 8);
            return;
        }
        if (layout != OperatorCommand.ONE_CLUSTER && draw.coin()) {
            changeDirection();
            perhaps(3, OperatorCommand.SWITCHOVER, 6);
        } else {
            use(draw.coin());
        }
        if (draw.index(3) > 0) {
            lose(Target.LEADER, oneOf(1, FAILOVER_SECONDS));
        }
        var forgets = oneOf(
                OperatorCommand.REMOVE,
                OperatorCommand.REMOVE,
                OperatorCommand.REMOVE,
                OperatorCommand.RESTORE_JOURNAL,
                OperatorCommand.RESTORE_JOURNAL,
                OperatorCommand.RESTORE_JOURNAL,
                OperatorCommand.EMPTY_JOURNAL,
                OperatorCommand.REMOVE_INSTANCE);
        command(forgets, 1);
        if (draw.index(3) == 0) {
            fault(new Fault.KeysDeleted(), Duration.ZERO, 1);
        }
        perhaps(3, OperatorCommand.HEAL, 1);
        if (draw.index(4) == 0) {
            lose(oneOf(Target.LEADER, Target.STANDBY), 1);
        }
        command(oneOf(APPLY_AGAIN, APPLY_AGAIN, APPLY_AGAIN, APPLY_EARLIER, APPLY_EARLIER, APPLY_UPSTREAM), 15);
        perhaps(3, oneOf(OperatorCommand.FORCE_FAILOVER, OperatorCommand.FOLLOW_ADVICE), 8);
    }

    /** Half of the hosts stay away until the next {@code heal}. */
    private void lose(Target target, int seconds) {
        fault(
                oneOf(new Fault.HostCrashed(target), new Fault.PowerLost(target), new Fault.NodeCutOff(target)),
                draw.coin() ? PlannedFault.LATEST : Duration.ofSeconds(12L + draw.index(20)),
                seconds);
    }

    private void use(boolean b) {
        if (layout != OperatorCommand.ONE_CLUSTER && b != atB) {
            atB = b;
            command(b ? OperatorCommand.USE_B : OperatorCommand.USE_A, 1);
        }
    }

    private void perhaps(int oneIn, OperatorCommand command, int seconds) {
        if (draw.index(oneIn) == 0) {
            command(command, seconds);
        }
    }

    private void command(OperatorCommand command, int seconds) {
        fault(new Fault.Command(command), Duration.ZERO, seconds);
    }

    /** @param seconds until the next step; one time in six that comes after a second */
    private void fault(Fault fault, Duration lasts, int seconds) {
        steps.add(new PlannedFault(at, lasts, fault));
        at = at.plusSeconds(draw.index(6) == 0 ? 1 : seconds);
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[draw.index(choices.length)];
    }
}
