package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.agent.access.RoleCatalog;
import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.access.TokenText;
import io.matriarch.persistence.audit.JdbcEventLog;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.secret.SecretEncryption;
import io.matriarch.persistence.token.JdbcTokenStore;
import io.matriarch.persistence.token.StoredToken;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.FrozenPrimary;
import io.matriarch.protocol.wal.QuarantinedWal;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files that releases 0.4.0 (format 4, commit a4d2961a) and 0.5.0 (format 5, commit 3ca1d16b) have written, which are never edited. The
 * keys, passwords and token are those of discarded installations.
 */
final class ReleasedFormatsTest {

    private static final Path FILES = Path.of("src/test/resources/released");
    private static final String AUDIT_HEAD_4 = "8a992d188a079a035bd9f35ed9c0e25c84b90f0292b9df1f58c563ce87eac114";
    private static final String AUDIT_HEAD_5 = "c979b5d0983f0624f0466bea1f7645e8b76a7a7e397f5e1a4ef80e67d02b09d8";
    private static final String TOKEN_5 = "mtr_6bca5f0727cd96e26cd69b9aad80cd07ae1dd456d6fdd3108a7fc02c84be8bb6";
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void aJournalBackupOfFormat4IsRestoredWithItsEventsAndSecrets(@TempDir Path directory) throws IOException {
        var config = configure(directory, "format-4");

        assertThat(run("journal", "restore", FILES + "/format-4/journal.bak", "--config", config))
                .contains("event_journal 17", "matriarch_secret 18");

        run("audit", "verify", "--config", config, "--head", AUDIT_HEAD_4);
        var opened = SecretEncryption.open(journalIn(directory), false, new SecureRandom(), (_, _) -> {});
        try (var _ = opened.database()) {
            assertThat(opened.store().get(new ClusterName("pg-test"), "postgres"))
                    .contains(new Secret("GTAhI9AMlpdVtSVY-ylU1wJhD1HXLtPy"));
        }
    }

    @Test
    void aJournalBackupOfFormat5IsRestoredWithItsEventsSnapshotSecretsAndToken(@TempDir Path directory)
            throws IOException {
        var config = configure(directory, "format-5");

        assertThat(run("journal", "restore", FILES + "/format-5/journal.bak", "--config", config))
                .contains("event_journal 226", "matriarch_secret 18", "matriarch_token 1", "snapshot 1");

        assertIsTheJournalOfFormat5(directory, config);
    }

    @Test
    void anH2FileOfFormat5IsOpenedWithItsEventsSnapshotSecretsAndToken(@TempDir Path directory) throws IOException {
        var config = configure(directory, "format-5");
        try (var file = new GZIPInputStream(Files.newInputStream(FILES.resolve("format-5/journal.mv.db.gz")))) {
            Files.copy(file, directory.resolve("journal.mv.db"));
        }

        assertIsTheJournalOfFormat5(directory, config);
    }

    private static void assertIsTheJournalOfFormat5(Path directory, String config) {
        var cluster = new ClusterName("pg-demo");
        var opened = SecretEncryption.open(journalIn(directory), false, new SecureRandom(), (_, _) -> {});
        try (var database = opened.database()) {
            var events = new JdbcEventLog(database.dataSource());
            assertThat(events.at(cluster, 220).state().epoch()).isEqualTo(new Epoch(4));
            assertThat(events.snapshot(cluster, 220)
                            .map(snapshot -> snapshot.state().epoch()))
                    .contains(new Epoch(3));
            assertThat(opened.store().get(cluster, "postgres"))
                    .contains(new Secret("w3i1vlyfg00qpPov1gtUeA1n1tHwxM7J"));
            assertThat(new JdbcTokenStore(database.dataSource()).list())
                    .extracting(StoredToken::caller, StoredToken::hash)
                    .containsExactly(
                            tuple(new Caller("alice", ApiRole.OPERATOR, List.of(cluster)), TokenText.hash(TOKEN_5)));
        }
        run("audit", "verify", "--config", config, "--head", AUDIT_HEAD_5);
    }

    @ParameterizedTest
    @CsvSource({"format-4, 14, " + AUDIT_HEAD_4, "format-5, 223, " + AUDIT_HEAD_5})
    void anAuditExportIsVerified(String format, int records, String head) {
        assertThat(run("audit", "verify", FILES + "/" + format + "/audit.jsonl", "--head", head))
                .contains(records + " records");
    }

    static Stream<Arguments> nodeFiles() {
        return Stream.of(
                Arguments.of("agent/config.json", AgentConfig.class),
                Arguments.of("agent/state.json", PersistedState.class),
                Arguments.of("agent/etcd.json", EtcdConnection.class),
                Arguments.of("pooled-roles.json", RoleCatalog.class),
                Arguments.of("quarantine/summary.json", QuarantinedWal.class));
    }

    @ParameterizedTest
    @MethodSource("nodeFiles")
    void aFileInANodesDirectoryLosesNothing(String file, Class<?> type) throws IOException {
        assertLosesNothing(Files.readString(FILES.resolve("format-5/node").resolve(file)), type);
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-4", "format-5"})
    void anAgentsMessagesAndStateFileLoseNothing(String format) throws IOException {
        assertThat(Files.readAllLines(FILES.resolve(format).resolve("agent.jsonl")))
                .isNotEmpty()
                .allSatisfy(line -> {
                    var entry = JSON.readTree(line);
                    var type = FormatSamples.AGENT_TYPES.get(entry.get("type").asText());
                    assertLosesNothing(entry.get("value").toString(), Objects.requireNonNull(type));
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-4", "format-5"})
    void aSimulatorPlanLosesNothing(String format) throws IOException {
        var file = FILES.resolve(format).resolve("plan.json");
        assertThat(PlanFile.write(((PlanReading.Read) PlanFile.load(file)).plan()))
                .isEqualTo(Files.readString(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-4", "format-5"})
    void aWatchdogOrderLosesNothing(String format) throws IOException {
        assertThat(Files.readAllLines(FILES.resolve(format).resolve("watchdog.txt")))
                .isNotEmpty()
                .allSatisfy(line -> assertThat(WatchdogDeadline.parse(line).map(WatchdogDeadline::line))
                        .contains(line));
    }

    @Test
    void aFrozenPrimaryIsRecognizedInItsReport() throws IOException {
        var line = Files.readAllLines(FILES.resolve("format-5/agent.jsonl")).stream()
                .filter(each -> each.contains("frozen at its write deadline"))
                .findFirst()
                .orElseThrow();
        var report = ProtocolJson.read(JSON.readTree(line).get("value").toString(), AgentReport.class);

        assertThat(FrozenPrimary.isShownBy(report.postgres())).isTrue();
    }

    static JournalConfig journalIn(Path directory) {
        return JournalConfig.inFile(directory.resolve("journal"));
    }

    /** Returns the path of a configuration for a journal in {@code directory}, which gets the key of that format. */
    static String configure(Path directory, String format) throws IOException {
        var key = Files.copy(FILES.resolve(format).resolve("journal.key"), directory.resolve("journal.key"));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        var text =
                "matriarch.journal.url = \"%s\"".formatted(journalIn(directory).url());
        return Files.writeString(directory.resolve("matriarch.conf"), text).toString();
    }

    static void assertLosesNothing(String json, Class<?> type) throws IOException {
        var again = ProtocolJson.write(ProtocolJson.read(json, type));
        assertThat(values("", JSON.readTree(again)))
                .containsAll(values("", JSON.readTree(json)).toList());
    }

    /** Each value with its path. A later version may add others. */
    static Stream<String> values(String path, JsonNode node) {
        if (node.isArray()) {
            return node.valueStream().flatMap(element -> values(path + "[]", element));
        }
        return node.isObject()
                ? node.propertyStream().flatMap(field -> values(path + "." + field.getKey(), field.getValue()))
                : Stream.of(path + " = " + node);
    }

    static String run(String... arguments) {
        var text = new StringWriter();
        var writer = new PrintWriter(text);
        var exitCode = Main.run(new Shell(writer, writer, Map.of(), Ticker.system(), Pause.real()), arguments);
        assertThat(exitCode).as("%s", text).isZero();
        return text.toString();
    }
}
