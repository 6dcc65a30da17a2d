package io.matriarch.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PoolerVersionTest {

    @Test
    void advisesOnlyWherePreparedStatementsCannotBePooled() {
        assertThat(PoolerVersion.parse("PgBouncer 1.18.0\nlibevent 2.1.12")
                        .flatMap(PoolerVersion::advice)
                        .orElseThrow())
                .contains("PgBouncer 1.18", "prepareThreshold=0");
        assertThat(PoolerVersion.parse("PgBouncer 1.21.0").orElseThrow().tracksPreparedStatements())
                .isTrue();
        assertThat(PoolerVersion.parse("PgBouncer 1.24.1").orElseThrow().advice())
                .isEmpty();
    }
}
