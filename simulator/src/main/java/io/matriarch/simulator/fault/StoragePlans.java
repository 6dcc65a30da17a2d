package io.matriarch.simulator.fault;

import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Plans in which one host's disk loses or damages WAL, mostly just before that WAL is needed. */
final class StoragePlans {
    static final List<FaultKind> KINDS =
            List.of(FaultKind.WAL_DAMAGED, FaultKind.WAL_MISSING, FaultKind.WAL_EMPTIED, FaultKind.OLDER_COPY);

    private static final Duration LEAD_TIME = Duration.ofSeconds(3);
    private static final Duration SHORTEST = Duration.ofMillis(100);
    private static final int UNATTENDED_IN = 4;

    private StoragePlans() {}

    static List<PlannedFault> draw(RandomSource randomSource, Duration window) {
        var draw = new FaultRandom(randomSource.of("plan storage"), true, window);
        var at = draw.moment(LEAD_TIME, LEAD_TIME.multipliedBy(2));
        var faults = new ArrayList<PlannedFault>();
        if (draw.coin()) {
            // The faulty disk may then be the only one to have acknowledged a commit.
            faults.add(new PlannedFault(
                    at.minus(draw.moment(SHORTEST, Duration.ofMillis(1_500))),
                    LEAD_TIME,
                    new Fault.ReplicationBroken(Target.STANDBY)));
        }
        switch (draw.index(5)) {
            case 0, 1 -> {
                faults.add(new PlannedFault(
                        at.minus(draw.moment(SHORTEST, LEAD_TIME)),
                        draw.length(10, 30),
                        new Fault.ReplayPaused(draw.coin() ? Target.CANDIDATE : Target.ALL)));
                faults.add(PlannedFault.at(at, new Fault.WalDamaged(Target.CANDIDATE)));
                faults.add(changeOfPrimary(draw, at));
            }
            case 2 -> {
                faults.add(storageFault(draw, at, Target.CANDIDATE));
                faults.add(changeOfPrimary(draw, at));
            }
            case 3 -> {
                // The primary comes back before it can be replaced.
                faults.add(new PlannedFault(
                        at.minus(SHORTEST),
                        draw.length(5, 20),
                        draw.coin() ? new Fault.Pause() : new Fault.HostCrashed(Target.STANDBY)));
                faults.add(storageFault(draw, at, Target.LEADER));
                faults.add(PlannedFault.at(at.plusMillis(1), new Fault.PostmasterKilled(Target.LEADER)));
            }
            default -> {
                faults.add(storageFault(draw, at, draw.target()));
                faults.add(new PlannedFault(at.plusMillis(1), draw.length(1, 10), new Fault.PowerLost(Target.ALL)));
            }
        }
        var fitted = faults.stream()
                .filter(fault -> fault.at().compareTo(window) < 0)
                .map(fault -> new PlannedFault(
                        fault.at(), Collections.min(List.of(fault.lasts(), window.minus(fault.at()))), fault.fault()))
                .toList();
        return draw.index(UNATTENDED_IN) == 0 ? UnattendedPlans.throughout(fitted, randomSource, window) : fitted;
    }

    /** A fault that takes effect at that time. */
    private static PlannedFault storageFault(FaultRandom draw, Duration at, Target target) {
        var kind = KINDS.get(draw.index(KINDS.size()));
        var fault = FaultParts.build(kind, List.of(target));
        var age = draw.moment(SHORTEST, LEAD_TIME);
        return kind == FaultKind.OLDER_COPY
                ? new PlannedFault(at.minus(age), age, fault)
                : new PlannedFault(at, kind.drawLength(draw), fault);
    }

    private static PlannedFault changeOfPrimary(FaultRandom draw, Duration after) {
        var at = after.plusMillis(1).plus(draw.soon().dividedBy(4));
        return switch (draw.index(5)) {
            case 0 -> PlannedFault.at(at, new Fault.Switchover());
            case 1 -> PlannedFault.at(at, draw.coin() ? new Fault.Switchover() : new Fault.ParametersChanged());
            case 2 -> PlannedFault.at(at, new Fault.PostmasterKilled(Target.LEADER));
            case 3 -> new PlannedFault(at, draw.length(15, 35), new Fault.NodeCutOff(Target.LEADER));
            default -> new PlannedFault(at, draw.length(15, 35), new Fault.HostCrashed(Target.LEADER));
        };
    }
}
