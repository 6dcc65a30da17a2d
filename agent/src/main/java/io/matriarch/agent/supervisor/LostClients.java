package io.matriarch.agent.supervisor;

import io.matriarch.agent.pgbouncer.Pgbouncer;
import io.matriarch.agent.pgbouncer.PoolerConsole;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Waiting;
import io.matriarch.protocol.member.AgentConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the transactions of clients that were lost while an answer was on its way, as when another member's host dies with its HAProxy. Linux
 * sends no keepalives then, and their locks would stay for a quarter of an hour. For one thread.
 */
final class LostClients {

    private static final Logger LOG = LoggerFactory.getLogger(LostClients.class);
    private static final Duration ANSWER = Duration.ofSeconds(2);

    /**
     * Linux retransmits for the seventh time after 25 s and for the eighth after 51 s, so only that one reaches a client that was away for
     * 30 s. A slow reader has another timer, and no retransmissions.
     */
    private static final int RETRANSMISSIONS = 8;

    /** ICMP errors undo the backoff, so the count alone does not prove that time has passed. */
    private static final Duration CLIENT_SILENCE = Duration.ofSeconds(35);

    private static final Duration SERVER_SILENCE = Duration.ofSeconds(15);

    private static final String RETRANSMISSION_TIMER = "01:";
    private static final int RETRANSMITTED_COLUMN = 12;

    private record Connection(int localPort, InetSocketAddress peer) {}

    /**
     * Of a connection whose peer acknowledges nothing.
     *
     * @param unanswered the retransmissions at the check before; the answer to a later one may be on its way
     */
    record Silence(long sinceNanos, int retransmissions, int unanswered) {

        Silence next(int count, long nowNanos) {
            return count < retransmissions
                    ? new Silence(nowNanos, count, 0)
                    : new Silence(sinceNanos, count, retransmissions);
        }

        boolean isLostClient(long nowNanos) {
            return unanswered >= RETRANSMISSIONS && nowNanos - sinceNanos >= CLIENT_SILENCE.toNanos();
        }

        boolean isSuspectServer(long nowNanos) {
            return retransmissions >= RETRANSMISSIONS - 1
                    && retransmissions > unanswered
                    && nowNanos - sinceNanos >= SERVER_SILENCE.toNanos();
        }
    }

    private final Path directory;
    private final Waiting waiting;
    private final Consumer<List<InetSocketAddress>> servers;
    private List<String> retransmitted = List.of();
    private Map<Connection, Silence> silences = Map.of();
    private boolean urgent;

    /** @param servers gets the silent peers, which can also be a pooler's servers; again only after another retransmission, so ever more rarely */
    LostClients(Path directory, Waiting waiting, Consumer<List<InetSocketAddress>> servers) {
        this.directory = directory;
        this.waiting = waiting;
        this.servers = servers;
    }

    /** Whether a client is about to count as lost, so that {@link #end} should be called every second. */
    boolean isUrgent() {
        return urgent;
    }

    /** Of the direct sessions only those are ended that come through a member. */
    void end(AgentConfig config) throws IOException {
        var now = waiting.ticker().nanos();
        silences = silentConnections(now);
        urgent = silences.values().stream()
                .anyMatch(one -> one.retransmissions() >= RETRANSMISSIONS - 1 && !one.isLostClient(now));
        var fresh = where(one -> one.isSuspectServer(now))
                .map(Connection::peer)
                .distinct()
                .toList();
        if (!fresh.isEmpty()) {
            servers.accept(fresh);
        }
        var lost = new TreeMap<Integer, Set<InetSocketAddress>>();
        where(one -> one.isLostClient(now))
                .forEach(one -> lost.computeIfAbsent(one.localPort(), _ -> new LinkedHashSet<>())
                        .add(one.peer()));
        var conditions = new ArrayList<String>();
        for (var peer : lost.getOrDefault(config.settings().port(), Set.of())) {
            var host = peer.getAddress().getHostAddress();
            if (config.members().stream()
                    .anyMatch(member ->
                            InetAddress.ofLiteral(member.address().value()).equals(peer.getAddress()))) {
                conditions.add("(client_addr = '%s' AND client_port = %d)".formatted(host, peer.getPort()));
            }
        }
        var pooler = config.settings().sidecars().pooler();
        if (pooler.isPresent()) {
            conditions.addAll(inPooler(Pgbouncer.OWN, pooler.get().port(), lost));
            conditions.addAll(inPooler(Pgbouncer.OF_LEADER, pooler.get().leaderPort(), lost));
        }
        if (!conditions.isEmpty()) {
            var home = Home.below(Path.of(config.baseDirectory()), config.instance(), List.of());
            try (var sql = new Sql(() -> Sql.Target.superuser(home, ServerSettings.of(config)), waiting.ticker())) {
                sql.values(
                                ANSWER,
                                "SELECT pid, pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' AND (%s)"
                                        .formatted(String.join(" OR ", conditions)))
                        .forEach(pid -> LOG.warn("ended the session with pid {}, whose client is unreachable", pid));
            }
        }
    }

    /** Disconnects them from 1.24 on, where clients have ids. Before that, it returns conditions for their local backends. */
    private List<String> inPooler(String name, int port, Map<Integer, Set<InetSocketAddress>> lost) throws IOException {
        var peers = lost.get(port);
        if (peers == null) {
            return List.of();
        }
        var console = new PoolerConsole(directory.resolve(name).resolve(Pgbouncer.socket(port)), waiting);
        var clients = console.ask(
                "SHOW CLIENTS",
                row -> !row.getOrDefault("link", "").isEmpty()
                        && !"unix".equals(row.get("addr"))
                        && peers.contains(new InetSocketAddress(
                                row.getOrDefault("addr", ""), Integer.parseInt(row.getOrDefault("port", "0")))));
        if (clients.stream().anyMatch(row -> row.containsKey("id"))) {
            LOG.warn("disconnecting {} unreachable clients of {}", clients.size(), name);
            console.execute(
                    clients.stream().map(row -> "KILL_CLIENT " + row.get("id")).toList());
            return List.of();
        }
        var links = clients.stream().map(row -> row.getOrDefault("ptr", "")).toList();
        return console
                .ask(
                        "SHOW SERVERS",
                        row -> "unix".equals(row.get("addr")) && links.contains(row.getOrDefault("link", "")))
                .stream()
                .map(row -> "pid = " + Integer.parseInt(row.getOrDefault("remote_pid", "0")))
                .toList();
    }

    private Stream<Connection> where(Predicate<Silence> wanted) {
        return silences.entrySet().stream()
                .filter(entry -> wanted.test(entry.getValue()))
                .map(Map.Entry::getKey);
    }

    /** The tables are long, so they are read only after the kernel has retransmitted something, and until that is acknowledged. */
    private Map<Connection, Silence> silentConnections(long nowNanos) throws IOException {
        var before = retransmitted;
        retransmitted = Files.readAllLines(Path.of("/proc/net/snmp")).stream()
                .filter(line -> line.startsWith("Tcp:"))
                .map(line -> line.split(" ", -1)[RETRANSMITTED_COLUMN])
                .toList();
        var silent = new LinkedHashMap<Connection, Silence>();
        for (var table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            if ((retransmitted.equals(before) && silences.isEmpty()) || !Files.exists(table)) {
                continue;
            }
            try (var lines = Files.newBufferedReader(table)) {
                for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                    var fields = line.strip().split(" +", 8);
                    if (fields[5].startsWith(RETRANSMISSION_TIMER) && HexFormat.fromHexDigits(fields[6]) > 0) {
                        var connection = new Connection(
                                ListeningSocket.parse(fields[1]).getPort(), ListeningSocket.parse(fields[2]));
                        silent.put(
                                connection,
                                silences.getOrDefault(connection, new Silence(nowNanos, 0, 0))
                                        .next(HexFormat.fromHexDigits(fields[6]), nowNanos));
                    }
                }
            }
        }
        return silent;
    }
}
