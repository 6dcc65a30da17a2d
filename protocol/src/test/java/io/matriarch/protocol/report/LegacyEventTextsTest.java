package io.matriarch.protocol.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.upgrade.DataMismatch;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A typed value decides whatever its sentence says, and a sentence that 0.4.0 has stored gives the same answer without it. */
class LegacyEventTextsTest {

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

        assertThat(BackupCatalog.obstructed("reworded", true).obstructsEveryHost())
                .isTrue();
        assertThat(BackupCatalog.obstructed(sentence, false).obstructsEveryHost())
                .isFalse();
    }

    @Test
    void anOverrideIsRecognized() {
        var typed = altered("reworded", Optional.of(List.of("max_connections", "work_mem")));

        assertThat(List.of(typed, typed.with(SlotReport.NONE).with(TlsReport.NONE)))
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
    void aClosedPrimaryIsReadFromItsCondition() {
        var primary = InstanceId.parse("pg-test-1");
        for (var reached :
                List.of(List.<InstanceId>of(), List.of(InstanceId.parse("pg-test-3"), InstanceId.parse("pg-test-4")))) {
            var closed = new ClosedPrimary(primary, reached);

            assertThat(ClosedPrimary.in(List.of(closed.condition()), primary)).contains(closed);
        }
    }
}
