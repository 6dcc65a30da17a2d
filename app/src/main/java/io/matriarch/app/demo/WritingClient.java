package io.matriarch.app.demo;

import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.LocalHost;
import io.matriarch.simulator.installation.RealTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Writes a row every 10 ms to the node that accepts writes. It keeps a connection to every node, so it measures the
 * time without a primary and not a driver's failover time.
 */
final class WritingClient implements AutoCloseable {

    private static final Duration PERIOD = Duration.ofMillis(10);
    private static final String TABLE = "create table if not exists written"
            + " (number int primary key, leader text, at timestamptz default clock_timestamp())";

    private final Login login;
    private final List<LocalHost> nodes;
    private final WriteLog log;
    private final RealTime time;
    private final AtomicInteger next = new AtomicInteger();
    private volatile boolean closed;

    WritingClient(Login login, List<LocalHost> nodes, WriteLog log, RealTime time) {
        this.login = login;
        this.nodes = nodes;
        this.log = log;
        this.time = time;
    }

    /** Creates the table on the primary and starts to write. */
    void start(LocalHost leader) {
        try (var connection = login.connectUnhurried(leader);
                var statement = connection.createStatement()) {
            statement.execute(TABLE);
        } catch (SQLException e) {
            throw new InstallationFailure(
                    "the client cannot create its table on %s: %s".formatted(leader.instance(), e.getMessage()), e);
        }
        for (var node : nodes) {
            Thread.ofPlatform().daemon().name("client-" + node.instance()).start(() -> work(node));
        }
    }

    /** The numbers of the rows that are in the table on this node. */
    BitSet rowsOn(LocalHost node) {
        try (var connection = login.connectUnhurried(node);
                var statement = connection.createStatement();
                var rows = statement.executeQuery("select number from written")) {
            var numbers = new BitSet();
            while (rows.next()) {
                numbers.set(rows.getInt(1));
            }
            return numbers;
        } catch (SQLException e) {
            throw new InstallationFailure(
                    "cannot count the rows on %s: %s".formatted(node.instance(), e.getMessage()), e);
        }
    }

    private void work(LocalHost node) {
        while (!closed) {
            try (var connection = login.connect(node)) {
                write(node, connection);
            } catch (SQLException notThereOrNoMore) {
                // The last write's outcome is unknown, so it is not counted as acknowledged.
            } catch (InterruptedException interrupted) {
                return;
            }
            if (!pause()) {
                return;
            }
        }
    }

    /** Asks a standby whether it was promoted, because a failed write would fill its log. */
    private void write(LocalHost node, Connection connection) throws SQLException, InterruptedException {
        try (var asking = connection.prepareStatement("select pg_is_in_recovery()");
                var writing = connection.prepareStatement("insert into written (number, leader) values (?, ?)")) {
            var leads = false;
            while (!closed) {
                if (!leads) {
                    try (var answer = asking.executeQuery()) {
                        leads = answer.next() && !answer.getBoolean(1);
                    }
                }
                if (leads) {
                    var number = next.incrementAndGet();
                    writing.setInt(1, number);
                    writing.setString(2, node.instance().value());
                    writing.executeUpdate();
                    log.add(new Acknowledgement(
                            node.instance(), number, time.ticker().nanos()));
                }
                time.sleep(PERIOD);
            }
        }
    }

    private boolean pause() {
        try {
            time.sleep(PERIOD);
            return true;
        } catch (InterruptedException interrupted) {
            return false;
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
