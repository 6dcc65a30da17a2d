package io.matriarch.simulator.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.invariant.Invariant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SummaryTextTest {

    private final Tally tally = SyntheticTrials.tally(200);

    @Test
    void isReadInTenSeconds() {
        assertThat(lines())
                .hasSizeLessThan(20)
                .allSatisfy(line -> assertThat(line.length()).isLessThan(320));
    }

    @Test
    void endsWithTheVerdict() {
        assertThat(lines().getLast())
                .startsWith("PASS No invariant was violated in 200 trials")
                .contains("pg_rto 30 s is met");
    }

    @Test
    void alignsItsFigures() {
        assertThat(lines())
                .contains("                       p50       p90       p99     p99.9     worst")
                .anyMatch(line -> line.matches("RTO  +\\S+ m?s +\\S+ s +\\S+ s +\\S+ s +\\S+ s"));
    }

    @Test
    void namesSeedsThatFailedAndHowToReplayTheWorst() {
        tally.add(SyntheticTrials.violating(201, Invariant.KEY_BEFORE_PROMOTION, "pg-test-2 was promoted without it"));
        assertThat(lines())
                .anyMatch(line -> line.startsWith("SAFETY invariant 15") && line.contains("seeds 201"))
                .anyMatch(line -> line.contains("matriarch simulate --replay 201"))
                .last()
                .asString()
                .startsWith("FAIL SAFETY VIOLATED");
    }

    @Test
    void saysWhatIsNotCounted() {
        tally.add(SyntheticTrials.with(
                300,
                List.of(),
                List.of(SyntheticTrials.outage("etcd-frozen", 9, 9, 9, 9, Optional.of("etcd had no quorum"))),
                List.of()));
        assertThat(lines()).anyMatch(line -> line.contains("excluded: "));
    }

    @Test
    void listsKnownBugsApartFromLimitsOfTheDesign() {
        var only = new Tally();
        only.add(SyntheticTrials.excusing(1, "1 machine stalled past its lease", 7));
        only.add(SyntheticTrials.excusing(1, "16 standby in quorum mode that connected by itself", 1));
        only.add(SyntheticTrials.excusing(1, "13 a reason that is not classified", 1));
        assertThat(SummaryText.exemptions(only.exemptions()))
                .map(String::strip)
                .containsExactly(
                        "exemptions, known bugs:",
                        "invariant 13, a reason that is not classified: 1 trial",
                        "invariant 16, standby in quorum mode that connected by itself: 1 trial",
                        "exemptions, limits of the design:",
                        "invariant 1, machine stalled past its lease: 1 trial");
    }

    @Test
    void saysFiguresAsPeopleDo() {
        assertThat(Units.millis(498)).isEqualTo("498 ms");
        assertThat(Units.millis(1_234)).isEqualTo("1.23 s");
        assertThat(Units.millis(30_000)).isEqualTo("30 s");
        assertThat(Units.millis(125_000)).isEqualTo("2 min 5 s");
        assertThat(Units.bytes(1_048_576)).isEqualTo("1 MiB");
        assertThat(Units.bytes(12_800)).isEqualTo("12.5 KiB");
        assertThat(Units.counted(1, "trial")).isEqualTo("1 trial");
        assertThat(Units.counted(20_000, "trial")).isEqualTo("20,000 trials");
    }

    private List<String> lines() {
        return SummaryText.of(
                ReportAssembler.ofTrials(SyntheticTrials.facts("single-fault", 200), SyntheticTrials.SETTINGS, tally));
    }
}
