package io.matriarch.protocol.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoggedZonesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "12:00:00.123 UTC",
                "14:00:00.123 CEST",
                "17:45:00.123 +0545",
                "09:00:00.123 -03",
                "12:00:00.123+00"
            })
    void aTargetMayBeCopiedFromTheLog(String time) {
        assertThat(RecoveryTarget.parse("time", Optional.of("2026-07-01 " + time)))
                .isEqualTo(new RecoveryTarget.Moment(Instant.parse("2026-07-01T12:00:00.123Z")));
    }

    @Test
    void anAmbiguousZoneIsRefused() {
        assertThatThrownBy(() -> RecoveryTarget.parse("time", Optional.of("2026-07-01 12:00:00 CST")))
                .hasMessageContaining("ambiguous");
    }
}
