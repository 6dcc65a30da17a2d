package io.matriarch.app.cli.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditGapsTest {

    @Test
    void namesTheEventsThatAreMissingWhateverTheOrder() throws IOException {
        var gaps = new AuditGaps();
        for (var sequence : List.of(1, 3, 2, 5, 9, 10)) {
            gaps.add(("{\"cluster\":\"pg-a\",\"sequence\":" + sequence + "}").getBytes(StandardCharsets.UTF_8));
        }
        gaps.add("{\"token\":\"alice\",\"sequence\":4}".getBytes(StandardCharsets.UTF_8));

        assertThat(gaps.gaps())
                .map(AuditGaps.Gap::sentence)
                .containsExactly("event 4 of pg-a is missing", "events 6 to 8 of pg-a are missing");
    }
}
