package io.matriarch.agent.patroni;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class PatroniKeysTest {

    @Test
    void readHistoryFilesAsPatroniDoes() {
        var history = PatroniKeys.history("""
                1\t0/1870000\tno recovery target specified

                # a comment
                2\t0/3000148\tat restore point "x y"
                """);
        assertThat(history.toString())
                .isEqualTo(
                        "[[1,25624576,\"no recovery target specified\"],[2,50331976,\"at restore point \\\"x y\\\"\"]]");
    }

    @Test
    void takeNoHistoryFromSomethingElse() {
        assertThat(PatroniKeys.history("nonsense").isEmpty()).isTrue();
        assertThat(PatroniKeys.history("").isEmpty()).isTrue();
    }

    @Test
    void theHistorySaysWhoLedNextAndSinceWhen() throws Exception {
        var history =
                PatroniKeys.history("1\t0/10\tno recovery target specified\n2\t0/20\tno recovery target specified\n");
        var told = new ObjectMapper()
                .readTree("[[1,16,\"no recovery target specified\",\"2026-01-01T00:00:00Z\",\"pg-test-2\"]]");
        assertThat(PatroniKeys.succeeded(
                                history, told, InstanceId.parse("pg-test-1").value(), Instant.EPOCH)
                        .toString())
                .isEqualTo("[[1,16,\"no recovery target specified\",\"2026-01-01T00:00:00Z\",\"pg-test-2\"],"
                        + "[2,32,\"no recovery target specified\",\"1970-01-01T00:00:00Z\",\"pg-test-1\"]]");
    }
}
