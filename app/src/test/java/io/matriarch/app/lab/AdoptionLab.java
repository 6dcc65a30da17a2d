package io.matriarch.app.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.matriarch.orchestrator.wire.ClusterBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.simulator.installation.Account;
import io.matriarch.simulator.installation.ChildProcess;
import io.matriarch.simulator.installation.ChildProcesses;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.LocalEtcd;
import io.matriarch.simulator.installation.LocalHost;
import io.matriarch.simulator.installation.OrchestratorApi;
import io.matriarch.simulator.installation.OrchestratorProcess;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.installation.Sshd;
import io.matriarch.simulator.installation.WorkDirectory;
import io.matriarch.simulator.lab.LabFiles;
import io.matriarch.simulator.lab.LabNetwork;
import io.matriarch.simulator.lab.Namespaces;
import io.matriarch.simulator.lab.OrchestratorServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three hosts, an etcd, an orchestrator, and an HAProxy that checks port 8008; the databases on the hosts are the tests'. */
final class AdoptionLab implements AutoCloseable {

    static final List<Integer> HOSTS = List.of(1, 2, 3);
    static final String BIN = IntStream.rangeClosed(15, 18)
            .mapToObj("/usr/lib/postgresql/%d/bin"::formatted)
            .filter(bin -> Files.exists(Path.of(bin, "initdb")))
            .findFirst()
            .orElseThrow();
    static final int BALANCER_PORT = 5000;

    private static final String TOKEN = "adoption-laboratory";
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** What a command has printed and exited with. */
    record Run(int exitCode, String output) {}

    private final RealTime time = RealTime.real();
    private final Account account = Account.unprivileged();
    private final LabNetwork net;
    private final int number;
    private final String control;
    private final String controlAddress;
    private final String patroniBin;
    private final Namespaces namespaces;
    private final WorkDirectory files;
    private final ChildProcesses children;
    private final Sshd sshd;
    private final OrchestratorApi api;
    private final OrchestratorServer orchestrator;
    private String sshdSettings = "";

    AdoptionLab() {
        this(new LabNetwork("mxad", "10.97.37"), BIN);
    }

    /** @param patroniBin the PostgreSQL binaries that Patroni runs */
    AdoptionLab(LabNetwork net, String patroniBin) {
        this(net, patroniBin, Namespaces.claim(net), 1);
    }

    /** A second installation on the same network, to be closed before this one. */
    AdoptionLab neighbor() {
        return new AdoptionLab(net, patroniBin, namespaces, 2);
    }

    private AdoptionLab(LabNetwork net, String patroniBin, Namespaces namespaces, int number) {
        this.net = net;
        this.patroniBin = patroniBin;
        this.namespaces = namespaces;
        this.number = number;
        control = net.orchestrator() + (number == 1 ? "" : number);
        controlAddress = number == 1 ? net.addressOfOrchestrator() : net.range() + ".9";
        files = WorkDirectory.create(number == 1 ? "matriarch-adopt" : "matriarch-other", account);
        children = new ChildProcesses(files);
        sshd = new Sshd(children, Programs.find(), account, files, LabFiles.SSH, time);
        api = new OrchestratorApi(
                URI.create("http://%s:%d".formatted(controlAddress, LabFiles.HTTP)), LabFiles.CLUSTER, TOKEN);
        orchestrator = new OrchestratorServer(control, children, files, api, time);
    }

    /** @param configuration more lines for the orchestrator's */
    void build(String configuration) throws InterruptedException {
        build(configuration, HOSTS);
        startBalancer();
    }

    /** Gives the hosts PgBouncer 1.24 of Debian 13, whichever is installed. To be called before the build. */
    void useNewPgbouncer() throws IOException, InterruptedException {
        useOfDebian13("/usr/sbin/pgbouncer");
    }

    /** The same for any program. */
    void useOfDebian13(String program) throws IOException, InterruptedException {
        var directory = "/var/cache/matriarch-" + Path.of(program).getFileName();
        install("../scripts/debian-13-program", program, directory);
        sshdSettings = (sshdSettings.isEmpty() ? "SetEnv PATH=/usr/local/bin:/usr/bin:/bin\n" : sshdSettings)
                .replace("PATH=", "PATH=%s/bin:".formatted(directory));
    }

    /** Runs a download, which may take as long as the test's own timeout. */
    static void install(String... command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(output);
        }
    }

    /** Pulls the host's cable, or plugs it in again. */
    void cut(int host, boolean cut) {
        Programs.output(List.of("ip", "-n", net.switchName(), "link", "set", "v-n" + host, cut ? "down" : "up"));
    }

    /** Without the HAProxy. */
    void build(String configuration, List<Integer> hosts) throws InterruptedException {
        var etcd = new LocalEtcd.Member(
                net.etcd(number), net.addressOfEtcd(number), 2379, 2380, Namespaces.inside(net.etcd(number)));
        namespaces.add(etcd.name(), etcd.address());
        new LocalEtcd(children, Programs.find(), account, files, List.of(etcd), time).start();
        hosts.forEach(this::addHost);
        sshd.prepare(hosts.stream().map(this::host).toList());
        for (var host : hosts) {
            var file = files.sshdConfiguration(host(host));
            files.write(file, read(file) + sshdSettings);
            sshd.start(host(host));
        }
        namespaces.add(control, controlAddress);
        files.write(
                files.configuration(),
                LabFiles.configuration(net, files, account.name(), List.of(etcd), "", TOKEN)
                                .replace(net.addressOfOrchestrator(), controlAddress)
                        + configuration);
        orchestrator.start();
    }

    /** Gives up on a server after three failed checks, half a second apart, and closes its sessions then. */
    private void startBalancer() {
        var text = new StringBuilder("""
                defaults
                  mode tcp
                  timeout connect 4s
                  timeout client 10m
                  timeout server 10m
                  timeout check 3s
                listen primary
                  bind %s:%d
                  option httpchk OPTIONS /primary
                  default-server inter 500ms fall 3 rise 2 on-marked-down shutdown-sessions
                """.formatted(balancer(), BALANCER_PORT));
        HOSTS.forEach(host -> text.append("  server host%d %s:5432 check port 8008\n".formatted(host, address(host))));
        var file = files.root().resolve("haproxy.cfg");
        files.write(file, text.toString());
        start("haproxy", List.of("/usr/sbin/haproxy", "-db", "-f", file.toString()));
    }

    private LocalHost host(int number) {
        return new LocalHost(LabFiles.CLUSTER.instance(number), address(number), Namespaces.inside(net.node(number)));
    }

    /** A network namespace, without sshd. */
    void addHost(int host) {
        namespaces.add(net.node(host), address(host));
    }

    String patroniBin() {
        return patroniBin;
    }

    boolean runsPatroni(int host) {
        return Namespaces.processes(net.node(host)).stream()
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .flatMap(process -> process.info().commandLine().stream())
                .anyMatch(line -> line.contains(" /usr/bin/patroni "));
    }

    ClusterBody cluster(String name) {
        try (var own = new OrchestratorApi(api.base(), new ClusterName(name), TOKEN)) {
            return own.cluster();
        }
    }

    /** The body of the API's answer. */
    byte[] get(String path) throws IOException {
        var request = api.base().resolve(path).toURL().openConnection();
        request.setRequestProperty("Authorization", "Bearer " + TOKEN);
        try (var body = request.getInputStream()) {
            return body.readAllBytes();
        }
    }

    String address(int host) {
        return net.addressOfNode(host);
    }

    String balancer() {
        return net.addressOfClients();
    }

    String network() {
        return net.range() + ".0/24";
    }

    String etcd() {
        return net.addressOfEtcd(number) + ":2379";
    }

    WorkDirectory files() {
        return files;
    }

    OrchestratorServer orchestrator() {
        return orchestrator;
    }

    /** A cluster that a failed test has left would be started again on the next test's ports. */
    void forgetClusters() throws InterruptedException {
        orchestrator.kill();
        Programs.output(List.of(
                "rm", "-f", files.orchestrator().resolve("journal.mv.db").toString()));
        orchestrator.start();
    }

    /** Every process of the host is killed, and it stays down. */
    void crash(int host) {
        Namespaces.killAll(net.node(host));
    }

    void boot(int host) throws InterruptedException {
        sshd.start(host(host));
    }

    /** The command as the user of PostgreSQL on that host. */
    List<String> on(int host, String... command) {
        return host(host)
                .running(account.running(Stream.concat(Stream.of("env", "HOME=/nonexistent"), Stream.of(command))
                        .toList()));
    }

    /** Runs a script there that has to succeed. */
    String shell(int host, String script) {
        return Programs.output(on(host, "sh", "-ec", "cd /; " + script));
    }

    /** What the server with that socket directory answers its superuser; the error message if it does not. */
    String ask(int host, Path sockets, String sql) {
        try {
            return Programs.output(on(
                    host,
                    "env",
                    "-C",
                    "/",
                    "PGPASSWORD=super-secret",
                    "timeout",
                    "10",
                    BIN + "/psql",
                    "-h",
                    sockets.toString(),
                    "-XAtqc",
                    sql));
        } catch (InstallationFailure failed) {
            return String.valueOf(failed.getMessage());
        }
    }

    ChildProcess start(String name, List<String> command) {
        return children.start(name, files.root(), command);
    }

    Run matriarch(String... arguments) {
        var command = new ArrayList<>(List.of(
                OrchestratorProcess.javaHome().resolve("bin/java").toString(),
                "-XX:-UseBASE64Intrinsics",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                OrchestratorProcess.ownJar().toString()));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(Map.of("MATRIARCH_URL", api.base().toString(), "MATRIARCH_TOKEN", TOKEN));
        try {
            var process = builder.start();
            var output = new String(process.getInputStream().readAllBytes(), UTF_8);
            System.out.printf("$ matriarch %s%n%s%n", String.join(" ", arguments), output);
            return new Run(process.waitFor(), output);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(stopped);
        }
    }

    /** The orchestrator's log, which has a line for each event. */
    String log() {
        return read(files.log("orchestrator"));
    }

    static String read(Path file) {
        try {
            return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    void await(String what, BooleanSupplier condition) throws InterruptedException {
        var until = time.ticker().nanos() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (time.ticker().nanos() - until > 0) {
                throw new AssertionError("timed out waiting for " + what);
            }
            time.sleep(Duration.ofMillis(200));
        }
    }

    /** Prints the end of every log, for the reader of a failed run. */
    void printLogs(String of) {
        files.contents().stream()
                .filter(file ->
                        file.toString().endsWith(".log") && !file.toString().matches(".*(sshd|etcd)[^/]*"))
                .filter(file ->
                        file.toString().contains(of) || file.toString().matches(".*/(orchestrator|haproxy).log"))
                .forEach(file -> {
                    var lines = read(file).lines().toList();
                    System.out.println("=== " + file);
                    lines.subList(Math.max(0, lines.size() - 60), lines.size()).forEach(System.out::println);
                });
    }

    @Override
    public void close() {
        children.stopStarting().forEach(child -> child.end(Duration.ZERO));
        api.close();
        if (number == 1) {
            namespaces.close();
        } else {
            IntStream.rangeClosed(4, 6).forEach(this::crash);
        }
        files.delete();
    }

    /** SQL for a function in C whose library is a file of the data directory, which no standby has. */
    static String functionWithLocalLibrary() {
        return "copy (select where false) to program 'cp %s/../lib/autoinc.so local.so'; create function autoinc() returns trigger language c as './local'"
                .formatted(BIN);
    }
}
