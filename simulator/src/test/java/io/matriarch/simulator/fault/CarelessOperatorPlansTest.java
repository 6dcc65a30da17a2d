package io.matriarch.simulator.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CarelessOperatorPlansTest {

    private static Stream<FaultPlan> plans(String profile, int seeds) {
        return LongStream.rangeClosed(1, seeds)
                .mapToObj(seed -> Profile.named(profile).draw(seed, 3, 5, Duration.ofSeconds(45)));
    }

    @Test
    void theSeedsOfTheGatePlanEveryCarelessCommand() {
        assertThat(plans("operator", 70)).allMatch(plan -> plan.hasCarelessOperator() && !plan.hasTwoSites());
        assertThat(plans("operator", 70).flatMap(plan -> plan.commands().stream()))
                .containsAll(Stream.of(OperatorCommand.values())
                        .filter(OperatorCommand::isCareless)
                        .filter(command -> command != OperatorCommand.RESTORE_ETCD)
                        .toList());
    }

    @Test
    void otherProfilesPlanNone() {
        assertThat(Stream.concat(plans("operations", 300), plans("sites", 300)))
                .noneMatch(FaultPlan::hasCarelessOperator);
    }

    @Test
    void aStepCannotWaitForAPhase() {
        var reading = PlanFile.read("x.json", """
                {"nodes": 3, "faults": [
                  {"at": "0s", "fault": "command", "name": "one-cluster"},
                  {"at": "1s", "upon": "promoted", "after": "0s", "fault": "keys-deleted"}]}
                """);

        assertThat(reading)
                .isInstanceOfSatisfying(
                        PlanReading.Refused.class,
                        refused -> assertThat(refused.errors())
                                .singleElement()
                                .extracting(PlanError::sentence)
                                .asString()
                                .contains("goes with no upon"));
    }
}
