package io.matriarch.simulator.rounds;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.upgrade.UpgradePhase;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RoundPlanTest {

    @Test
    void anyEighteenSeedsInARowCoverEveryOperation() {
        for (var first : List.of(0, 1, 4711)) {
            assertThat(plans(first, 18)).extracting(RoundPlan::scenario).containsExactlyInAnyOrder(Scenario.values());
        }
    }

    @Test
    void theFirstThirtySeedsHaveEveryFaultAndRepeat() {
        assertThat(plans(1, 30))
                .isEqualTo(plans(1, 30))
                .extracting(RoundPlan::fault)
                .contains(RoundPlan.Fault.values());
    }

    @Test
    void everyTriggerIsDrawnAndOccursInAJournal() {
        var types = Stream.of(ClusterEvent.class.getPermittedSubclasses())
                .map(type ->
                        type.getSimpleName().replaceAll("(?<=.)(?=[A-Z])", "-").toLowerCase(Locale.ROOT));
        var phases = Stream.concat(
                Stream.of(UpgradePhase.values()).map(UpgradePhase::name),
                Stream.of(HandoverStep.values()).map(HandoverStep::name));
        var known = Stream.concat(types, phases).toList();
        for (var scenario : Scenario.values()) {
            assertThat(plans(1, 2_000))
                    .filteredOn(plan -> plan.scenario() == scenario)
                    .extracting(RoundPlan::trigger)
                    .hasSameElementsAs(scenario.triggers)
                    .isSubsetOf(known);
        }
    }

    @Test
    void whatTheMachineLacksIsLeftOutAndNamed() {
        var bare = new Software(new TreeMap<>(Map.of(15, Path.of("15"))), false);
        assertThat(List.of(Scenario.RESTORE, Scenario.BACKUP, Scenario.UPGRADE_CANCEL))
                .noneMatch(bare::canRun);
        assertThat(String.join("\n", bare.leftOut())).contains("pgBackRest is not installed", "only PostgreSQL 15");

        var full = new Software(new TreeMap<>(Map.of(15, Path.of("15"), 18, Path.of("18"))), true);
        assertThat(Scenario.values()).allMatch(full::canRun);
        assertThat(full.hasBackups(Scenario.UPGRADE)).isFalse();
        assertThat(String.join("\n", full.leftOut())).contains("backups during major upgrades");
    }

    private static List<RoundPlan> plans(long first, int count) {
        return LongStream.range(first, first + count).mapToObj(RoundPlan::of).toList();
    }
}
