package io.matriarch.agent.pgbouncer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionQueueTest {
    /** Each look is the seconds waited, the connections in use, and those being opened. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            session     | 1 90 0, 2 90 0          | true
            session     | 1 0 0, 2 0 0            | true
            session     | 9 90 0                  | false
            session     | 5 10 0, 6 60 0          | false
            session     | 5 10 1, 6 10 1          | false
            session     | 1 90 0, 0 90 0, 1 90 0  | false
            transaction | 5 64 0, 6 64 0          | false
            """)
    void aPoolIsFullIfItWasNotServedAtTwoLooks(String mode, String looks, boolean isFull) {
        var queue = new SessionQueue();
        var full = false;
        for (var look : looks.split(", ", -1)) {
            var numbers = look.split(" ", -1);
            var pool =
                    Map.of("pool_mode", mode, "maxwait", numbers[0], "sv_active", numbers[1], "sv_login", numbers[2]);
            full = queue.full(List.of(new TreeMap<>(pool))).isPresent();
        }

        assertThat(full).isEqualTo(isFull);
    }
}
