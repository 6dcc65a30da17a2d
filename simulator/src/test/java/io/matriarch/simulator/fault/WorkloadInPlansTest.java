package io.matriarch.simulator.fault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WorkloadInPlansTest {

    private static PlanReading read(String settings) {
        return PlanFile.read("x.json", "{\"settings\": {%s}, \"nodes\": 3, \"faults\": []}".formatted(settings));
    }

    private static StoredPlan plan(PlanReading reading) {
        assertThat(reading).isInstanceOf(PlanReading.Read.class);
        return ((PlanReading.Read) reading).plan();
    }

    @Test
    void isReadAndWrittenBack() {
        var plan = plan(read("\"write_rate\": 500000, \"local_client\": true"));
        assertThat(plan.workload()).contains(new Workload(500_000, true, false));
        assertThat(plan(PlanFile.read("x.json", PlanFile.write(plan)))).isEqualTo(plan);
    }

    @Test
    void mayBeLeftOut() {
        assertThat(plan(read("\"pg_rpo\": 0")).workload()).isEmpty();
    }

    @Test
    void isRefusedOutOfRange() {
        assertThat(read("\"write_rate\": 33554433, \"heavy_tails\": 1"))
                .isInstanceOfSatisfying(
                        PlanReading.Refused.class,
                        refused -> assertThat(refused.errors())
                                .extracting(PlanError::path)
                                .containsExactlyInAnyOrder("settings.write_rate", "settings.heavy_tails"));
    }
}
