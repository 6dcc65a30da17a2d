package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.persistence.backup.JournalCopy;
import io.matriarch.persistence.backup.Progress;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.secret.JdbcSecretStore;
import io.matriarch.persistence.secret.SecretEncryption;
import io.matriarch.persistence.token.JdbcTokenStore;
import io.matriarch.persistence.token.StoredToken;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command line in this process, against the real HTTP server and H2 files. */
@Timeout(120)
final class JournalCommandTest {

    private record Result(int exitCode, String out, String err) {}

    private final Map<String, String> environment = new TreeMap<>();
    private final Path directory;
    private final String file;

    JournalCommandTest(@TempDir Path directory) {
        this.directory = directory;
        this.file = directory.resolve("journal.bak").toString();
    }

    @Test
    void backsUpARunningServerAndRestoresAndMigratesTheFile() throws Exception {
        try (var api = TestApi.withToken("a-token-that-is-long-enough");
                var database = JournalDatabase.open(JournalConfig.inFile(directory.resolve("running")))) {
            new JdbcSecretStore(database.dataSource(), new SecureRandom())
                    .put(new ClusterName("pg-test"), "postgres", new Secret("hidden"));
            api.journal = out -> JournalCopy.backup(database.dataSource(), out, Progress.NONE);
            environment.put("MATRIARCH_URL", api.url("").toString());
            assertFails("requires a valid API token", "backup", file);
            environment.put("MATRIARCH_TOKEN", "a-token-that-is-long-enough");

            var json = new ObjectMapper()
                    .readTree(journal("backup", file, "--output", "json").out());
            assertThat(json.at("/rows/matriarch_secret").asInt()).isEqualTo(1);
            assertThat(json.get("bytes").asLong()).isEqualTo(Files.size(Path.of(file)));
            assertFails(file + ": the file exists", "backup", file);

            var complete = Files.readAllBytes(Path.of(file));
            api.journal = out -> {
                out.write(complete, 0, 30);
                throw new IOException("the database has failed");
            };
            assertThat(journal("backup", file, "--overwrite").exitCode()).isNotZero();
            assertThat(Path.of(file)).hasBinaryContent(complete);
            assertThat(directory).isDirectoryNotContaining("glob:**.part");
        }

        assertThat(journal("restore", file, "--config", config("restored")).out())
                .contains("matriarch_secret 1")
                .doesNotContain("hidden");
        assertFails("the journal is not empty", "restore", file, "--config", config("restored"));
        assertThat(journal("migrate", "--from", config("restored"), "--to", config("moved"))
                        .out())
                .contains("matriarch_secret 1", "verified by replay");
        for (var secret : List.of(Path.of(file), directory.resolve("restored.mv.db"))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secret)))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void aTokenThatWasRevokedAfterTheBackupDoesNotComeBackUnlessAskedFor() throws IOException {
        var now = Instant.now();
        var root = new Attribution("root", Optional.empty(), Optional.empty());
        try (var database = JournalDatabase.open(JournalConfig.inFile(directory.resolve("first")))) {
            var alice = new Caller("alice", ApiRole.ADMIN, List.of());
            new JdbcTokenStore(database.dataSource())
                    .create(new StoredToken(alice, "hash", now, "root", now.plusSeconds(3600), Optional.empty()), root);
        }
        journal("backup", file, "--config", config("first"));

        assertThat(journal("restore", file, "--config", config("second")).out()).contains("revoked tokens: alice;");
        assertThat(stateOfTokenIn("second")).isEqualTo(StoredToken.State.REVOKED);

        var json = new ObjectMapper()
                .readTree(journal("restore", file, "--config", config("third"), "--output", "json")
                        .out());
        assertThat(json.get("revokedTokens")).hasToString("[\"alice\"]");

        assertThat(journal("restore", file, "--config", config("kept"), "--keep-tokens")
                        .out())
                .doesNotContain("revoked");
        assertThat(stateOfTokenIn("kept")).isEqualTo(StoredToken.State.ACTIVE);

        journal("migrate", "--from", config("first"), "--to", config("moved"));
        assertThat(stateOfTokenIn("moved")).isEqualTo(StoredToken.State.ACTIVE);
    }

    private StoredToken.State stateOfTokenIn(String journal) {
        try (var database = JournalDatabase.open(JournalConfig.inFile(directory.resolve(journal)))) {
            return new JdbcTokenStore(database.dataSource()).list().getFirst().state(Instant.now());
        }
    }

    @Test
    void saysWhichKeyABackupNeeds() throws IOException {
        var opened = SecretEncryption.open(
                JournalConfig.inFile(directory.resolve("first")), false, new SecureRandom(), (_, _) -> {});
        try (var _ = opened.database()) {
            opened.store().put(new ClusterName("pg-test"), "postgres", new Secret("hidden"));
        }
        var id = opened.keyId().orElseThrow();
        var key = directory.resolve("first.key");

        assertThat(journal("backup", file, "--config", config("first")).out())
                .contains(id, key.toString(), "also keep");
        assertThat(journal("restore", file, "--config", config("second")).out())
                .contains("will not start until you copy that key to " + directory.resolve("second.key"));
        assertFails(
                "nowhere.key does not exist",
                "restore",
                file,
                "--config",
                config("third"),
                "--key-file",
                "nowhere.key");
        assertThat(journal("restore", file, "--config", config("third"), "--key-file", key.toString())
                        .out())
                .contains("copied key " + id);
        assertThat(directory.resolve("third.key")).hasSameTextualContentAs(key);
    }

    @Test
    void namesTheFileAndTheRule() throws IOException {
        var config = config("journal");
        assertFails(file + ": not found", "restore", file, "--config", config);
        assertFails(config + ": not a journal backup", "restore", config, "--config", config);
        Files.writeString(Path.of(file), "MATRIARCH JOURNAL 2\n");
        assertFails("format version 2 is not supported", "restore", file, "--config", config);
        assertFails("there is no journal at " + directory, "backup", file, "--overwrite", "--config", config);
        assertFails(
                "the directory " + directory.resolve("none") + " does not exist",
                "backup",
                directory + "/none/file",
                "--config",
                config);
        assertFails("source and target are the same journal", "migrate", "--from", config, "--to", config);
        assertFails("missing.conf", "migrate", "--from", "missing.conf", "--to", config);
        assertThat(directory).isDirectoryNotContaining("glob:**.db");
        assertThat(journal().exitCode()).isEqualTo(ExitCode.USAGE);
    }

    private String config(String name) throws IOException {
        return Files.writeString(
                        directory.resolve(name + ".conf"),
                        "matriarch.journal.url = \"jdbc:h2:file:%s\"".formatted(directory.resolve(name)))
                .toString();
    }

    private void assertFails(String message, String... arguments) {
        var result = journal(arguments);
        assertThat(result.err()).contains(message);
        assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    }

    private Result journal(String... arguments) {
        var out = new StringWriter();
        var err = new StringWriter();
        var shell = new Shell(new PrintWriter(out), new PrintWriter(err), environment, Ticker.system(), Pause.real());
        var exitCode = Main.run(
                shell, Stream.concat(Stream.of("journal"), Stream.of(arguments)).toArray(String[]::new));
        return new Result(exitCode, out.toString(), err.toString());
    }
}
