package io.matriarch.protocol.activity;

import io.matriarch.protocol.value.Schema;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What runs and waits in one server.
 *
 * @param at the server's time
 * @param connections how many sessions of clients it has
 * @param maxConnections how many it allows
 * @param sessions at most 1,000: first those that block or wait, then by the age of their transaction
 * @param omitted how many more there are
 * @param vacuumBlockers what keeps VACUUM from removing dead rows, the oldest first
 */
@Schema("ServerActivity")
@Withers
public record ServerActivity(
        Instant at,
        int connections,
        int maxConnections,
        List<Session> sessions,
        int omitted,
        List<VacuumBlocker> vacuumBlockers)
        implements ServerActivityBuilder.With {

    public ServerActivity {
        sessions = List.copyOf(sessions);
        vacuumBlockers = List.copyOf(vacuumBlockers);
    }

    public Optional<Session> session(int pid) {
        return sessions.stream().filter(session -> session.pid() == pid).findFirst();
    }
}
