package io.matriarch.agent.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FormerWorkersTest {

    @Test
    void findsOnlyOldWorkersWithAndWithoutTheColumnOfRelativePids() {
        assertThat(
                        FormerWorkers.listedIn(
                                "# workers\n12  worker  1  0  0d00h00m01s\n# old workers\n11  worker  [was: 1]  1  0d00h01m00s\n"))
                .containsExactly("11");
        assertThat(FormerWorkers.listedIn(
                        "# workers\n12  worker  0  0d00h00m01s\n# old workers\n11  worker  1  0d00h01m00s\n"))
                .containsExactly("11");
        assertThat(FormerWorkers.listedIn("# workers\n12  worker  1  0  0d00h00m01s\n# programs\n"))
                .isEmpty();
    }
}
