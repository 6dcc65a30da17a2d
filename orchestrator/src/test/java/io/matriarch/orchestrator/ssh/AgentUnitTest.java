package io.matriarch.orchestrator.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.InstanceId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AgentUnitTest {

    /** systemd takes its own failures in an ExecCondition, such as an unknown account, for a skip that it never retries. */
    @Test
    void waitsForAnAccountThatComesLate() {
        assertThat(lines(Path.of("/base")))
                .noneMatch(line -> line.startsWith("ExecCondition="))
                .anyMatch(line -> line.startsWith("After=") && line.contains(" nss-user-lookup.target"));
    }

    @ParameterizedTest
    @CsvSource({"ExecStart=, run", "ExecStartPost=, await"})
    void aStartSucceedsWithoutTheScriptAndFailsWithAFailingOne(String key, String action, @TempDir Path base)
            throws Exception {
        var command = lines(base).stream()
                .filter(line -> line.startsWith(key))
                .map(line -> line.substring(key.length()).replace("%i", "pg-test-1"))
                .findFirst()
                .orElseThrow();
        assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).isZero();

        var agent = Files.createDirectories(base.resolve("pg-test-1/agent"));
        Files.writeString(agent.resolve("service.sh"), "[ $1 != %s ] || exit 7".formatted(action));
        assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).isEqualTo(7);
    }

    private static List<String> lines(Path base) {
        return new AgentUnit("postgres", base.toString(), InstanceId.parse("pg-test-1"))
                .files()
                .getFirst()
                .text()
                .lines()
                .toList();
    }
}
