package io.matriarch.agent.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.config.SiteAdvertisement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SiteQueryTest {

    private static final String RELEASED = "pg-b 1,standby 6432 - 0a0a true false";

    private final List<String> mismatches = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    @Test
    void aSiteWithoutAMonitoringPasswordIsNoDifference() {
        compareWith(" true 1111 -");

        assertThat(mismatches).isEmpty();
        assertThat(warnings).isEmpty();
    }

    @Test
    void onlyAnOlderPgbouncerPreventsTheSwitch() {
        compareWith(" false 3333 4444");

        assertThat(mismatches).singleElement().asString().contains("1.21");
        assertThat(String.join("; ", warnings)).contains("pool modes", "pg_monitor_password");
    }

    @Test
    void anEarlierReleaseIsStillSwitchedTo() {
        compareWith("");

        assertThat(mismatches).isEmpty();
        assertThat(warnings).singleElement().asString().contains("earlier release");
    }

    private void compareWith(String traits) {
        SiteQuery.compareTraits(
                SiteAdvertisement.parse(RELEASED + " true 1111 2222").orElseThrow(),
                SiteAdvertisement.parse(RELEASED + traits).orElseThrow(),
                mismatches,
                warnings);
    }
}
