package io.matriarch.agent.disk;

import io.matriarch.agent.config.InheritedConfiguration;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postmaster.ServerLog;
import io.matriarch.agent.sql.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** PostgreSQL's logging collector, which may write to any directory. */
public record LogCollector(Home home, Supplier<ServerSettings> settings, Supplier<Sql> sessions) {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

    /** The files that it writes now, if Matriarch has named them and has turned off PostgreSQL's rotation by size. */
    public List<Path> files() throws IOException {
        var areOurs = !settings.get().cluster().parameters().containsKey("log_filename")
                && InheritedConfiguration.of(home).isEmpty();
        return ServerLog.collectorFiles(home.data()).stream()
                .filter(file -> areOurs && file.toString().matches(".*/postgresql-[A-Z][a-z]{2}\\.(log|csv|json)"))
                .toList();
    }

    /** A file that was begun at midnight is not open for appending until then, so emptying it would leave a hole. */
    public void reopen() throws IOException {
        try (var sql = sessions.get()) {
            sql.values(QUERY_TIMEOUT, "SELECT pg_rotate_logfile()");
        }
    }
}
