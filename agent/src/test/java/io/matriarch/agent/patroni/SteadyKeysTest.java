package io.matriarch.agent.patroni;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SteadyKeysTest {

    private static final long START = 3L << 24;

    private final SteadyKeys keys = new SteadyKeys();

    @Test
    void anHourOfHeartbeatsChangesAKeyAFewTimes() {
        var values = LongStream.range(0, 3_600)
                .mapToObj(second -> keys.of("member", member("running", START + 240 * second)));
        assertThat(values.distinct()).hasSize(14);
    }

    @Test
    void anyOtherChangeIsShownAtOnceWithTheExactPosition() {
        keys.of("member", member("running", START));
        assertThat(keys.of("member", member("stopped", START + 8))).isEqualTo(member("stopped", START + 8));
        keys.of("member", member("running", START));
        assertThat(keys.of("member", member("running", START).replace("\"timeline\":1", "\"timeline\":2")))
                .contains("\"timeline\":2");
    }

    @Test
    void aNumericTagIsNoPosition() {
        keys.of("member", "{\"tags\":{\"built\":20270101}}");
        assertThat(keys.of("member", "{\"tags\":{\"built\":20270102}}")).contains("20270102");
    }

    private static String member(String state, long position) {
        return "{\"state\":\"%s\",\"xlog_location\":%d,\"timeline\":1}".formatted(state, position);
    }
}
