package io.matriarch.agent.postmaster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerLogTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-01 00:00:00.000 UTC [7] FATAL:  could not start WAL streaming: slot \"a\" is gone\n",
                "2026-01-01 00:00:00.000 UTC,,,7,,6.1,1,,2026-01-01 00:00:00 UTC,,0,FATAL,08P01,\"could not start WAL streaming: slot \"\"a\"\" is gone\",,,\n",
                "{\"pid\":7,\"error_severity\":\"FATAL\",\"state_code\":\"08P01\",\"message\":\"could not start WAL streaming: slot \\\"a\\\" is gone\",\"query_id\":0}\n"
            })
    void readsEachFormat(String line) {
        assertThat(ServerLog.lastError(line)).contains("FATAL: could not start WAL streaming: slot \"a\" is gone");
    }

    @Test
    void skipsErrorsOfClients() {
        assertThat(ServerLog.lastError("""
                [7] FATAL:  the database system is in recovery mode
                [8] app@app FATAL:  password authentication failed for user "app"
                """)).isEmpty();
    }
}
