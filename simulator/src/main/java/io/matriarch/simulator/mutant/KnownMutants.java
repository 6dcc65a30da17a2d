package io.matriarch.simulator.mutant;

import java.util.List;
import java.util.stream.Stream;

/** All planted bugs. */
final class KnownMutants {

    private KnownMutants() {}

    static List<Mutant> all() {
        return Stream.of(
                        FencingMutants.all(),
                        WatchdogMutants.all(),
                        ElectionMutants.all(),
                        ProtocolMutants.all(),
                        EvidenceMutants.all(),
                        BackoffMutants.all(),
                        RepairMutants.all(),
                        QuorumMutants.all(),
                        StandbyLagMutants.all(),
                        FailsafeMutants.all(),
                        DeciderMutants.all(),
                        OperationMutants.all(),
                        SiteMutants.all(),
                        DiscardMutants.all(),
                        EveryTrialMutants.all())
                .flatMap(List::stream)
                .toList();
    }

    /** Throws {@link IllegalArgumentException} if there is no such mutant. */
    static Mutant named(String name) {
        return all().stream()
                .filter(mutant -> mutant.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no mutant " + name));
    }
}
