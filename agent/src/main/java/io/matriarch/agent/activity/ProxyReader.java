package io.matriarch.agent.activity;

import io.matriarch.agent.haproxy.Haproxy;
import io.matriarch.agent.haproxy.HaproxySessions;
import io.matriarch.agent.pgbouncer.Pgbouncer;
import io.matriarch.agent.pgbouncer.PoolerConsole;
import io.matriarch.agent.system.Waiting;
import io.matriarch.protocol.activity.Pool;
import io.matriarch.protocol.activity.ProxyActivity;
import io.matriarch.protocol.activity.ProxyActivity.Connection;
import io.matriarch.protocol.activity.ProxyActivity.Link;
import io.matriarch.protocol.activity.ProxyActivity.Proxy;
import io.matriarch.protocol.activity.SessionOrigin;
import io.matriarch.protocol.member.AgentConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Asks HAProxy and both PgBouncers of this host which client each of their outgoing connections serves. */
public final class ProxyReader {

    private static final int MOST_POOLS = 200;

    private final Path directory;
    private final AgentConfig config;
    private final Waiting waiting;
    private final List<Link> links = new ArrayList<>();
    private final List<Pool> pools = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /** @param directory of the instance */
    public ProxyReader(Path directory, AgentConfig config, Waiting waiting) {
        this.directory = directory;
        this.config = config;
        this.waiting = waiting;
    }

    public ProxyActivity read() {
        var sidecars = config.settings().sidecars();
        sidecars.pooler().ifPresent(pooler -> {
            readPooler(Pgbouncer.OWN, pooler.port());
            readPooler(Pgbouncer.OF_LEADER, pooler.leaderPort());
        });
        if (sidecars.balancer().isPresent()) {
            try {
                links.addAll(HaproxySessions.read(directory.resolve(Haproxy.NAME), waiting));
            } catch (IOException failed) {
                problems.add("HAProxy cannot be read: " + failed.getMessage());
            }
        }
        var busiest = pools.stream()
                .sorted(Comparator.comparingInt(Pool::waiting)
                        .thenComparingInt(Pool::clients)
                        .reversed())
                .limit(MOST_POOLS)
                .toList();
        return new ProxyActivity(links, busiest, problems);
    }

    private void readPooler(String name, int port) {
        try (var console = new PoolerConsole(directory.resolve(name).resolve(Pgbouncer.socket(port)), waiting).open()) {
            var own = console.ask("SHOW POOLS", row -> !PoolerConsole.USER.equals(row.get("database"))).stream()
                    .map(row -> pool(port, row))
                    .toList();
            own.stream().filter(pool -> pool.clients() > 0).forEach(pools::add);
            var sessionPools = own.stream()
                    .filter(pool -> pool.mode().equals("session"))
                    .map(pool -> List.of(pool.database(), pool.role()))
                    .collect(Collectors.toSet());
            var servers = console.ask("SHOW SERVERS");
            var clients = new TreeMap<String, Map<String, String>>();
            console.ask("SHOW CLIENTS", row -> !text(row, "link").isEmpty())
                    .forEach(client -> clients.put(text(client, "ptr"), client));
            for (var server : servers) {
                var isSessionPool = sessionPools.contains(List.of(text(server, "database"), text(server, "user")));
                // The two answers are of different moments.
                var client = Optional.ofNullable(clients.get(text(server, "link")))
                        .filter(linked -> text(linked, "link").equals(text(server, "ptr")));
                links.add(new Link(
                        isSessionPool ? Proxy.SESSION_POOL : Proxy.TRANSACTION_POOL,
                        port,
                        outgoing(server),
                        client.map(linked -> new Connection(endpoint(linked, ""), endpoint(linked, "local_")))));
            }
        } catch (IOException failed) {
            problems.add("PgBouncer on port %d cannot be read: %s".formatted(port, failed.getMessage()));
        }
    }

    private Connection outgoing(Map<String, String> server) {
        var destination = endpoint(server, "");
        return destination.equals(SessionOrigin.LOCAL)
                ? Connection.toBackend(config.instance(), number(server, "remote_pid"))
                : new Connection(endpoint(server, "local_"), destination);
    }

    private static Pool pool(int port, Map<String, String> row) {
        return new Pool(
                port,
                text(row, "database"),
                text(row, "user"),
                text(row, "pool_mode"),
                number(row, "cl_active") + number(row, "cl_waiting"),
                number(row, "cl_waiting"),
                Duration.ofSeconds(number(row, "maxwait")).plus(number(row, "maxwait_us"), ChronoUnit.MICROS),
                number(row, "sv_active"),
                number(row, "sv_idle") + number(row, "sv_used"));
    }

    private static String endpoint(Map<String, String> row, String prefix) {
        return Connection.endpoint(text(row, prefix + "addr"), number(row, prefix + "port"));
    }

    private static String text(Map<String, String> row, String column) {
        return row.getOrDefault(column, "");
    }

    private static int number(Map<String, String> row, String column) {
        return Integer.parseInt(row.getOrDefault(column, "0"));
    }
}
