package io.matriarch.simulator.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.html.ReportPage;
import io.matriarch.simulator.sla.Disruptions;
import io.matriarch.simulator.sla.Loss;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LossAndFailoversAreShownTest {

    private final Tally tally = new Tally();

    private Report report() {
        return ReportAssembler.ofTrials(
                SyntheticTrials.facts("swarm", tally.trials()), SyntheticTrials.SETTINGS, tally);
    }

    private void lose(long bytes, Optional<String> exemption) {
        tally.add(SyntheticTrials.with(
                1, List.of(), List.of(), List.of(new Loss("node-cut-off", 1, bytes, 3, exemption))));
    }

    @Test
    void aLossUnderAnExemptionIsShownAndPgRpoIsNotSaidToHold() {
        lose(3 << 19, Optional.of("written between two checks"));
        var report = report();
        assertThat(report.exitCode()).isZero();
        assertThat(report.verdict())
                .contains(
                        "known bugs in 0 trials, limits of the design in 1 trial",
                        "worst 1.5 MiB; pg_rpo 1 MiB is exceeded by 512 KiB")
                .doesNotContain("is met with", "No invariant was violated in 1 trial of profile swarm.");
        assertThat(report.exemptions().designLimits())
                .containsExactly(new Report.ExemptionRow(6, "written between two checks", 1, 1, 3 << 19));
        assertThat(SummaryText.of(report))
                .anyMatch(line -> line.startsWith("EXEMPT  RPO, worst: 1.5 MiB"))
                .anyMatch(line -> line.matches("RPO .*1.5 MiB   with data loss: 1 time"));
        assertThat(ReportPage.write(report))
                .contains("Distribution of RPO", "maximum 1.5 MiB", "6: written between two checks");
    }

    @Test
    void aLossWithoutAnExemptionFailsTheRun() {
        lose(2 << 20, Optional.empty());
        assertThat(report().exitCode()).isOne();
        assertThat(report().verdict()).contains("pg_rpo 1 MiB is missed by 1 MiB");
    }

    @Test
    void needlessFailoversAndJournalEventsAreSummedUp() {
        tally.add(SyntheticTrials.busy(1, new Disruptions(0, 0, 4)));
        assertThat(report().exitCode()).isZero();
        tally.add(SyntheticTrials.busy(2, new Disruptions(1, 2, 9)));
        var report = report();
        assertThat(report.exitCode()).isOne();
        assertThat(report.needlessFailovers()).contains(new Report.NeedlessFailovers(2, 1, 1, 2, 13, 9));
        assertThat(SummaryText.of(report))
                .anyMatch(line -> line.startsWith("MISSED  needless failovers: in 1 of 2 trials"))
                .anyMatch(line -> line.endsWith("13, at most 9 in one trial"));
        assertThat(ReportPage.write(report)).contains("Needless failovers", "changes of primary");
    }
}
