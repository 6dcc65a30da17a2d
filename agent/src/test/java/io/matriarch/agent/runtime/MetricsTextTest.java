package io.matriarch.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class MetricsTextTest {

    @Test
    void aLabelStaysText() {
        var text = new MetricsText();
        text.family("size", "gauge", "Of a log.");
        text.sample(Map.of("path", "a\"b\\c\n"), 7);

        assertThat(text).hasToString("""
                # HELP size Of a log.
                # TYPE size gauge
                size{path="a\\"b\\\\c\\n"} 7
                """);
    }
}
