package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.agent.AgentJson;
import io.matriarch.agent.Pledge;
import io.matriarch.agent.deadman.Vigil;
import io.matriarch.cli.internal.shell.Shell;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.secret.SecretEncryption;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.Secret;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.internal.report.FrozenPrimary;
import io.matriarch.runtime.Sleeper;
import io.matriarch.runtime.Ticker;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files that release 0.4.0 (commit a4d2961a) has written, which are never edited. The key and the passwords are those of a discarded lab.
 * Format 5 has samples of its additions only.
 */
final class ReleasedFormatsTest {

    private static final Path FILES = Path.of("src/test/resources/released/format-4");
    private static final String AUDIT_HEAD = "8a992d188a079a035bd9f35ed9c0e25c84b90f0292b9df1f58c563ce87eac114";
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void aJournalBackupIsRestoredWithItsEventsAndSecrets(@TempDir Path directory) throws IOException {
        var journal = JournalConfig.inFile(directory.resolve("journal"));
        var key = Files.copy(FILES.resolve("journal.key"), directory.resolve("journal.key"));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        var config = Files.writeString(
                directory.resolve("matriarch.conf"), "matriarch.journal.url = \"%s\"".formatted(journal.url()));

        assertThat(run("journal", "restore", FILES + "/journal.bak", "--config", config.toString()))
                .contains("event_journal 17", "matriarch_secret 18");

        run("audit", "verify", "--config", config.toString(), "--head", AUDIT_HEAD);
        var opened = SecretEncryption.open(journal, false, new SecureRandom());
        try (var _ = opened.database()) {
            assertThat(opened.store().get(new ClusterName("pg-test"), "postgres"))
                    .contains(new Secret("GTAhI9AMlpdVtSVY-ylU1wJhD1HXLtPy"));
        }
    }

    @Test
    void anAuditExportIsVerified() {
        assertThat(run("audit", "verify", FILES + "/audit.jsonl", "--head", AUDIT_HEAD))
                .contains("14 records");
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-4", "format-5"})
    void anAgentsMessagesAndStateFileLoseNothing(String format) throws IOException {
        var types = Map.<String, Class<?>>of(
                "ToAgent",
                ToAgent.class,
                "FromAgent",
                FromAgent.class,
                "AgentReport",
                AgentReport.class,
                "Pledge",
                Pledge.class);
        assertThat(Files.readAllLines(FILES.resolveSibling(format).resolve("agent.jsonl")))
                .isNotEmpty()
                .allSatisfy(line -> {
                    var entry = JSON.readTree(line);
                    var read = AgentJson.read(
                            entry.get("value").toString(),
                            Objects.requireNonNull(types.get(entry.get("type").asText())));
                    assertThat(values("", JSON.readTree(AgentJson.write(read))))
                            .containsAll(values("", entry.get("value")).toList());
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-4", "format-5"})
    void aSimulatorPlanLosesNothing(String format) throws IOException {
        var file = FILES.resolveSibling(format).resolve("plan.json");
        assertThat(PlanFile.write(((PlanReading.Read) PlanFile.load(file)).plan()))
                .isEqualTo(Files.readString(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-4", "format-5"})
    void aWatchdogOrderLosesNothing(String format) throws IOException {
        assertThat(Files.readAllLines(FILES.resolveSibling(format).resolve("watchdog.txt")))
                .isNotEmpty()
                .allSatisfy(
                        line -> assertThat(Vigil.parse(line).map(Vigil::line)).contains(line));
    }

    @Test
    void aFrozenPrimaryIsRecognizedInItsReport() throws IOException {
        var line =
                Files.readAllLines(FILES.resolveSibling("format-5/agent.jsonl")).getLast();
        var report = AgentJson.read(JSON.readTree(line).get("value").toString(), AgentReport.class);

        assertThat(FrozenPrimary.isShownBy(report.postgres())).isTrue();
    }

    /** Each value with its path. A later version may add others. */
    private static Stream<String> values(String path, JsonNode node) {
        if (node.isArray()) {
            return node.valueStream().flatMap(element -> values(path + "[]", element));
        }
        return node.isObject()
                ? node.propertyStream().flatMap(field -> values(path + "." + field.getKey(), field.getValue()))
                : Stream.of(path + " = " + node);
    }

    private static String run(String... arguments) {
        var text = new StringWriter();
        var writer = new PrintWriter(text);
        var exitCode = Main.run(new Shell(writer, writer, Map.of(), Ticker.system(), Sleeper.system()), arguments);
        assertThat(exitCode).as("%s", text).isZero();
        return text.toString();
    }
}
