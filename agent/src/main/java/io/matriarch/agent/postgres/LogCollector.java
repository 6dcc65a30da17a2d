package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.internal.server.InheritedConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** PostgreSQL's logging collector, which may write to any directory. */
public final class LogCollector {
    private final ManagedServer server;

    LogCollector(ManagedServer server) {
        this.server = server;
    }

    /** The files that it writes now, if Matriarch has named them and has turned off PostgreSQL's rotation by size. */
    public List<Path> files() throws IOException {
        var areOurs = !server.settings.cluster().parameters().containsKey("log_filename")
                && InheritedConfiguration.of(server.home).isEmpty();
        return ServerLog.collected(server.home.data()).stream()
                .filter(file -> areOurs && file.toString().matches(".*/postgresql-[A-Z][a-z]{2}\\.(log|csv|json)"))
                .toList();
    }

    /** A file that was begun at midnight is not open for appending until then, so emptying it would leave a hole. */
    public void reopen() throws IOException {
        try (var sql = server.newConnection()) {
            sql.values(ManagedServer.ANSWER, "SELECT pg_rotate_logfile()");
        }
    }
}
