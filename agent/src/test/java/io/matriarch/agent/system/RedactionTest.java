package io.matriarch.agent.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedactionTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "STATEMENT:  ALTER ROLE alice PASSWORD 'hush' VALID UNTIL 'infinity'",
                "STATEMENT:  create user alice with encrypted password 'it''s hush'",
                "STATEMENT:  ALTER ROLE alice PASSWORD E'it\\'s hush' LOGIN",
                "STATEMENT:  ALTER ROLE alice PASSWORD $a$hush$a$ LOGIN",
                "ERROR:  unterminated quoted string: PASSWORD 'hush",
                "invalid: host=10.0.0.1 password=hush user=alice",
                "invalid: host=10.0.0.1 password = hush user=alice",
                "cannot connect to postgres://alice:hush@10.0.0.1/db"
            })
    void takesOutWhatIsAPassword(String line) {
        assertThat(Redaction.of(line)).contains("***").doesNotContain("hush");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FATAL:  password authentication failed for user \"alice\"",
                "ERROR:  division by zero",
                "listening on http://10.0.0.1:8008/metrics",
                "2026-01-01 00:00:01.250 UTC [7] alice@app LOG:  it's $1 a 'piece'"
            })
    void leavesEverythingElse(String line) {
        assertThat(Redaction.of(line)).isEqualTo(line);
    }

    @Test
    void keepsWhatStandsBehind() {
        assertThat(Redaction.of("ALTER ROLE alice PASSWORD 'hush' VALID UNTIL 'infinity'"))
                .isEqualTo("ALTER ROLE alice PASSWORD *** VALID UNTIL 'infinity'");
    }

    @Test
    @Timeout(10)
    void aTextOfManyUrlsTakesNoLongerThanAnother() {
        var text = "://:".repeat(500_000);

        assertThat(Redaction.of(text + " ://a:hush@b")).isEqualTo(text + " ://a:***@b");
    }

    @Test
    void masksTheLongestLine() {
        assertThat(Redaction.of("PASSWORD '" + "''a\\'".repeat(50_000))).isEqualTo("PASSWORD ***");
    }
}
