package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.system.Waiting;
import io.matriarch.app.testing.TestHosts;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.simulator.installation.OrchestratorProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Bare hosts with systemd, and an orchestrator on this machine that is used through the command line. */
final class SystemdFleet implements AutoCloseable {

    final TestHosts hosts;
    final Path directory;
    private final String subnet;
    private final int port;
    private final List<Process> servers = new ArrayList<>();

    /** @param number of its subnet, its ports and its name */
    SystemdFleet(int number, int size, int debian, Path directory) throws IOException {
        this.directory = directory;
        subnet = "10.213." + number;
        port = 7400 + number;
        hosts = debian == 13
                ? TestHosts.bootDebian13("fleet" + number, subnet, 11, size)
                : TestHosts.boot("fleet" + number, subnet, 11, size);
        Files.writeString(directory.resolve("matriarch.conf"), """
        matriarch { http.require-token = false, http.listen = "127.0.0.1:%d", cluster.listen = "127.0.0.1:2%1$d", data-directory = "%s"
          ssh { identity-file = "%s", known-hosts = "%s" } }
        """.formatted(
                        port, directory, hosts.adminKey(), hosts.knownHosts()));
    }

    String address(int host) {
        return subnet + "." + (10 + host);
    }

    /** A cluster of three hosts, each with its own number as {@code pg_seq}. */
    String group(String name, int first, long rpoBytes) {
        var members = IntStream.range(first, first + 3)
                .mapToObj(host -> "        %s: { pg_seq: %d, pg_role: %s }"
                        .formatted(address(host), host, host == first ? "primary" : "replica"));
        return """
            %s:
              hosts:
        %s
              vars: { pg_cluster: %1$s, pg_rpo: %d, pgbackrest_enabled: false, pg_exporter_enabled: false,
                pg_parameters: { shared_buffers: 32MB }, pg_users: [{ name: app, password: app-secret, pgbouncer: true }] }
        """.formatted(name, members.collect(Collectors.joining("\n")), rpoBytes);
    }

    void build(List<Integer> etcd, String groups) throws IOException {
        var members = etcd.stream().map(host -> address(host) + ": {}").collect(Collectors.joining(", "));
        Files.writeString(
                directory.resolve("inventory.yml"),
                "all:\n  children:\n    etcd: { hosts: { %s } }\n%s".formatted(members, groups));
        asAdmin("prepare inventory.yml").orThrow();
        restartOrchestrator();
        run("apply inventory.yml").orThrow();
    }

    void restartOrchestrator() throws IOException {
        servers.forEach(server -> server.destroyForcibly().onExit().join());
        servers.add(command("server --config=matriarch.conf")
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("server.log").toFile()))
                .start());
        await(() -> !get("/v1/hosts").isEmpty());
    }

    /** Empty unless it succeeds. */
    String get(String path) {
        try (var body = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException refused) {
            return "";
        }
    }

    static void await(BooleanSupplier condition) {
        var waiting = new Waiting(Ticker.system(), Pause.real());
        assertThat(waiting.until(waiting.deadline(Duration.ofMinutes(4)), Duration.ofSeconds(1), condition))
                .isTrue();
    }

    TestHosts.Result asAdmin(String line) {
        return run("%s --config=matriarch.conf --ssh-user=%s --ssh-key=%s"
                .formatted(line, TestHosts.ADMIN, hosts.adminKey()));
    }

    TestHosts.Result run(String line) {
        try {
            var process = command(line).start();
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            System.out.printf("$ matriarch %s%n%s", line, output);
            return new TestHosts.Result(process.onExit().join().exitValue(), output);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** As the superuser, in psql. */
    String sql(int host, String database, String script) {
        return hosts.run(
                        host,
                        "cd /; runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 -h /var/lib/matriarch/*/sockets %s <<'END'\n%s\nEND"
                                .formatted(database, script))
                .orThrow()
                .strip();
    }

    private ProcessBuilder command(String line) {
        var words = new ArrayList<>(List.of(
                OrchestratorProcess.javaHome().resolve("bin/java").toString(),
                "-XX:-UseBASE64Intrinsics",
                "-XX:TieredStopAtLevel=1",
                "-Xmx512m",
                "-jar",
                OrchestratorProcess.ownJar().toAbsolutePath().toString()));
        words.addAll(List.of(line.split(" ", -1)));
        var builder = new ProcessBuilder(words).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("MATRIARCH_URL", "http://127.0.0.1:" + port);
        return builder;
    }

    @Override
    public void close() {
        servers.forEach(server -> server.destroyForcibly().onExit().join());
        System.out.println(AdoptionLab.read(directory.resolve("server.log")));
        hosts.close();
    }
}
