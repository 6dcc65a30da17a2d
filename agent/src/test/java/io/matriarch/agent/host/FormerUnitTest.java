package io.matriarch.agent.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerUnitTest {
    private static final Path INSTANCE = Path.of("/var/lib/matriarch/postgres-cluster-1");

    @Test
    void aFormerUnitIsNamedUntilItHasTheDropIn(@TempDir Path units) throws IOException {
        var groups = "1:cpu:/\n0::/system.slice/patroni.service\n";
        assertThat(FormerUnit.problem(groups, units, INSTANCE))
                .get()
                .asString()
                .contains("still runs in patroni.service");

        var dropIn = Files.createDirectory(units.resolve("patroni.service.d")).resolve("matriarch.conf");
        Files.writeString(dropIn, "ConditionPathExists=|!/var/lib/matriarch/other-1/adopted\n");
        assertThat(FormerUnit.problem(groups, units, INSTANCE)).isPresent();

        Files.writeString(dropIn, "ConditionPathExists=|!%s/adopted\n".formatted(INSTANCE));

        assertThat(FormerUnit.problem(groups, units, INSTANCE)).isEmpty();
    }

    @Test
    void theAgentsOwnUnitIsNone(@TempDir Path units) {
        assertThat(FormerUnit.problem("0::/system.slice/matriarch-agent@postgres-cluster-1.service\n", units, INSTANCE))
                .isEmpty();
    }
}
