package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.internal.parameter.PendingParameters;
import io.matriarch.agent.postgres.internal.server.Sql;
import io.matriarch.runtime.Ticker;
import java.time.Duration;

/** The first health check of a JVM loads the JDBC driver, which takes seconds on a busy host. */
public final class DriverWarmup {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private DriverWarmup() {}

    /** Runs one health check and discards the result. Only reads, so it may run beside another agent. */
    public static void run(Home home, ServerSettings settings, Ticker ticker) {
        try (var sql = new Sql(() -> Sql.Target.superuser(home, settings), ticker)) {
            sql.ask(TIMEOUT, new StatusQuery(new PendingParameters())::run);
        }
    }
}
