package io.matriarch.app.installer;

import io.matriarch.app.testing.TestHosts;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.simulator.installation.OrchestratorApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Debian 13 hosts under systemd that {@code installers/install.sh} sets up, and an orchestrator and clients on this machine. */
final class InstallerLab implements AutoCloseable {

    static final String SUBNET = "10.213.5";
    static final String VIP = SUBNET + ".100";
    static final List<Integer> MEMBERS = List.of(1, 2, 3);

    private static final List<Integer> ALL = List.of(1, 2, 3, 4, 5);
    private static final Duration LIMIT = Duration.ofMinutes(3);

    final TestHosts hosts;

    private final List<Process> processes = new ArrayList<>();
    private Path directory = Path.of("");
    private String installer = "";
    private String server = "";

    InstallerLab() {
        this(TestHosts.bootDebian13("installers", SUBNET, 11, ALL.size()));
    }

    /** Only the orchestrator and the clients are of use then. */
    InstallerLab(TestHosts hosts) {
        this.hosts = hosts;
    }

    void installPackages() {
        onEach(ALL, host -> {
            hosts.copy(Path.of("src/test/resources/installers/install.sh"), host, "/root/install.sh");
            run(host, "bash /root/install.sh packages");
        });
        var archive = run(1, "bash /root/install.sh certificates " + SUBNET);
        onEach(
                ALL,
                host -> run(host, "mkdir -p /root/pki; echo %s | base64 -d | tar -xzC /root/pki".formatted(archive)));
    }

    /** Replaces whatever the hosts have. Host 1 is the primary. */
    void install(String kind, boolean synchronous) throws IOException {
        processes.forEach(Process::destroyForcibly);
        configureOrchestrator(kind);
        installer = "SYNCHRONOUS=%s bash /root/install.sh %s %s".formatted(synchronous, kind, SUBNET);
        onEach(ALL, host -> {
            hosts.start(host);
            run(host, "bash /root/install.sh wipe");
        });
        onEach(MEMBERS, host -> step(host, "start_etcd"));
        step(1, (kind.equals("pigsty") ? "etcd_users " : "") + "member contents");
        onEach(MEMBERS, host -> step(host, host == 1 ? "access" : "member access"));
    }

    /** In a new directory with that prefix. */
    void configureOrchestrator(String kind) throws IOException {
        directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), kind);
        server = "127.0.0.1:" + freePort();
        call(List.of("ssh-keygen", "-t", "ed25519", "-N", "", "-f", "key")).orThrow();
        Files.createFile(file("known_hosts"));
        Files.writeString(file("matriarch.conf"), """
                matriarch {
                  http.listen = "%s"
                  cluster.listen = "127.0.0.1:%d"
                  ssh { identity-file = "%s", known-hosts = "%s" }
                }
                """.formatted(server, freePort(), file("key"), file("known_hosts")));
    }

    String step(int host, String steps) {
        return run(host, "%s %d %s".formatted(installer, host, steps));
    }

    String prepare(String... what) {
        return matriarch(Stream.concat(
                                Stream.of(
                                        "prepare",
                                        "--config=matriarch.conf",
                                        "--ssh-user=" + TestHosts.ADMIN,
                                        "--ssh-key=" + hosts.adminKey(),
                                        "--accept-new-host-keys"),
                                Stream.of(what))
                        .toArray(String[]::new))
                .orThrow();
    }

    void startOrchestrator() {
        start("server", java("server", "--config", "matriarch.conf"));
        await(new OrchestratorApi(URI.create("http://" + server), new ClusterName("any"), "")::isReady);
    }

    TestHosts.Result matriarch(String... arguments) {
        var result = call(java(arguments));
        System.out.println("$ matriarch " + String.join(" ", arguments) + "\n" + result.output());
        return result;
    }

    /** As the application. */
    TestHosts.Result psql(String host, int port, String sql) {
        return call(List.of("psql", "-XAtq", "-h", host, "-p", Integer.toString(port), "-c", sql));
    }

    /** As the superuser; empty if that fails. */
    String ask(int host, String sql) {
        var result = hosts.run(
                host, "cd /; runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 app <<'SQL'\n%s\nSQL".formatted(sql));
        return result.exitCode() == 0 ? result.output().strip() : "";
    }

    String run(int host, String script) {
        return hosts.run(host, script).orThrow().strip();
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    String read(String name) {
        try {
            return Files.readString(file(name));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    void await(BooleanSupplier condition) {
        Eventually.within(LIMIT, () -> {
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            return condition.getAsBoolean();
        });
    }

    /** Its output goes to {@code NAME.log}. */
    Process start(String name, List<String> command) {
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(file(name + ".log").toFile());
        builder.environment()
                .putAll(Map.of(
                        "MATRIARCH_URL",
                        "http://" + server,
                        "PGUSER",
                        "app",
                        "PGPASSWORD",
                        "app-secret",
                        "PGCONNECT_TIMEOUT",
                        "10"));
        try {
            processes.add(builder.start());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return processes.getLast();
    }

    TestHosts.Result call(List<String> command) {
        var ended = start("call", command)
                .onExit()
                .orTimeout(2 * LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
        return new TestHosts.Result(ended.exitValue(), read("call.log").strip());
    }

    void saveLogs() throws IOException {
        saveLogs(ALL);
    }

    void saveLogs(List<Integer> numbers) throws IOException {
        for (var host : numbers) {
            Files.writeString(
                    file("host-%d.log".formatted(host)),
                    hosts.run(
                                    host,
                                    "journalctl -o short-precise -u patroni -u haproxy -u vip-manager -u pgbouncer; tail -n 300 /var/lib/matriarch/*/agent/agent.log /pg/log/*.csv /var/log/postgresql/postgresql*")
                            .output());
        }
    }

    private static List<String> java(String... arguments) {
        return Stream.concat(
                        Stream.of(
                                Path.of(System.getProperty("java.home"), "bin/java")
                                        .toString(),
                                "-XX:-UseBASE64Intrinsics",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-jar",
                                Path.of("target/matriarch.jar").toAbsolutePath().toString()),
                        Stream.of(arguments))
                .toList();
    }

    static void onEach(List<Integer> numbers, Consumer<Integer> work) {
        numbers.stream()
                .map(host -> CompletableFuture.runAsync(() -> work.accept(host), Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
        hosts.close();
    }
}
