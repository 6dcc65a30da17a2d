package io.matriarch.simulator.live;

import io.matriarch.agent.sql.UnixSocketFactory;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Two clients for each host, one remote and one local, that write unique IDs all the time. The local clients' events
 * are kept apart: they do not count for availability, but reveal two writable servers even if one of them is isolated.
 */
final class LiveClients {

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final String TABLE = "create table if not exists written (id bigint primary key)";

    private final Lab lab;
    private final AtomicLong numbers;
    private final LiveTrace observations;
    private final LiveTrace inside;
    private final List<Thread> threads = new ArrayList<>();
    private final Set<InstanceId> leading = new TreeSet<>();
    private Optional<InstanceId> lastLeader = Optional.empty();
    private volatile boolean running;

    /**
     * @param numbers counts the writes of all trials
     * @param inside receives the local clients' events
     */
    LiveClients(Lab lab, AtomicLong numbers, LiveTrace observations, LiveTrace inside) {
        this.lab = lab;
        this.numbers = numbers;
        this.observations = observations;
        this.inside = inside;
    }

    void start() {
        running = true;
        for (var host : lab.hosts()) {
            start("client of " + host, new LiveWriter(this, host, false));
            start("client on " + host, new LiveWriter(this, host, true));
        }
    }

    private void start(String name, LiveWriter writer) {
        threads.add(Thread.ofPlatform().daemon().name(name).start(writer));
    }

    /** Stops the clients, and waits for their last answers. */
    void stop() throws InterruptedException {
        running = false;
        for (var thread : threads) {
            if (!thread.join(STOP_TIMEOUT)) {
                thread.interrupt();
            }
        }
    }

    boolean isRunning() {
        return running;
    }

    long nowNanos() {
        return observations.nowNanos();
    }

    long nextWrite() {
        return numbers.incrementAndGet();
    }

    void note(boolean fromInside, TraceEvent traceEvent) {
        (fromInside ? inside : observations).note(traceEvent);
    }

    /** An instance has begun or ceased to accept writes. */
    synchronized void leads(boolean fromInside, InstanceId instance, boolean accepts) {
        if (fromInside) {
            return;
        }
        if (accepts) {
            leading.add(instance);
            lastLeader = Optional.of(instance);
        } else {
            leading.remove(instance);
        }
    }

    /** The instance that accepts writes, or else the one that did last. */
    synchronized Optional<InstanceId> leader() {
        return lastLeader
                .filter(leading::contains)
                .or(() -> leading.stream().findFirst())
                .or(() -> lastLeader);
    }

    /** Creates the clients' table if it is missing. */
    static void prepare(Lab lab, LabHost leader) {
        try (var connection = open(lab, leader);
                var statement = connection.createStatement()) {
            statement.execute(TABLE);
        } catch (SQLException e) {
            throw new InstallationFailure(
                    "the clients cannot create their table on %s: %s".formatted(leader, e.getMessage()), e);
        }
    }

    /** Which of the writes from {@code first} to {@code last} are there on a host. */
    static Set<Long> writesOn(Lab lab, LabHost host, long first, long last) throws SQLException {
        try (var connection = open(lab, host);
                var asking = connection.prepareStatement("select id from written where id between ? and ?")) {
            asking.setLong(1, first);
            asking.setLong(2, last);
            try (var rows = asking.executeQuery()) {
                var found = new HashSet<Long>();
                while (rows.next()) {
                    found.add(rows.getLong(1));
                }
                return found;
            }
        }
    }

    Connection connect(LabHost host, boolean onTheHost) throws SQLException {
        var properties = properties(lab);
        if (onTheHost) {
            properties.setProperty("socketFactory", UnixSocketFactory.class.getName());
            // Longer than any trial. With 0 the driver would read again after an interrupt.
            properties.setProperty("socketTimeout", "3600");
            properties.setProperty("socketFactoryArg", lab.socket(host).toString());
        }
        return DriverManager.getConnection(lab.url(host), properties);
    }

    static Connection open(Lab lab, LabHost host) throws SQLException {
        return DriverManager.getConnection(lab.url(host), properties(lab));
    }

    /** Every wait over the network is bounded by a second or two. */
    private static Properties properties(Lab lab) {
        var properties = new Properties();
        properties.setProperty("user", lab.login());
        properties.setProperty("password", lab.login());
        properties.setProperty("ApplicationName", "matriarch-live");
        properties.setProperty("connectTimeout", "1");
        properties.setProperty("socketTimeout", "2");
        properties.setProperty("sslmode", "disable");
        properties.setProperty("gssEncMode", "disable");
        return properties;
    }

    void rest(Duration duration) {
        if (duration.isPositive()) {
            try {
                lab.time().sleep(duration);
            } catch (InterruptedException nobodyDoes) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
