package io.matriarch.agent.supervisor;

import static io.matriarch.agent.pgbouncer.SessionQueue.number;

import io.matriarch.agent.pgbouncer.Pgbouncer;
import io.matriarch.protocol.sidecar.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Names the limits of HAProxy and PgBouncer that clients have reached, from their statistics. */
final class ClientLimits {

    private static final int SESSIONS_COLUMN = 4;
    private static final int LIMIT_COLUMN = 6;
    private static final int LONG_WAIT_SECONDS = 5;

    private ClientLimits() {}

    /** @param rows the service's frontend and servers in {@code show stat} */
    static Optional<String> ofService(ServiceSpec service, List<String[]> rows) {
        return rows.stream()
                .filter(row -> isReached(row[SESSIONS_COLUMN], row[LIMIT_COLUMN]))
                .findFirst()
                .map(row -> "service %s (port %d) is at its connection limit of %s; raise maxconn %s"
                        .formatted(
                                service.suffix(),
                                service.port(),
                                row[LIMIT_COLUMN],
                                row[1].equals("FRONTEND") ? "of the service" : "in its options"));
    }

    /** @param info the answer to {@code show info}; HAProxy derives this limit from the number of files that it may open */
    static Optional<String> ofHaproxy(String info) {
        var limit = field(info, "Maxconn: ");
        return Optional.of("HAProxy is at its connection limit of %s; raise the agent's limit of open files"
                        .formatted(limit))
                .filter(_ -> isReached(field(info, "CurrConns: "), limit));
    }

    /** @param pools the rows of {@code SHOW POOLS} */
    static Optional<String> ofPooler(int port, List<SortedMap<String, String>> pools) {
        if (pools.stream()
                        .mapToLong(pool -> number(pool, "cl_active") + number(pool, "cl_waiting"))
                        .sum()
                >= Pgbouncer.MAX_CLIENTS) {
            return Optional.of("PgBouncer on port %d is at its connection limit of %d (max_client_conn)"
                    .formatted(port, Pgbouncer.MAX_CLIENTS));
        }
        return pools.stream()
                .filter(pool -> number(pool, "maxwait") >= LONG_WAIT_SECONDS && number(pool, "sv_active") > 0)
                .findFirst()
                .map(pool ->
                        "clients of %s in database %s wait for a connection of PgBouncer on port %d; end long transactions, or raise pool_size or pool_connlimit"
                                .formatted(pool.get("user"), pool.get("database"), port));
    }

    /** Clients come and go, so the count need not be exactly at the limit. */
    private static boolean isReached(String count, String limit) {
        return count.matches("\\d+")
                && limit.matches("[1-9]\\d*")
                && Long.parseLong(count) * 100 >= Long.parseLong(limit) * 99;
    }

    private static String field(String info, String label) {
        return info.lines()
                .filter(line -> line.startsWith(label))
                .findFirst()
                .orElse(label)
                .substring(label.length());
    }
}
