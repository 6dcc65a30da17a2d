package io.matriarch.agent.state;

import io.matriarch.agent.process.AgentMain;
import io.matriarch.agent.process.SpareAgent;
import io.matriarch.agent.rules.TestChannel;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.Waiting;
import io.matriarch.agent.watchdog.WatchdogLink;
import io.matriarch.agent.watchdog.WatchdogProcess;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.etcd.runtime.FreePort;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DatabaseSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Real agents of one cluster, each a JVM of its own with its own PostgreSQL, on loopback addresses 127.0.1.11 and up. */
public final class AgentProcesses implements AutoCloseable {

    public static final Duration LIMIT = Duration.ofSeconds(60);

    /** For tests that wait for the write deadline. They must start no JVM and no etcd while it approaches. */
    public static final LeaseTimings EXPIRING =
            new LeaseTimings(Duration.ofSeconds(14), Duration.ofMillis(700), Duration.ofSeconds(1));

    /** For all other tests: the lease ends only when it is released. */
    public static final LeaseTimings LASTING =
            new LeaseTimings(Duration.ofDays(1), EXPIRING.renewEvery(), EXPIRING.margin());

    private static final ClusterName CLUSTER = new ClusterName("pg-agents");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();

    private final Path base;
    private final List<Agent> agents;

    private AgentProcesses(Path base, List<Agent> agents) {
        this.base = base;
        this.agents = agents;
    }

    public static AgentProcesses of(int size, List<String> etcd, LeaseTimings timings) throws IOException {
        var base = Files.createTempDirectory("agents-");
        // PostgreSQL's account has to get through, when it is not ours.
        Files.setPosixFilePermissions(base, PosixFilePermissions.fromString("rwxr-xr-x"));
        var members = IntStream.rangeClosed(1, size)
                .mapToObj(seq -> new Member(new InstanceId(CLUSTER, seq), new NodeAddress("127.0.1." + (10 + seq))))
                .toList();
        var addresses = members.stream().map(member -> member.address().value()).toList();
        var settings = settings(
                FreePort.on(addresses).orElseThrow(), FreePort.on(addresses).orElseThrow());
        var agents = new ArrayList<Agent>();
        for (var member : members) {
            agents.add(new Agent(
                    base,
                    new AgentConfig(
                            member.instance(),
                            member.address(),
                            base.toString(),
                            Optional.ofNullable(System.getProperty("postgres.bin")),
                            etcd,
                            timings,
                            settings,
                            members,
                            new Secret("of-the-superuser"),
                            new Secret("of-the-replicator"),
                            new TreeMap<>())));
        }
        return new AgentProcesses(base, agents);
    }

    private static ClusterSettings settings(int port, int restPort) {
        var defaults = ClusterSettings.defaults();
        return new ClusterSettings(
                defaults.rto(),
                defaults.rpoBytes(),
                defaults.namespace(),
                port,
                restPort,
                defaults.majorVersion(),
                defaults.checksums(),
                defaults.encoding(),
                defaults.locale(),
                defaults.parameters(),
                defaults.roles(),
                defaults.databases(),
                defaults.etcdEndpoints());
    }

    /** The agent of a cluster that is a standby of {@code upstream}, with its passwords, on the node of {@code seq}. */
    public Agent copying(Agent upstream, int seq) {
        var source = upstream.config;
        var instance = new InstanceId(new ClusterName("pg-copy"), 1);
        var address = get(seq).config.address();
        var outside = new UpstreamSpec(source.address(), source.settings().port());
        var agent = new Agent(
                base,
                new AgentConfig(
                        instance,
                        address,
                        base.toString(),
                        source.binDirectory(),
                        source.etcdEndpoints(),
                        source.lease(),
                        source.settings().withInterior(DatabaseSettings.NONE.from(outside)),
                        List.of(new Member(instance, address)),
                        source.postgresPassword(),
                        source.replicationPassword(),
                        new TreeMap<>()));
        agents.add(agent);
        return agent;
    }

    public Agent get(int seq) {
        return agents.get(seq - 1);
    }

    @Override
    public void close() {
        agents.forEach(Agent::close);
        try (var files = Files.walk(base)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** One agent. */
    public static final class Agent implements AutoCloseable {

        public final AgentConfig config;
        private final Path home;
        private @Nullable Process process;
        private @Nullable Process spare;
        private @Nullable TestChannel channel;

        private Agent(Path base, AgentConfig config) {
            this.config = config;
            home = base.resolve(config.instance().value());
        }

        /** Starts the JVM and attaches to it. */
        public Agent start() throws IOException {
            return start(config);
        }

        public Agent start(AgentConfig with) throws IOException {
            return awaitAttached(launch(AgentMain.class, with, List.of()));
        }

        /** Starts the JVM of the next agent. To be called before {@link #start}. */
        public void prepareSpare() throws IOException, InterruptedException {
            spare = launch(SpareAgent.class, config, List.of());
            awaitAttached(spare)
                    .channel()
                    .awaitReport(LIMIT, report -> report.postgres().isStopped());
            Eventually.within(LIMIT, () -> story().contains("started the watchdog"));
            channel().say(new ToAgent.Retire(false));
            Eventually.within(LIMIT, () -> Files.exists(home.resolve("agent").resolve(SpareAgent.READY)));
        }

        /** Continues in that JVM after a primary's agent was killed. Returns when it has extended the write deadline. */
        public void resumeInSpare() throws IOException {
            var inherited = writeDeadline();
            var next = Objects.requireNonNull(spare, "not prepared");
            try (var input = next.getOutputStream()) {
                input.write('\n');
            }
            awaitAttached(next);
            awaitWriteDeadlineAfter(inherited);
        }

        /** As the watchdog process has it, on the clock of {@link System#nanoTime}. */
        public long writeDeadline() {
            return WatchdogLink.deadlineAt(home.resolve("agent/deadman.sock"), 0)
                    .filter(deadline -> deadline != 0)
                    .orElseThrow(() -> new AssertionError("the watchdog has no deadline:\n" + story()));
        }

        /** A new agent reports the leader key as held before etcd confirms that. Only a renewal moves the deadline further. */
        private void awaitWriteDeadlineAfter(long inherited) {
            var renewed = Math.max(inherited, System.nanoTime() + LeaseState.GRACE.toNanos());
            Eventually.within(LIMIT, () -> writeDeadline() > renewed);
        }

        /** As an operator would. */
        public void pgCtl(String action) throws IOException, InterruptedException {
            var program = Path.of("/proc/" + postmaster() + "/exe").toRealPath().resolveSibling("pg_ctl");
            var account = System.getProperty("user.name").equals("root")
                    ? OsAccount.switchingTo("postgres")
                    : OsAccount.ofThisProcess();
            var words = List.of(
                    program.toString(),
                    "-D",
                    home.resolve("data").toString(),
                    "-l",
                    home.resolve("logs/by-hand.log").toString(),
                    action);
            var ctl = new ProcessBuilder(account.command(words))
                    .directory(home.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                    .start();
            if (ctl.waitFor() != 0) {
                throw new AssertionError("pg_ctl " + action + " failed:\n" + story());
            }
        }

        /** Starts another JVM in place of the one that runs, and attaches to it. */
        public Agent replace() throws IOException {
            var old = Objects.requireNonNull(process);
            var started = launch(List.of("--replace", Long.toString(old.pid())));
            Eventually.within(LIMIT, () -> !old.isAlive());
            awaitAttached(started);
            awaitWriteDeadlineAfter(writeDeadline());
            return this;
        }

        public Process launch(List<String> options) throws IOException {
            return launch(AgentMain.class, config, options);
        }

        private Process launch(Class<?> main, AgentConfig with, List<String> options) throws IOException {
            Files.createDirectories(home.resolve("agent"));
            var file = home.resolve("agent/config.json");
            Files.writeString(file, ProtocolJson.write(with));
            var command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:-UseBASE64Intrinsics",
                    "-Xmx128m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow",
                    // What an operator would read, not what tests do.
                    "-Dlogback.configurationFile="
                            + Path.of("src/main/resources/logback.xml").toAbsolutePath(),
                    "-cp",
                    System.getProperty("java.class.path"),
                    main.getName(),
                    "agent",
                    "--config",
                    file.toString()));
            command.addAll(options);
            return new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                    .start();
        }

        private Agent awaitAttached(Process started) {
            process = started;
            Eventually.within(LIMIT, () -> {
                if (!started.isAlive()) {
                    throw new AssertionError("the agent has ended:\n" + story());
                }
                return attach();
            });
            return this;
        }

        private boolean attach() {
            try {
                channel = TestChannel.open(home.resolve("agent/agent.sock"))
                        .explainedBy(() -> story() + "\n" + read(home.resolve("logs/postgresql.log")))
                        .hello();
                return true;
            } catch (IOException notYet) {
                return false;
            }
        }

        public TestChannel channel() {
            return Objects.requireNonNull(channel, "not started");
        }

        /** The directory of the instance. */
        public Path home() {
            return home;
        }

        private Path log() {
            return home.resolve("agent/agent.log");
        }

        public String story() {
            return read(log());
        }

        private static String read(Path log) {
            try {
                return Files.exists(log) ? Files.readString(log) : "";
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** SIGKILL to the agent and to nothing else. */
        public void killAgent() throws InterruptedException {
            if (!Objects.requireNonNull(process).destroyForcibly().waitFor(10, TimeUnit.SECONDS)) {
                throw new AssertionError("the agent survives SIGKILL");
            }
        }

        /** SIGSTOP to the agent and to nothing else. */
        public void freezeAgent() {
            signal(Objects.requireNonNull(process).pid(), "STOP");
        }

        public static void signal(long process, String name) {
            try {
                new ProcessBuilder("/bin/sh", "-c", "kill -s " + name + " " + process)
                        .start()
                        .waitFor();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }

        /** SIGTERM to the agent. */
        public int terminateAgent() throws InterruptedException {
            var ending = Objects.requireNonNull(process);
            ending.destroy();
            if (!ending.waitFor(10, TimeUnit.SECONDS)) {
                throw new AssertionError("the agent does not end:\n" + story());
            }
            return ending.exitValue();
        }

        public long postmaster() {
            try {
                return Long.parseLong(
                        Files.readAllLines(home.resolve("data/postmaster.pid")).getFirst());
            } catch (IOException e) {
                throw new AssertionError("no postmaster:\n" + story(), e);
            }
        }

        public void killPostmaster() {
            ProcessHandle.of(postmaster()).ifPresent(ProcessHandle::destroyForcibly);
        }

        Connection connect() throws SQLException {
            return DriverManager.getConnection(
                    "jdbc:postgresql://%s:%d/postgres?connectTimeout=2&socketTimeout=5"
                            .formatted(config.address(), config.settings().port()),
                    "postgres",
                    config.postgresPassword().value());
        }

        /** Whether a write is accepted now. */
        public boolean accepts(String sql) {
            try (var connection = connect();
                    var statement = connection.createStatement()) {
                statement.execute(sql);
                return true;
            } catch (SQLException refused) {
                return false;
            }
        }

        public int rest(String path) {
            var url = "http://%s:%d%s"
                    .formatted(config.address(), config.settings().restPort(), path);
            try {
                return HTTP.send(
                                HttpRequest.newBuilder(URI.create(url))
                                        .timeout(Duration.ofSeconds(5))
                                        .build(),
                                HttpResponse.BodyHandlers.discarding())
                        .statusCode();
            } catch (IOException e) {
                throw new UncheckedIOException(url, e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }

        @Override
        public void close() {
            if (spare != null) {
                spare.destroyForcibly();
            }
            if (process != null) {
                process.destroyForcibly();
                try {
                    process.waitFor(10, TimeUnit.SECONDS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            new WatchdogProcess(home.resolve("agent/deadman.sock"), home.resolve("data"), home.resolve("agent"))
                    .killAll(new Waiting(Ticker.system(), Pause.real()));
            if (Files.exists(home.resolve("data/postmaster.pid"))) {
                killPostmaster();
                // The children of a frozen server do not notice that the postmaster has died.
                ProcessHandle.allProcesses().filter(this::isOurs).forEach(ProcessHandle::destroyForcibly);
                Eventually.within(LIMIT, () -> ProcessHandle.allProcesses().noneMatch(this::isOurs));
            }
        }

        private boolean isOurs(ProcessHandle process) {
            try {
                return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd"))
                        .startsWith(home);
            } catch (IOException | SecurityException gone) {
                return false;
            }
        }
    }
}
