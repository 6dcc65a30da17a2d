package io.matriarch.agent.pgbouncer;

import static io.matriarch.agent.pgbouncer.SessionQueue.number;

import io.matriarch.agent.system.Waiting;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the pools of one PgBouncer, and refuses the clients that a full session pool keeps waiting. For one thread.
 *
 * <p>PgBouncer has one {@code query_wait_timeout}, which has to outlast a hold. So it is shortened only for one of its maintenance passes, of
 * which there are three a second. That also ends other clients that have waited as long.
 */
public final class PoolWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PoolWatch.class);
    private static final String REFUSE = "SET query_wait_timeout = '2'";
    private static final String WAIT = "SET query_wait_timeout = '120'";
    private static final Duration MAINTENANCE_PASS = Duration.ofMillis(400);

    private final Waiting waiting;
    private final SessionQueue queue = new SessionQueue();
    private PoolerConsole.@Nullable Session session;

    /** An earlier agent may have ended between the two commands. */
    private boolean mayBeShortened = true;

    public PoolWatch(Waiting waiting) {
        this.waiting = waiting;
    }

    /** The rows of {@code SHOW POOLS} without the console's; none if it does not run, and empty if it does not answer. */
    public Optional<List<SortedMap<String, String>>> pools(Path socket) {
        try {
            if (session == null) {
                session = new PoolerConsole(socket, waiting).open();
            }
            return Optional.of(session.ask("SHOW POOLS").stream()
                    .filter(pool -> !PoolerConsole.USER.equals(pool.get("database")))
                    .toList());
        } catch (IOException failure) {
            close();
            return failure instanceof SocketTimeoutException ? Optional.empty() : Optional.of(List.of());
        }
    }

    /** Returns the pool whose clients it has refused. */
    public Optional<SortedMap<String, String>> refuseExcess(
            List<SortedMap<String, String>> pools, BooleanSupplier isHeld) {
        var console = session;
        if (console == null) {
            return Optional.empty();
        }
        try {
            var full = queue.full(isHeld.getAsBoolean() ? List.of() : pools);
            var refuses = full.isPresent() && !isPausedByHand(console);
            if (refuses) {
                mayBeShortened = true;
                console.ask(REFUSE);
                waiting.until(waiting.deadline(MAINTENANCE_PASS), MAINTENANCE_PASS.dividedBy(10), isHeld);
            }
            if (mayBeShortened) {
                console.ask(WAIT);
                mayBeShortened = false;
            }
            return full.filter(_ -> refuses);
        } catch (IOException failure) {
            LOG.warn("cannot refuse the clients of a full session pool: {}", failure.getMessage());
            close();
            return Optional.empty();
        }
    }

    /** PgBouncer 1.18 has no {@code SHOW STATE}, and answers with an error and no rows. */
    private static boolean isPausedByHand(PoolerConsole.Session console) throws IOException {
        return console.ask("SHOW DATABASES").stream().anyMatch(row -> number(row, "paused") != 0)
                || console.ask("SHOW STATE").stream()
                        .anyMatch(row -> "paused".equals(row.get("key")) && "yes".equals(row.get("value")));
    }

    @Override
    public void close() {
        try (var _ = session) {
            session = null;
        } catch (IOException gone) {
            LOG.debug("cannot close PgBouncer's console: {}", gone.getMessage());
        }
    }
}
