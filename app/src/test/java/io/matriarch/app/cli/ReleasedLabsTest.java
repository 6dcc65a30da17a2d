package io.matriarch.app.cli;

import static io.matriarch.app.cli.ReleasedFormatsTest.assertLosesNothing;
import static io.matriarch.app.cli.ReleasedFormatsTest.configure;
import static io.matriarch.app.cli.ReleasedFormatsTest.journalIn;
import static io.matriarch.app.cli.ReleasedFormatsTest.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.agent.access.RoleCatalog;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.decider.DeciderKeys;
import io.matriarch.etcd.decider.DeciderView;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.etcd.lease.EpochRecord;
import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.etcd.lease.StandbyKey;
import io.matriarch.persistence.audit.JdbcEventLog;
import io.matriarch.persistence.secret.SecretEncryption;
import io.matriarch.protocol.agent.AgentOrders;
import io.matriarch.protocol.agent.MemberReport;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.wal.QuarantinedWal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What each release has left in the journal, in etcd and on a node after failovers on real servers ({@link ReleaseCapture}). The files are
 * never edited. Their keys and passwords are those of discarded installations.
 */
final class ReleasedLabsTest {

    private static final ClusterName CLUSTER = new ClusterName("pg-live");
    private static final LeaderKeys KEYS = LeaderKeys.of("/pg/", CLUSTER);
    private static final DeciderKeys DECIDER = new DeciderKeys(KEYS);
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final Map<String, Class<?>> NODE_FILES = Map.of(
            "config.json", AgentConfig.class,
            "state.json", PersistedState.class,
            "etcd.json", EtcdConnection.class,
            "pooled-roles.json", RoleCatalog.class,
            "summary.json", QuarantinedWal.class);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void theJournalOpensAfterACrashWithItsFailoverAndPasswords(int format, @TempDir Path directory) throws IOException {
        if (format > 1) {
            configure(directory, "format-%d/lab".formatted(format));
        }
        unpackJournal(format, directory);

        var opened = SecretEncryption.open(journalIn(directory), false, new SecureRandom(), (_, _) -> {});
        try (var database = opened.database()) {
            var state = new JdbcEventLog(database.dataSource())
                    .at(CLUSTER, Long.MAX_VALUE)
                    .state();
            assertThat(state.epoch()).isEqualTo(new Epoch(2));
            assertThat(state.leader().orElseThrow().instance()).isNotEqualTo(CLUSTER.instance(1));
            assertThat(state.system().orElseThrow().value())
                    .isEqualTo(etcd(format).get(KEYS.prefix() + "initialize").asText());
            assertThat(lab(format).resolve("node/secrets/pgpass"))
                    .content()
                    .contains(":replicator:"
                            + opened.store()
                                    .get(CLUSTER, "replicator")
                                    .orElseThrow()
                                    .value());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void theJournalAndItsBackupHaveEveryEventOfTheReleasesExport(
            int format, @TempDir Path crashed, @TempDir Path restored) throws IOException {
        var export = lab(format).resolve("audit.jsonl");
        var records = Files.readAllLines(export);
        var head = JSON.readTree(records.getLast()).get("hash").asText();
        var whole = "the %d records up to that head are unchanged; 0 are newer".formatted(records.size());
        var ofCrashed = configure(crashed, "format-%d/lab".formatted(format));
        var ofRestored = configure(restored, "format-%d/lab".formatted(format));
        unpackJournal(format, crashed);

        run("journal", "restore", lab(format).resolve("journal.bak").toString(), "--config", ofRestored);

        assertThat(run("audit", "verify", export.toString(), "--head", head)).contains(whole);
        assertThat(run("audit", "verify", "--config", ofCrashed, "--head", head))
                .contains(whole);
        assertThat(run("audit", "verify", "--config", ofRestored, "--head", head))
                .contains(whole);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void theJsonFilesOfANodeLoseNothing(int format) throws IOException {
        try (var files = Files.walk(lab(format).resolve("node"))) {
            assertThat(files.filter(file -> file.toString().endsWith(".json")))
                    .hasSizeGreaterThan(1)
                    .allSatisfy(file -> assertLosesNothing(
                            Files.readString(file),
                            Objects.requireNonNull(
                                    NODE_FILES.get(file.getFileName().toString()))));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void etcdTellsTheEpochAndTheSynchronousStandbys(int format) throws IOException {
        var etcd = etcd(format);

        var epoch = EpochRecord.parse(etcd.get(KEYS.epoch()).asText()).orElseThrow();
        var standbys = StandbyKey.parse(etcd.get(KEYS.standbys()).asText()).orElseThrow();

        assertThat(epoch.takenBy()).isEqualTo(etcd.get(KEYS.leader()).asText());
        assertThat(standbys.epoch()).isEqualTo(epoch.epoch());
        assertThat(standbys.current().acknowledgements()).isOne();
        assertThat(standbys.current().standbys()).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void theAgentsDecisionsInEtcdLoseNothing(int format) throws IOException {
        var etcd = etcd(format);
        var head = etcd.get(DECIDER.head()).asText();

        assertLosesNothing(etcd.get(DECIDER.base()).asText(), DeciderView.Base.class);
        assertLosesNothing(head, DeciderView.Head.class);
        assertLosesNothing(etcd.get(DECIDER.orders()).asText(), AgentOrders.class);
        assertLosesNothing(etcd.get(DECIDER.report(CLUSTER.instance(1))).asText(), MemberReport.class);

        var end = ProtocolJson.read(head, DeciderView.Head.class);
        var state = DeciderKeys.parseBase(etcd.get(DECIDER.base()).asText())
                .orElseThrow()
                .state();
        for (var number = 1; number <= end.entries(); number++) {
            var text = etcd.get(DECIDER.entry(number)).asText();
            var entry = DeciderKeys.parseEntry(text).orElseThrow();
            assertThat(ReleasedFormatsTest.values("", JSON.readTree(ProtocolJson.write(entry))))
                    .containsAll(ReleasedFormatsTest.values("", JSON.readTree(text))
                            .filter(value -> !value.startsWith(".events[].event = "))
                            .toList());
            for (var event : entry.events()) {
                state = state.evolve(event);
            }
        }
        assertThat(state.epoch().value())
                .isGreaterThan(2)
                .isEqualTo(end.state().epoch().value());
        assertThat(state.leader().map(leader -> leader.instance()))
                .isEqualTo(end.state().leader().map(leader -> leader.instance()));
    }

    /** The marks are digests of records' {@code toString()}, so they change with the name of a class or a component. */
    @Test
    void theSettingsOfTheLastReleaseKeepTheirMarks() throws IOException {
        var node = lab(5).resolve("node");
        var settings = ProtocolJson.read(Files.readString(node.resolve("agent/config.json")), AgentConfig.class)
                .settings();

        assertThat(node.resolve("data/postgresql.conf")).content().contains(settings.parameterDigest());
        assertThat(node.resolve("pooled-roles.json")).content().contains(settings.databaseObjectsDigest());
    }

    private static Path lab(int format) {
        return Path.of("src/test/resources/released/format-%d/lab".formatted(format));
    }

    private static JsonNode etcd(int format) throws IOException {
        return JSON.readTree(lab(format).resolve("etcd.json").toFile());
    }

    private static void unpackJournal(int format, Path directory) throws IOException {
        try (var file = new GZIPInputStream(Files.newInputStream(lab(format).resolve("journal.mv.db.gz")))) {
            Files.copy(file, directory.resolve("journal.mv.db"));
        }
    }
}
