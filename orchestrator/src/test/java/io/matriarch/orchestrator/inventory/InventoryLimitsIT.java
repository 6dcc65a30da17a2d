package io.matriarch.orchestrator.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reads large inventories in a JVM with a small heap. */
@Timeout(600)
class InventoryLimitsIT {

    @Test
    void aLimitAppliesWhileTheFileIsRead() throws Exception {
        assertRead(
                LargeInventories.NUMBERS,
                LargeInventories.LONG_KEY,
                LargeInventories.LONG_VALUE,
                LargeInventories.LONG_COMMENT,
                LargeInventories.NESTING_BY_ALIASES,
                LargeInventories.ALIASES_OF_A_LONG_VALUE,
                LargeInventories.VARIABLES_OF_ONE_HOST,
                LargeInventories.GROUPS_WITH_MANY_PARENTS);
    }

    static void assertRead(LargeInventories... shapes) throws Exception {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:-UseBASE64Intrinsics",
                "-Xmx256m",
                "-cp",
                System.getProperty("java.class.path"),
                LargeInventories.class.getName()));
        Stream.of(shapes).forEach(shape -> command.add(shape.name()));
        var process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (var output = process.inputReader(StandardCharsets.UTF_8)) {
            assertThat(process.waitFor()).isZero();
            for (var shape : shapes) {
                assertThat(output.readLine()).as(shape.name()).contains(shape.expected);
            }
        } finally {
            process.destroyForcibly();
        }
    }
}
