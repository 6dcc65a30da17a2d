package io.matriarch.simulator.live;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.lab.LabHost;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A remote or local client of one host, which writes whenever that host accepts writes. With one for each host, the
 * measured outage does not include a driver's search for the primary.
 */
final class LiveWriter implements Runnable {

    /** Between two writes. */
    private static final Duration OUTSIDE = Duration.ofMillis(10);

    private static final Duration INSIDE = Duration.ofMillis(30);

    /** The SQLSTATE of a read-only transaction: nothing was written. */
    private static final String READ_ONLY = "25006";

    private static final String WRITE =
            "insert into written (id) values (?) returning pg_current_wal_insert_lsn(), pg_walfile_name(pg_current_wal_insert_lsn())";

    private static final int TIMELINE_DIGITS = 8;

    private final LiveClients clients;
    private final LabHost host;
    private final boolean inside;
    private final Duration period;
    private boolean leads;

    /**
     * @param inside whether it is on the host itself
     */
    LiveWriter(LiveClients clients, LabHost host, boolean inside) {
        this.clients = clients;
        this.host = host;
        this.inside = inside;
        this.period = inside ? INSIDE : OUTSIDE;
    }

    @Override
    public void run() {
        while (clients.isRunning()) {
            try (var connection = clients.connect(host, inside)) {
                writeWhileConnected(connection);
            } catch (SQLException notThereOrNoMore) {
                cease(firstLineOf(notThereOrNoMore));
            }
            clients.rest(period);
        }
    }

    private void writeWhileConnected(Connection connection) throws SQLException {
        try (var asking = connection.prepareStatement("select pg_is_in_recovery()");
                var writing = connection.prepareStatement(WRITE)) {
            while (clients.isRunning()) {
                var began = clients.nowNanos();
                if (leads || accepts(asking)) {
                    write(writing);
                }
                clients.rest(period.minusNanos(clients.nowNanos() - began));
            }
        }
    }

    /** Asks first, because attempts to write would fill a standby's log with errors. */
    private static boolean accepts(PreparedStatement asking) throws SQLException {
        try (var answer = asking.executeQuery()) {
            return answer.next() && !answer.getBoolean(1);
        }
    }

    private void write(PreparedStatement writing) throws SQLException {
        var id = clients.nextWrite();
        var sent = clients.nowNanos();
        try {
            writing.setLong(1, id);
            writing.clearWarnings();
            try (var answer = writing.executeQuery()) {
                answer.next();
                var end = Lsn.parse(answer.getString(1));
                var timeline = new Timeline(Integer.parseInt(answer.getString(2).substring(0, TIMELINE_DIGITS), 16));
                onAnswer(id, sent, timeline, end, writing.getWarnings());
            }
        } catch (SQLException e) {
            onFailure(id, sent, e);
            throw e;
        }
    }

    /** A warning means that the wait for standbys was cancelled, so the commit may be only local. */
    private void onAnswer(long id, long sent, Timeline timeline, Lsn end, @Nullable SQLWarning warning) {
        if (warning != null) {
            clients.note(inside, new TraceEvent.WriteUnknown(id, String.valueOf(warning.getMessage()), sent));
            return;
        }
        if (!leads) {
            leads = true;
            clients.leads(inside, instance(), true);
            clients.note(inside, new TraceEvent.BecameWritable(instance(), timeline, timeline, Lsn.ZERO));
        }
        clients.note(inside, new TraceEvent.WriteAcknowledged(id, instance(), timeline, end, sent));
    }

    private void onFailure(long id, long sent, SQLException e) {
        var why = firstLineOf(e);
        if (READ_ONLY.equals(e.getSQLState())) {
            clients.note(inside, new TraceEvent.WriteFailed(id, why, sent));
        } else {
            clients.note(inside, new TraceEvent.WriteUnknown(id, why, sent));
        }
    }

    private void cease(String why) {
        if (leads) {
            leads = false;
            clients.leads(inside, instance(), false);
            clients.note(inside, new TraceEvent.CeasedToBeWritable(instance(), why));
        }
    }

    private InstanceId instance() {
        return host.instance();
    }

    private static String firstLineOf(SQLException e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }
}
