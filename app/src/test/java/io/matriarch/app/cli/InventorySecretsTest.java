package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command line in this process against the real HTTP server. The encrypted texts are from ansible-vault of ansible-core 2.14. */
@Timeout(120)
final class InventorySecretsTest {

    private static final String PASSWORD = "correct horse ü\n";

    private static final String VERSION_1_1 = """
            $ANSIBLE_VAULT;1.1;AES256
            33303437646635663938303061336432353965343439623161323035316539376135613639623765
            6661343134376461343961326531333734643532616637390a643731363431326135383935303932
            34316637643962306338646230633434633537396334383836666638353437646462366336376162
            3235366535653635320a336562353961646434303934633438303536383437623235623333373365
            6132
            """;

    /** With the password "second". */
    private static final String VERSION_1_2 = """
            $ANSIBLE_VAULT;1.2;AES256;prod
            66333435653566373136653036643465313962386265376436393631303035326234353334313635
            3639633863316466666166366165303038383762386562610a303638373066623864646638323564
            35646661396437353766376331363731613066353831353337353266346635626363383138393066
            6631393933393336370a643832363537306135313632626131663635643030333232333363393961
            37316634666332383633356630366232363462366332663131303935343330613666
            """;

    private static final String WHOLE_FILE = """
            $ANSIBLE_VAULT;1.1;AES256
            62343863373361383965363634363564343066363735303834383432633662366138393761363036
            3633623631623038396461656261336534376233343362660a363539626636376166666537663432
            39393037363332646632303336313265643238666331613132383531653165333431306563366230
            3034663930613934620a353739646338356136323336346239643033373337346435363637616265
            34396562656335363339326563646561313264393562663633323561653836623635643661343233
            39356531616435383132366635633936373732636264626431316665306233303738356537353534
            63663663623361666361653865623434393038353437366333666165623466383464663563623562
            65333664623130663035613166613861386531643633653433353333346636353563316331613734
            64333266363437306362386431393531366333386239663835373630623365383430613633623863
            66343938636237333764623234383562316266363664653833306462393339656339626166336337
            31383963326539666233363935393764303331313164626232306335366562666130636433323564
            33376662633835653661643966396439643837303866343936353632643832633337306236653735
            3139
            """;

    private record Result(int exitCode, String err) {}

    private final Map<String, String> environment = new TreeMap<>();
    private final TestApi api = TestApi.empty();
    private final Path directory;

    InventorySecretsTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        environment.put("MATRIARCH_URL", api.url("").toString());
        api.clusters.react((cluster, _) -> api.clusters.accepted(
                cluster, null, new ClusterRegistered(cluster, ClusterSettings.defaults(), TestApi.START)));
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void takesSecretsFromTheEnvironmentFilesAndTheVault() throws IOException {
        environment.put("APP_PASSWORD", "0123");
        write("files/dbsu", "from a file\n");
        write("vaulted", VERSION_1_2);
        var script = write("script", "#!/bin/sh\necho second\n");
        Files.setPosixFilePermissions(Path.of(script), PosixFilePermissions.fromString("rwx------"));
        var inventory = inventory("""
                pg_dbsu_password: "{{ lookup('ansible.builtin.file', 'dbsu') }}"
                pg_replication_password: '{{lookup("file","vaulted")}}'
                pg_admin_password: !vault |
                %spg_users:
                  - { name: app, password: "{{ lookup('env', 'APP_PASSWORD') }}" }
                  - { name: odd, password: !unsafe "{{ lookup('env', 'APP_PASSWORD') }}" }
                """.formatted(VERSION_1_1.indent(2)));

        var result = apply(inventory, "--vault-password-file", write("pw", PASSWORD), "--vault-password-file", script);

        assertThat(result).isEqualTo(new Result(0, ""));
        assertThat(stored("postgres")).contains("from a file");
        assertThat(stored("replicator")).contains("0123456789abcdef");
        assertThat(stored("role/dbuser_dba")).contains("pä\"ss {{ 1 }}");
        assertThat(stored("role/app")).contains("0123");
        assertThat(stored("role/odd")).contains("{{ lookup('env', 'APP_PASSWORD') }}");
    }

    @Test
    void readsAnInventoryThatIsEncryptedAsAWhole() throws IOException {
        var inventory = write("inventory.yml", WHOLE_FILE);
        assertThat(apply(inventory).err())
                .contains(inventory + ": encrypted with ansible-vault; pass --vault-password-file");
        assertThat(apply(inventory, "--vault-password-file", "nowhere").err()).contains("nowhere: not found");

        environment.put("ANSIBLE_VAULT_PASSWORD_FILE", write("pw", PASSWORD));
        assertThat(apply(inventory).exitCode()).isZero();
        assertThat(stored("role/app")).contains("whole");
    }

    @Test
    void listsEveryUnavailableSecretWithItsLineAndShowsNone() throws IOException {
        environment.put("TWO_LINES", "hunter2\nhunter2");
        var inventory = inventory("""
                pg_dbsu_password: "{{ lookup('env', 'TWO_LINES') }}"
                pg_replication_password: "{{ lookup('env', 'UNSET') }}"
                pg_monitor_password: "{{ lookup('file', 'nowhere') }}"
                pg_users:
                  - { name: app, password: !vault "$ANSIBLE_VAULT;1.1;AES256\\n3330", comment: "{{ lookup('env', 'TWO_LINES') }}" }
                pg_admin_password: !vault |
                %s""".formatted(VERSION_1_1.indent(2)));
        var wrong = write("pw", "hunter2");

        for (var command : new String[] {"apply", "doctor", "prepare"}) {
            var result = matriarch(command, inventory, "--vault-password-file", wrong);
            assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(result.err())
                    .containsPattern(":7: .*pg_dbsu_password")
                    .containsPattern(":8: .*UNSET is not set")
                    .containsPattern(":9: .*nowhere is not found")
                    .containsPattern(":11: .*password.*truncated or damaged")
                    .containsPattern(":11: .*comment.*templates are not evaluated")
                    .containsPattern(":12: .*the vault password is wrong")
                    .doesNotContain("hunter2");
        }
        assertThat(stored("postgres")).isEmpty();
    }

    @Test
    void needsNoSecretOfAKeyThatIsIgnored() throws IOException {
        var inventory = inventory("""
                grafana_admin_password: "{{ lookup('env', 'UNSET') }}"
                ansible_become_password: !vault |
                %s""".formatted(VERSION_1_1.indent(2)));

        assertThat(apply(inventory).exitCode()).isZero();
    }

    @Test
    void theServerReadsNeitherItsEnvironmentNorItsFiles() throws Exception {
        for (var lookup : new String[] {"'env', 'PATH'", "'file', '%s'".formatted(write("secret", "hunter2"))}) {
            var text = Files.readString(Path.of(inventory("pg_dbsu_password: \"{{ lookup(%s) }}\"".formatted(lookup))));
            var body = new ObjectMapper().writeValueAsString(Map.of("file", "inventory.yml", "text", text));

            assertThat(api.post("/v1/apply", body).json().toString()).contains("the server resolves no lookup");
        }
        assertThat(stored("postgres")).isEmpty();
    }

    private Optional<String> stored(String name) {
        return api.secrets.get(new ClusterName("pg-a"), name).map(Secret::value);
    }

    /** The variables begin on line 7. */
    private String inventory(String variables) throws IOException {
        return write("inventory.yml", """
                all:
                  children:
                    pg-a:
                      hosts: { 10.0.0.1: { pg_seq: 1, pg_role: primary } }
                      vars:
                        pg_cluster: pg-a
                """ + variables.indent(8));
    }

    private String write(String name, String text) throws IOException {
        var file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text).toString();
    }

    private Result apply(String... arguments) {
        return matriarch(Stream.concat(Stream.of("apply", "--no-wait"), Stream.of(arguments))
                .toArray(String[]::new));
    }

    private Result matriarch(String... arguments) {
        var err = new StringWriter();
        var shell = new Shell(
                new PrintWriter(new StringWriter()), new PrintWriter(err), environment, Ticker.system(), Pause.real());
        return new Result(Main.run(shell, arguments), err.toString());
    }
}
