package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.tls.Pem;
import io.matriarch.simulator.installation.OrchestratorProcess;
import io.matriarch.simulator.installation.WorkDirectory;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** A lab as its user sees TLS: through the command line, psql, openssl and curl. */
record TlsLab(Lab lab) {

    static final WorkDirectory FILES = new WorkDirectory(
            Path.of("/tmp/matriarch-live-" + ProcessHandle.current().pid()));

    private static final Duration LIMIT = Duration.ofMinutes(3);

    record Ran(int status, String output) {}

    static Ran run(List<String> command) {
        try {
            var process = new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Ran(process.onExit().join().exitValue(), output.strip());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Has to succeed. */
    String matriarch(String... arguments) {
        var ran = attempt(arguments);
        assertThat(ran.status()).as(ran.output()).isZero();
        return ran.output();
    }

    /** Whether an {@code apply} would be refused because a new agent has not reported its clients yet. */
    boolean lacksClients() {
        return attempt("apply", FILES.inventory().toString(), "--dry-run")
                .output()
                .contains("them yet");
    }

    private Ran attempt(String... arguments) {
        var command = new ArrayList<>(List.of(
                "env",
                "MATRIARCH_URL=" + lab.api().base(),
                "MATRIARCH_TOKEN=live-laboratory",
                OrchestratorProcess.javaHome().resolve("bin/java").toString(),
                "-XX:-UseBASE64Intrinsics",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                OrchestratorProcess.ownJar().toString()));
        command.addAll(List.of(arguments));
        return run(command);
    }

    /** Applies the inventory with these variables added. */
    String apply(String... variables) throws IOException {
        return matriarch("apply", inventory(variables).toString(), "--timeout", "3m");
    }

    /** The same through the API, without waiting for an instance that is down. */
    void begin(String... variables) throws IOException {
        var file = inventory(variables);
        lab.api().apply(file.toString(), Files.readString(file));
    }

    private static Path inventory(String... variables) throws IOException {
        var text = new StringBuilder(Files.readString(FILES.inventory()));
        List.of(variables).forEach(line -> text.append("        ").append(line).append('\n'));
        return Files.writeString(FILES.root().resolve("changed.yml"), text);
    }

    void restartOrchestrator(String moreConfiguration) throws IOException, InterruptedException {
        lab.orchestrator().kill();
        Files.writeString(FILES.configuration(), Files.readString(FILES.configuration()) + moreConfiguration + "\n");
        lab.orchestrator().start();
    }

    LabHost primary() {
        var holder = lab.holder();
        return lab.hosts().stream()
                .filter(host -> host.toString().equals(holder))
                .findFirst()
                .orElseThrow();
    }

    /** @param name what the certificate is checked against */
    Ran psql(String name, LabHost host, int port, Path root, String sql) {
        return run(List.of(
                "psql",
                "-XAtqc",
                sql,
                "host=%s hostaddr=%s port=%d dbname=live user=live password=live connect_timeout=5 sslmode=verify-full sslrootcert=%s"
                        .formatted(name, host.address(), port, root)));
    }

    void assertVerifiedThroughEveryPort(List<LabHost> hosts, Path root) throws InterruptedException {
        for (var host : hosts) {
            for (var port : List.of(5432, 6432, 5433, 5434, 5436, 5438)) {
                await(
                        "verify-full on %s:%d".formatted(host, port),
                        () -> psql(host.address(), host, port, root, "select 1").status() == 0);
            }
            for (var name : List.of("pg-live", "pg-live-primary", host.toString())) {
                assertThat(psql(name, host, 5433, root, "select 1")).isEqualTo(new Ran(0, "1"));
            }
            assertThat(psql("other.example.com", host, 5433, root, "select 1").output())
                    .contains("does not match host name");
        }
    }

    /** What that port shows in a handshake. */
    X509Certificate served(LabHost host, int port) {
        var shown =
                run(List.of("openssl", "s_client", "-starttls", "postgres", "-connect", host.address() + ":" + port));
        return Pem.certificates(shown.output()
                        .substring(
                                shown.output().indexOf("-----BEGIN"),
                                shown.output().indexOf("subject=")))
                .getFirst();
    }

    Ran curl(String scheme, LabHost host, String path, Path root) {
        return run(List.of(
                "curl",
                "-sSf",
                "--noproxy",
                "*",
                "--cacert",
                root.toString(),
                "%s://%s:8008%s".formatted(scheme, host.address(), path)));
    }

    /** Until each of these streams with that sslmode, and the primary refuses or admits it without TLS accordingly. */
    void awaitReplication(List<LabHost> standbys, String sslmode) throws InterruptedException {
        var primary = primary();
        for (var standby : standbys) {
            await(
                    "%s streams with %s".formatted(standby, sslmode),
                    () -> standby.ask("select status from pg_stat_wal_receiver where conninfo like '%% sslmode=%s %%'"
                                            .formatted(sslmode))
                                    .equals(Optional.of("streaming"))
                            && primary.ask(
                                            "select count(*) from pg_hba_file_rules where type = 'hostnossl' and address = '%s'"
                                                    .formatted(standby.address()))
                                    .equals(Optional.of(sslmode.equals("verify-full") ? "1" : "0")));
        }
    }

    List<LabHost> standbys() {
        var primary = primary();
        return lab.hosts().stream().filter(host -> !host.equals(primary)).toList();
    }

    void awaitWrites(ServiceClients... clients) throws InterruptedException {
        var now = Instant.now();
        var primary = Set.of(primary().toString());
        for (var each : clients) {
            await(
                    "writes",
                    () -> each.areServedSince(now, primary) || !each.failures().isEmpty());
            assertThat(each.failures()).isEmpty();
        }
    }

    List<String> startTimes(List<LabHost> hosts) {
        return hosts.stream()
                .map(host -> host.ask("select pg_postmaster_start_time()").orElseThrow())
                .toList();
    }

    void await(String what, BooleanSupplier condition) throws InterruptedException {
        assertThat(lab.time().await(LIMIT, condition)).as(what).isTrue();
        System.out.println(Instant.now() + " " + what);
    }
}
