package io.matriarch.orchestrator.prepare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.etcd.runtime.FreePort;
import io.matriarch.etcd.testing.TestAuthority;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.orchestrator.ssh.SshKeys;
import io.matriarch.orchestrator.survey.Account;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostCommandOptions;
import io.matriarch.orchestrator.survey.InventorySource;
import io.matriarch.orchestrator.testing.TestSshd;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code doctor} against a real sshd and etcd on loopback. No server runs. */
final class DoctorIT {

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit fills it in
    private Path directory;

    @Test
    void checksAHostAndChangesNothing() throws IOException {
        try (var sshd = TestSshd.start();
                var etcd = TestEtcd.single();
                var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var options = options("""
                    etcd.endpoints = ["%s"]
                    ssh { user = %s, port = %d, identity-file = "%s", known-hosts = "%s" }
                    node.base-directory = "%s"
                    """.formatted(
                            etcd.endpoints().getFirst(),
                            sshd.user(),
                            sshd.port(),
                            sshd.identityFile(),
                            sshd.knownHostsFile(),
                            sshd.nodes()));
            var inventory = inventory(taken.getLocalPort());
            var knownHosts = Files.readString(sshd.knownHostsFile());

            var findings = Doctor.check(options, inventory, Clock.offset(Clock.systemUTC(), Duration.ofHours(1)));

            assertThat(passed(findings))
                    .contains("configuration", "journal", "ssh-key", "reachable", "alarms", "quota", "compaction")
                    .contains("ssh", "architecture", "packages", "directories");
            assertThat(Hosts.problems(findings))
                    .anyMatch(problem -> problem.startsWith("ERROR api: no server answers"))
                    .anyMatch(problem -> problem.startsWith("WARNING members: etcd has 1 member"))
                    .anyMatch(problem ->
                            problem.startsWith("ERROR ports: port %d (pg_port)".formatted(taken.getLocalPort())))
                    .anyMatch(problem -> problem.matches("WARNING clock: the clock is 3\\d{3}\\.\\d s behind.*"));
            assertThat(findings)
                    .filteredOn(finding -> finding.check().equals("versions"))
                    .map(finding -> finding.message().replaceFirst(" .*", ""))
                    .contains("etcd", "PostgreSQL", "HAProxy", "PgBouncer", "postgres_exporter", "OpenSSH", "Patroni");
            assertThat(sshd.nodes()).isEmptyDirectory();
            assertThat(directory.resolve("data")).doesNotExist();

            sshd.changeHostKey();
            etcd.kill();

            assertThat(Hosts.problems(Doctor.check(options, inventory, Clock.systemUTC())))
                    .anyMatch(problem -> problem.matches("ERROR host-key: the host key SHA256:\\S+ differs from .*"))
                    .anyMatch(problem -> problem.matches("ERROR reachable: \\S+ is unreachable: .*"));
            assertThat(sshd.knownHostsFile()).hasContent(knownHosts);
        }
    }

    @Test
    void comparesARunningServerWithItsData() throws Exception {
        try (var sshd = TestSshd.start();
                var etcd = TestEtcd.single()) {
            var port = freePort();
            var options = options(
                    "etcd.endpoints = [\"%s\"], ssh { user = %s, port = %d, identity-file = \"%s\", known-hosts = \"%s\" }"
                            .formatted(
                                    etcd.endpoints().getFirst(),
                                    sshd.user(),
                                    sshd.port(),
                                    sshd.identityFile(),
                                    sshd.knownHostsFile()));
            try {
                asItsUser(sshd, """
                        initdb -N -U postgres -E UTF8 --locale=C data
                        pg_ctl start -D data -l log -o "-p %1$d -h 127.0.0.1 -k $PWD -F"
                        psql -X -v ON_ERROR_STOP=1 -h "$PWD" -p %1$d -U postgres <<'SQL'
                        CREATE DATABASE closed;
                        ALTER DATABASE closed SET session_preload_libraries = absent;
                        CREATE DATABASE shop;
                        \\c shop
                        CREATE COLLATION aged (provider = icu, locale = 'de', version = '1.0');
                        CREATE COLLATION gone (locale = 'C.utf8');
                        CREATE TABLE words (a text COLLATE aged UNIQUE, b text COLLATE gone UNIQUE);
                        UPDATE pg_collation SET collcollate = 'xx_XX', collctype = 'xx_XX' WHERE collname = 'gone';
                        \\c postgres
                        ALTER DATABASE shop RENAME TO U&"it's a=b $x * \\00e4";
                        SQL
                        """.formatted(port));

                assertThat(Hosts.problems(Doctor.check(options, inventory(port), Clock.systemUTC())))
                        .filteredOn(problem -> problem.startsWith("WARNING software"))
                        .anyMatch(problem -> problem.endsWith("ICU de, and indexes that were built with 1.0"))
                        .anyMatch(problem -> problem.endsWith("pg-1 lacks the locale libc xx_XX"))
                        .anyMatch(problem -> problem.endsWith("pg-1 lacks the library absent"))
                        .anyMatch(problem -> problem.contains("the database 'closed' refuses the login"));
            } finally {
                asItsUser(sshd, "pg_ctl stop -D data -m immediate");
            }
        }
    }

    private static void asItsUser(TestSshd sshd, String script) throws Exception {
        var whole = "cd %s; for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done; %s"
                .formatted(sshd.nodes(), script);
        if (sshd.user().equals(System.getProperty("user.name"))) {
            output("sh", "-ec", whole);
        } else {
            output("runuser", "-u", sshd.user(), "--", "sh", "-ec", whole);
        }
    }

    @Test
    void checksAnEtcdWithClientCertificates() throws Exception {
        var authority = new TestAuthority(Files.createDirectory(directory.resolve("tls")));
        var identity = authority.sign("doctor");
        var key =
                Files.writeString(directory.resolve("pkcs8.pem"), identity.key().value());
        try (var etcd = TestEtcd.guarded(authority)) {
            var settings =
                    "etcd { endpoints = [\"%s\"], ca-file = \"%s\", certificate-file = \"%s\", key-file = \"%s\" }\n"
                            .formatted(
                                    etcd.endpoints().getFirst(),
                                    Files.writeString(directory.resolve("ca.pem"), authority.authorities()),
                                    Files.writeString(directory.resolve("doctor.pem"), identity.certificates()),
                                    Files.writeString(
                                            directory.resolve("key.pem"),
                                            output("openssl", "pkey", "-traditional", "-in", key.toString())));

            assertThat(passed(Doctor.check(options(settings), Clock.systemUTC())))
                    .contains("reachable", "alarms", "quota");
        }
    }

    @Test
    void namesAKeyFileThatCannotBeRead() throws Exception {
        var sound = new TestAuthority(directory).sign("us").key().value();
        var encrypted = output(
                "openssl", "rsa", "-traditional", "-aes128", "-passout", "pass:secret", "-in", directory + "/us.key");
        var lacksALine = sound.replaceFirst("\n.*\n-----END", "\n-----END");

        for (var text :
                List.of(encrypted, lacksALine, SshKeys.generate().privateKey().value())) {
            assertThat(text).contains("PRIVATE KEY-----");
            var key = Files.writeString(directory.resolve("unreadable.key"), text);
            for (var prefix : List.of("etcd.", "tls.ca-")) {
                var settings = "%1$scertificate-file = \"%2$s/ca.crt\", %1$skey-file = \"%3$s\""
                        .formatted(prefix, directory, key);

                assertThat(Hosts.problems(Doctor.check(options(settings), Clock.systemUTC())))
                        .singleElement()
                        .asString()
                        .startsWith("ERROR configuration")
                        .contains(
                                prefix + "key-file",
                                key.toString(),
                                "expected a PEM file with an unencrypted private key");
            }
        }
    }

    @Test
    void reportsAFullEtcdAndARefusedLogin() throws IOException {
        try (var etcd = TestEtcd.single()) {
            var endpoints =
                    "etcd.endpoints = [\"%s\"]\n".formatted(etcd.endpoints().getFirst());
            etcd.ctl("user", "add", "root:right");
            etcd.ctl("user", "grant-role", "root", "root");
            etcd.restartWithQuota(4096);
            assertThatThrownBy(() -> etcd.ctl("put", "key", "value")).hasMessageContaining("database space exceeded");
            etcd.ctl("auth", "enable");

            assertThat(Hosts.problems(Doctor.check(
                            options(endpoints + "etcd { user = root, password = right }"), Clock.systemUTC())))
                    .anyMatch(problem -> problem.startsWith("ERROR alarms: etcd has raised NOSPACE"))
                    .anyMatch(problem -> problem.startsWith("WARNING quota"));
            assertThat(Hosts.problems(Doctor.check(
                            options(endpoints + "etcd { user = root, password = wrong }"), Clock.systemUTC())))
                    .anyMatch(problem -> problem.startsWith("ERROR access: etcd refuses the login"));
        }
    }

    @Test
    void generatesAKeyThatOpenSshReads() throws Exception {
        var key = SshKeys.generate();
        var file = directory.resolve(".ssh/id_ed25519");

        Account.current().append(file, key.privateKey().value());

        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(output("ssh-keygen", "-y", "-f", file.toString())).startsWith(key.publicKey());
    }

    private HostCommandOptions options(String settings) throws IOException {
        var file =
                Files.writeString(directory.resolve("matriarch.conf"), """
                matriarch {
                  journal.url = "jdbc:h2:file:%s/data/journal"
                  http.listen = "127.0.0.1:%d"
                  http.require-token = false
                  %s
                }
                """.formatted(directory, freePort(), settings));
        return new HostCommandOptions(Optional.of(file), Optional.empty(), Optional.empty(), Map.of());
    }

    private static InventorySource inventory(int port) {
        return Hosts.inventory("""
                all:
                  children:
                    pg:
                      hosts: { 127.0.0.1: { pg_seq: 1, pg_role: primary } }
                      vars: { pg_cluster: pg, pg_port: %d }
                """.formatted(port));
    }

    private static int freePort() {
        return FreePort.on(List.of("127.0.0.1")).orElseThrow();
    }

    private static List<String> passed(List<Finding> findings) {
        return findings.stream()
                .filter(finding -> finding.severity() == Finding.Severity.OK)
                .map(Finding::check)
                .toList();
    }

    private static String output(String... command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
