package io.matriarch.agent.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.directory.ControlFile;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class WalSurveyTest {
    private static WalSurvey endingTooEarly(boolean isKnownFormat) {
        var start = new Lsn(1_000);
        var control = new ControlFile(
                new SystemIdentifier("7"),
                "in production",
                start,
                start,
                new Timeline(1),
                Optional.empty(),
                Optional.empty(),
                16 << 20,
                new TreeMap<>());
        var run = new WalRecords.Run(new Lsn(2_000), new Lsn(2_000), false);
        return new WalSurvey(control, false, start, run, new Lsn(3_000), Optional.empty(), isKnownFormat);
    }

    @Test
    void onlyWalOfAKnownVersionIsJudgedDamaged() {
        assertThat(endingTooEarly(true).damage()).isPresent();
        assertThat(endingTooEarly(false).damage()).isEmpty();
        assertThat(endingTooEarly(false).isWhole()).isFalse();
    }
}
