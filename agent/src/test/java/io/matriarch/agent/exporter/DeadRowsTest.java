package io.matriarch.agent.exporter;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.sql.Sql;
import org.junit.jupiter.api.Test;

final class DeadRowsTest {

    @Test
    void aFailedCheckLeavesOneDatabaseOutAndDoesNotEndTheReading() {
        try (var server = new Sql(
                () -> {
                    throw new AssertionError("no login is expected");
                },
                System::nanoTime)) {
            assertThat(DeadRows.mayEnter(server.blocked("lock timeout"), 5)).isFalse();
        }
    }
}
