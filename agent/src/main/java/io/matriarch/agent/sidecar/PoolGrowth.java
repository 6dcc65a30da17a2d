package io.matriarch.agent.sidecar;

import io.matriarch.agent.postgres.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Keeps PgBouncer's pools from growing around a RELOAD that changes their server. That counts a server login which it cuts short as failed, and the
 * pool then turns clients away until another has succeeded. An empty pool can still begin a login, and so can one below a declared {@code pool_size}.
 */
final class PoolGrowth {

    /** A pool opens one connection at a time. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final List<String> CHANGED_SETTINGS = List.of("default_pool_size", "reserve_pool_timeout");

    private PoolGrowth() {}

    interface Reload {
        void run() throws IOException;
    }

    /**
     * Runs {@code reload} once the logins that are under way have ended. Its RELOAD takes the settings from the file again. They are put back only
     * after a failure, because the values found here can be those that a killed agent left.
     */
    static void stopUntil(PoolerConsole console, Waiting waiting, Reload reload) throws IOException {
        var restore = console.restorerOf(CHANGED_SETTINGS);
        var before = settings(console);
        try {
            // Not max_db_connections, for which one pool closes the idle connections of another.
            console.tell(List.of("SET default_pool_size = 1", "SET reserve_pool_timeout = 0"));
            var lowered = settings(console);
            waiting.until(waiting.deadline(TIMEOUT), POLL_INTERVAL, () -> noLoginIsUnderWay(console));
            reload.run();
            // 1.18 reports success also when it cannot read the file.
            if (!lowered.equals(before) && lowered.equals(settings(console))) {
                throw new IOException("PgBouncer has not loaded its configuration file; see its log");
            }
        } catch (IOException | RuntimeException failure) {
            try (restore) {
                throw failure;
            }
        }
    }

    private static List<String> settings(PoolerConsole console) throws IOException {
        return console.ask("SHOW CONFIG").stream()
                .filter(row -> CHANGED_SETTINGS.contains(row.getOrDefault("key", "")))
                .map(row -> row.getOrDefault("value", ""))
                .toList();
    }

    private static boolean noLoginIsUnderWay(PoolerConsole console) {
        try {
            return console.ask("SHOW POOLS").stream().allMatch(pool -> "0".equals(pool.get("sv_login")));
        } catch (IOException reportedByTheReload) {
            return true;
        }
    }
}
