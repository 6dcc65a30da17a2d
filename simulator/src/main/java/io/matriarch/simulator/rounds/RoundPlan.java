package io.matriarch.simulator.rounds;

import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * What a seed decides. Consecutive seeds take the operations in turn, so that a short run covers all of them.
 *
 * @param delay from the trigger's event to the fault
 */
record RoundPlan(long seed, Scenario scenario, String trigger, Duration delay, Fault fault, Victim victim) {

    enum Fault {
        HOST_CRASHED,
        HOST_CUT,
        AGENT_KILLED,
        POSTMASTER_KILLED,
        ORCHESTRATOR_KILLED,
        ABORT;

        boolean losesHost() {
            return this == HOST_CRASHED || this == HOST_CUT;
        }
    }

    /** By the roles at the start of the round. */
    enum Victim {
        PRIMARY,
        /** The standby that the command names: the one to rebuild, the candidate, the fallback. */
        SUBJECT,
        STANDBY
    }

    static RoundPlan of(long seed) {
        var scenarios = List.of(Scenario.values());
        var scenario = scenarios.get(Math.floorMod(seed - 1, scenarios.size()));
        var random = new RandomSource(seed).of("operations");
        var faults = new ArrayList<>(List.of(Fault.values()));
        faults.addAll(List.of(Fault.HOST_CRASHED, Fault.HOST_CUT));
        if (scenario == Scenario.ADD) {
            // A new member's clone is no operation that could be aborted.
            faults.remove(Fault.ABORT);
        }
        var victims =
                List.of(Victim.PRIMARY, Victim.PRIMARY, Victim.PRIMARY, Victim.SUBJECT, Victim.SUBJECT, Victim.STANDBY);
        return new RoundPlan(
                seed,
                scenario,
                scenario.triggers.get(random.nextInt(scenario.triggers.size())),
                Duration.ofMillis(random.nextInt(scenario.delayMillis + 1)),
                faults.get(random.nextInt(faults.size())),
                victims.get(random.nextInt(victims.size())));
    }
}
