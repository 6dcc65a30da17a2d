package io.matriarch.agent.server;

import io.matriarch.agent.parameter.PendingParameters;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.core.time.Ticker;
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
