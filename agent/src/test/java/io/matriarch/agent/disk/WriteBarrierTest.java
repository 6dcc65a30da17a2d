package io.matriarch.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class WriteBarrierTest {

    @Test
    void onlyStatementsThatFreeSpaceAreSpared() {
        assertThat(List.of("DROP TABLE t;", "/* ticket */ begin read write;\ntruncate t; commit", "VACUUM t"))
                .allMatch(WriteBarrier::freesSpace);
        assertThat(List.of("", "VACUUM (FULL) t", "TRUNCATE t; COPY t FROM STDIN", "INSERT INTO t VALUES ('; drop')"))
                .noneMatch(WriteBarrier::freesSpace);
    }
}
