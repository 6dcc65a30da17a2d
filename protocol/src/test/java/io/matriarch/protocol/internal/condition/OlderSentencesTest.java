package io.matriarch.protocol.internal.condition;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.ParameterReport;
import io.matriarch.protocol.agent.SlotReport;
import io.matriarch.protocol.agent.TlsReport;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.ClosedPrimary;
import io.matriarch.protocol.internal.backup.Catalog;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A typed value decides whatever its sentence says, and a sentence of release 0.4.0 gives the same answer without it. */
class OlderSentencesTest {

    @Test
    void aMismatchIsRecognized() {
        var step = UpgradeStep.LINK;
        var files = StepResult.failed(step, "data directory mismatch: base/5/100 is missing");
        var format = StepResult.failed(step, "data directory mismatch: storage format: checksums");

        assertThat(StepResult.mismatch(step, "storage format: a file name").foundOtherFormat())
                .isFalse();
        assertThat(StepResult.otherFormat(step, "checksums").mismatchKind()).contains(DataMismatch.FORMAT);
        assertThat(List.of(files, format)).allMatch(StepResult::foundMismatch);
        assertThat(List.of(files, format))
                .filteredOn(StepResult::foundOtherFormat)
                .containsExactly(format);
        assertThat(StepResult.failed(step, "no space").foundMismatch()).isFalse();
    }

    @Test
    void aLaterTablespaceObstructsEveryHost() {
        var sentence = "a tablespace was created after backup 20260101-000000F began";
        var older = new Catalog(List.of(), List.of(), Optional.empty(), Optional.of(sentence), Optional.empty());

        assertThat(older.obstructsEveryHost()).isTrue();
        assertThat(Catalog.obstructed("reworded", true).obstructsEveryHost()).isTrue();
        assertThat(Catalog.obstructed(sentence, false).obstructsEveryHost()).isFalse();
    }

    @Test
    void anOverrideIsRecognized() {
        var older = altered("ALTER SYSTEM overrides max_connections, work_mem on this instance", Optional.empty());
        var typed = altered("reworded", Optional.of(List.of("max_connections", "work_mem")));

        assertThat(List.of(older, typed.with(SlotReport.NONE).with(TlsReport.NONE)))
                .allMatch(report -> report.keepsOverride("max_connections") && report.keepsOverride("work_mem"))
                .noneMatch(report -> report.keepsOverride("max_wal_senders"));
    }

    private static ParameterReport altered(String sentence, Optional<List<String>> names) {
        return new ParameterReport(
                Optional.empty(),
                new TreeMap<>(),
                List.of(),
                new TreeMap<>(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(List.of(sentence)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                names);
    }

    @Test
    void theTroublesOfAnOlderAgentGetTheCodesThatDecisionsRead() {
        var primary = InstanceId.parse("pg-test-1");
        for (var reached :
                List.of(List.<InstanceId>of(), List.of(InstanceId.parse("pg-test-3"), InstanceId.parse("pg-test-4")))) {
            var closed = new ClosedPrimary(primary, reached);
            assertThat(OlderSentences.condition(closed.sentence())).isEqualTo(closed.condition());
            assertThat(ClosedPrimary.in(List.of(closed.condition()), primary)).contains(closed);
        }
        assertThat(OlderSentences.condition(AgentReport.HANDS_OFF).code()).isEqualTo("hands-off");
        assertThat(OlderSentences.condition("advice: upgrade it").trouble()).isEqualTo("advice: upgrade it");
        assertThat(OlderSentences.condition("pgbouncer-leader exited: no port").subject())
                .isEqualTo("pgbouncer-leader");
        assertThat(OlderSentences.condition("haproxy is not installed (apt)").code())
                .isEqualTo("other");
    }
}
