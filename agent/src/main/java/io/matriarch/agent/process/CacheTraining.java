package io.matriarch.agent.process;

import io.matriarch.agent.config.SelfSignedCertificate;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.server.DriverWarmup;
import io.matriarch.agent.system.Waiting;
import io.matriarch.agent.tls.Https;
import io.matriarch.agent.tls.HttpsListener;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.decider.DeciderWarmup;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.etcd.runtime.CarrierThreads;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The run from which {@code scripts/agent-cache} records the AOT cache: an agent without an assignment or sidecars, whose etcd never answers.
 * It needs no server on the build machine, and connects only to its own sockets.
 */
final class CacheTraining {

    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Until the first calls to etcd have timed out. */
    private static final Duration RUN = Duration.ofSeconds(2);

    /** What only a running PostgreSQL, an etcd that answers or a decision would load. */
    static final List<String> PRELOADED_PACKAGES = Stream.of(
                    "agent",
                    "core/failover",
                    "core/observation",
                    "etcd/admin",
                    "etcd/client",
                    "etcd/decider",
                    "etcd/lease",
                    "etcd/move",
                    "etcd/vip",
                    "etcd/watch")
            .map("io/matriarch/"::concat)
            .toList();

    private static final Pattern PRELOADED = Pattern.compile(
            "((?:" + String.join("|", PRELOADED_PACKAGES)
                    + "|org/postgresql/(?:core|jdbc|shaded))/[\\w/$]+|io/etcd/jetcd/api/(?:Lease|Watch|Txn|Range|Put|Response|KeyValue)[\\w$]*)\\.class");

    private CacheTraining() {}

    /** Takes an empty directory to work in. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        CarrierThreads.provide();
        var base = Path.of(arguments[0]);
        var waiting = new Waiting(Ticker.system(), Pause.real());
        var etcd = listener();
        var config = config(base, etcd.getLocalPort(), Map.of());
        var file = Files.writeString(base.resolve("config.json"), ProtocolJson.write(config));
        var home = Home.below(base, config.instance(), List.of());
        var agent = Thread.ofPlatform().daemon().start(() -> AgentMain.run(file));
        var hasRun = false;
        try (etcd) {
            preload();
            DriverWarmup.run(home, ServerSettings.of(config), waiting.ticker());
            DeciderWarmup.run();
            ProtocolJson.read(ProtocolJson.write(new ToAgent.Configure(config)), ToAgent.class);
            AgentWarmup.run(config, true);
            AgentWarmup.run(config, false);
            hasRun = waiting.until(waiting.deadline(TIMEOUT), Duration.ofMillis(100), () -> answers(config));
            shakeHands(base, etcd.getLocalPort(), home);
            waiting.pause().pause(RUN);
        } finally {
            agent.interrupt();
            agent.join(TIMEOUT.toMillis());
            // The watchdog process.
            ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
        }
        System.exit(hasRun ? 0 : 1);
    }

    private static ServerSocket listener() throws IOException {
        return new ServerSocket(0, 0, InetAddress.ofLiteral(LOOPBACK));
    }

    private static AgentConfig config(Path base, int etcdPort, Map<String, String> named) throws IOException {
        var instance = InstanceId.parse("pg-training-1");
        var address = new NodeAddress(LOOPBACK);
        var usual = ClusterSettings.defaults();
        var password = new Secret("unused");
        try (var postgres = listener();
                var rest = listener()) {
            var settings = new ClusterSettings(
                    usual.rto(),
                    usual.rpoBytes(),
                    usual.namespace(),
                    postgres.getLocalPort(),
                    rest.getLocalPort(),
                    Optional.empty(),
                    usual.checksums(),
                    usual.encoding(),
                    usual.locale(),
                    new TreeMap<>(),
                    List.of(),
                    List.of(),
                    List.of());
            return new AgentConfig(
                    instance,
                    address,
                    base.toString(),
                    Optional.empty(),
                    List.of("http://" + LOOPBACK + ":" + etcdPort),
                    Timings.of(settings).lease(),
                    settings.withNamed(new TreeMap<>(named)),
                    List.of(new Member(instance, address)),
                    password,
                    password,
                    new TreeMap<>());
        }
    }

    /** A rejoin begins with a login over TLS, which has a timeout. The agent has made that certificate unless openssl is missing. */
    private static void shakeHands(Path base, int etcdPort, Home home) throws IOException {
        var pair = SelfSignedCertificate.Pair.of(home);
        var files = new TreeMap<String, String>();
        files.put(NamedSetting.REST_CERTFILE.key(), pair.certificate().toString());
        files.put(NamedSetting.REST_KEYFILE.key(), pair.key().toString());
        HttpsListener.warmUp(new Https(config(base, etcdPort, files)));
    }

    private static void preload() throws IOException {
        try (var jar = new JarFile(System.getProperty("java.class.path"))) {
            jar.stream()
                    .map(entry -> PRELOADED.matcher(entry.getName()))
                    .filter(Matcher::matches)
                    .forEach(name -> Class.forName(
                            CacheTraining.class.getModule(), name.group(1).replace('/', '.')));
        }
    }

    private static boolean answers(AgentConfig config) {
        try (var socket =
                new Socket(InetAddress.ofLiteral(LOOPBACK), config.settings().restPort())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write("GET /primary HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() >= 0;
        } catch (IOException notYet) {
            return false;
        }
    }
}
