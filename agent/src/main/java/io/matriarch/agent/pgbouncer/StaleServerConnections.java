package io.matriarch.agent.pgbouncer;

import io.matriarch.agent.sidecar.FormerPrimaryProbe;
import io.matriarch.agent.system.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a PgBouncer's connections to a former primary whose host is unreachable, or whose agent is silent.
 *
 * <p>After {@code RELOAD}, PgBouncer lets running transactions finish on the old server. A lost host sends no reset, so they would wait for
 * TCP to give up, and occupy the pool meanwhile. A former primary that is reachable, as after a switchover, is left alone.
 *
 * <p>They are closed by setting {@code query_timeout} until PgBouncer's next maintenance pass, of which there are three a second. {@code KILL}
 * must not be used, because it frees pools (see {@link PoolerReload}). {@code KILL_CLIENT} needs version 1.24, and does not find a client
 * whose login waits for {@code auth_query}.
 */
public final class StaleServerConnections {

    private static final Logger LOG = LoggerFactory.getLogger(StaleServerConnections.class);

    /** From the reload, for waiting clients to get a connection to the new primary. {@code query_timeout} would disconnect them. */
    private static final Duration QUEUE_GRACE = Duration.ofMillis(500);

    private static final long MIN_QUERY_TIMEOUT_MILLIS = 250;
    private static final long MAX_QUERY_TIMEOUT_MILLIS = 1_000;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final List<String> CHANGED_SETTINGS = List.of("query_timeout", "server_fast_close");

    private final PoolerConsole console;
    private final Waiting waiting;
    private final Predicate<InetSocketAddress> reachable;
    private final boolean sparesConfiguredHost;
    private final long reloadedNanos;
    private final Map<String, Boolean> reachableHosts = new TreeMap<>();

    private StaleServerConnections(
            PoolerConsole console,
            Waiting waiting,
            Predicate<InetSocketAddress> reachable,
            boolean sparesConfiguredHost) {
        this.reachable = reachable;
        this.sparesConfiguredHost = sparesConfiguredHost;
        this.console = console;
        this.waiting = waiting;
        this.reloadedNanos = waiting.ticker().nanos();
    }

    /** To be called right after {@code RELOAD} and {@code RESUME}. */
    public static StaleServerConnections toFormerPrimary(
            PoolerConsole console, Waiting waiting, FormerPrimaryProbe probe) {
        return new StaleServerConnections(console, waiting, probe::canFinishTransactions, true);
    }

    /** Closes those to any unreachable host, as in a partition that leads to no failover. */
    public static void closeAlsoToPrimary(
            PoolerConsole console, Waiting waiting, Predicate<InetSocketAddress> reachable) throws IOException {
        new StaleServerConnections(console, waiting, reachable, false).close();
    }

    public boolean exist() throws IOException {
        return !affectedDatabases().isEmpty();
    }

    /** @throws IOException if settings may have been left changed; the next {@code RELOAD} resets them */
    public void close() throws IOException {
        var affected = affectedDatabases();
        if (affected.isEmpty()) {
            return;
        }
        LOG.warn("closing PgBouncer's connections of {} to an unreachable host", affected);
        while (sinceReload().compareTo(QUEUE_GRACE) < 0
                && mayHaveWaitedLongerThan(sinceReload(), console.ask("SHOW POOLS"))) {
            pause();
        }
        try (var _ = console.restorerOf(CHANGED_SETTINGS)) {
            expire();
        }
    }

    private void expire() throws IOException {
        // For idle sessions in session pooling, to which query_timeout does not apply.
        console.execute(List.of("SET server_fast_close = '1'"));
        var deadline = waiting.deadline(TIMEOUT);
        do {
            console.execute(List.of("SET query_timeout = '%s'".formatted(queryTimeoutSeconds(sinceReload()))));
            pause();
            if (affectedDatabases().isEmpty()) {
                return;
            }
        } while (!deadline.hasPassed());
        LOG.warn("some clients still send to the unreachable host; their connections are closed later");
    }

    private Duration sinceReload() {
        return Duration.ofNanos(waiting.ticker().nanos() - reloadedNanos);
    }

    private void pause() throws IOException {
        try {
            waiting.pause().pause(POLL_INTERVAL);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while closing connections to the former primary", stopping);
        }
    }

    /** By the rows of {@code SHOW POOLS}, which give a client that waits in its login a {@code maxwait} of 0. */
    static boolean mayHaveWaitedLongerThan(Duration time, List<SortedMap<String, String>> pools) {
        return pools.stream()
                .filter(pool -> !"0".equals(pool.get("cl_waiting")))
                .map(pool -> Duration.ofSeconds(Long.parseLong(pool.getOrDefault("maxwait", "0")))
                        .plus(Long.parseLong(pool.getOrDefault("maxwait_us", "0")), ChronoUnit.MICROS))
                .anyMatch(longest -> longest.isZero() || longest.compareTo(time) > 0);
    }

    /**
     * The timeout applies to all clients, so it follows the time since the reload, which spares statements on the new primary. It stops
     * growing so that it also catches a statement that an open transaction has sent to the former primary since.
     */
    static String queryTimeoutSeconds(Duration sinceReload) {
        var untilNextPoll = sinceReload.plus(POLL_INTERVAL.multipliedBy(2));
        var millis = Math.clamp(untilNextPoll.toMillis(), MIN_QUERY_TIMEOUT_MILLIS, MAX_QUERY_TIMEOUT_MILLIS);
        return String.format(Locale.ROOT, "%.3f", millis / 1000.0);
    }

    private SortedSet<String> affectedDatabases() throws IOException {
        return databases(
                console.ask("SHOW SERVERS"),
                sparesConfiguredHost ? console.ask("SHOW DATABASES") : List.of(),
                address -> reachableHosts.computeIfAbsent(address.getHostString(), _ -> reachable.test(address)));
    }

    /** The databases with a connection in use to an unreachable address that is not their configured host. Probes each address once. */
    static SortedSet<String> databases(
            List<SortedMap<String, String>> servers,
            List<SortedMap<String, String>> databases,
            Predicate<InetSocketAddress> reachable) {
        var hosts = new TreeMap<String, String>();
        databases.forEach(row -> hosts.put(row.getOrDefault("name", ""), row.getOrDefault("host", "")));
        Map<String, Boolean> probed = new TreeMap<>();
        var found = new TreeSet<String>();
        for (var server : servers) {
            var database = server.getOrDefault("database", "");
            var address = server.getOrDefault("addr", "unix");
            if (!"active".equals(server.get("state"))
                    || address.equals("unix")
                    || address.equals(hosts.get(database))) {
                continue;
            }
            var port = Integer.parseInt(server.getOrDefault("port", "0"));
            if (!probed.computeIfAbsent(address, _ -> reachable.test(new InetSocketAddress(address, port)))) {
                found.add(database);
            }
        }
        return found;
    }
}
