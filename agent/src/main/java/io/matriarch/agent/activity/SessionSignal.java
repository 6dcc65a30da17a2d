package io.matriarch.agent.activity;

import io.matriarch.agent.drain.OpenTransaction;
import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.activity.SessionOrder;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;

/** Cancels or terminates the one session that an order names. */
public final class SessionSignal {

    /** PostgreSQL reports success to a client whose commit is canceled before the standbys have confirmed it. */
    private static final String CANCEL = """
            SELECT pg_cancel_backend(pid) FROM pg_stat_get_activity(NULL)
            WHERE state = 'active' AND %s AND\s""".formatted(OpenTransaction.IS_NOT_COMMITTING);

    private static final String TERMINATE =
            "SELECT pg_terminate_backend(pid, 2000) FROM pg_stat_get_activity(NULL) WHERE ";

    private static final String IS_MEANT = """
            pid = ? AND backend_start = ?::timestamptz AND %s
                AND (? = '' OR state_change = nullif(?, '')::timestamptz)
                AND (? = '' OR %s = nullif(?, '')::timestamptz)""".formatted(SessionReader.IS_USERS, OpenTransaction.START);

    private SessionSignal() {}

    public static SessionOrder.Outcome send(InspectedServer server, SessionOrder order) throws IOException {
        return server.ask(connection -> send(connection, order));
    }

    private static SessionOrder.Outcome send(Connection connection, SessionOrder order) throws SQLException {
        var isCancel = order.action() == SessionOrder.Action.CANCEL;
        var stateChange = order.stateChange().map(Instant::toString).orElse("");
        var transactionStart = order.transactionStart().map(Instant::toString).orElse("");
        try (var statement = connection.prepareStatement((isCancel ? CANCEL : TERMINATE) + IS_MEANT)) {
            statement.setInt(1, order.pid());
            statement.setString(2, order.backendStart().toString());
            statement.setString(3, stateChange);
            statement.setString(4, stateChange);
            statement.setString(5, transactionStart);
            statement.setString(6, transactionStart);
            try (var row = statement.executeQuery()) {
                if (!row.next()) {
                    return SessionOrder.Outcome.OUTDATED;
                }
                if (row.getBoolean(1)) {
                    return SessionOrder.Outcome.DONE;
                }
            }
        }
        // False also means that the process had exited just before.
        var isThere = !Sql.values(connection, "SELECT pid FROM pg_stat_get_activity(NULL) WHERE pid = " + order.pid())
                .isEmpty();
        return isThere && !isCancel ? SessionOrder.Outcome.STILL_RUNS : SessionOrder.Outcome.OUTDATED;
    }
}
