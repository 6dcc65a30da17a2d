package io.matriarch.agent.exporter;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.sidecar.MetricsSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the last reading of {@link DeadRows}. A scrape starts the next one when it is due, and never waits for it. So nothing is read without a
 * scraper, and more scrapes cost PostgreSQL nothing more. Thread-safe.
 */
public final class TableExporter {

    private static final Logger LOG = LoggerFactory.getLogger(TableExporter.class);

    /** The pause is this many times as long as the reading, within the two limits. */
    private static final int PAUSE_FACTOR = 100;

    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(30);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);

    private final DeadRows deadRows;
    private final Ticker ticker;
    private final Executor background;
    private String last = "";
    private boolean isReading;
    private Deadline due;

    public TableExporter(Home home, Ticker ticker, Executor background) {
        this.deadRows = new DeadRows(home, ticker);
        this.ticker = ticker;
        this.background = background;
        this.due = Deadline.in(Duration.ZERO, ticker);
    }

    /** In Prometheus' text format. Empty on a standby, which counts no dead rows, and where the cluster wants no metrics of PostgreSQL. */
    public synchronized String metrics(ServerSettings settings, boolean isPrimary) {
        var port = settings.cluster().sidecars().metrics().flatMap(MetricsSpec::postgresPort);
        if (!isPrimary || port.isEmpty()) {
            last = "";
        } else if (!isReading && due.hasPassed()) {
            isReading = true;
            background.execute(() -> read(settings));
        }
        return last;
    }

    private void read(ServerSettings settings) {
        var beganNanos = ticker.nanos();
        var text = "";
        try {
            text = deadRows.read(settings);
        } catch (IOException failed) {
            LOG.debug("cannot read the dead rows: {}", failed.getMessage());
        } finally {
            finish(text, ticker.nanos() - beganNanos);
        }
    }

    private synchronized void finish(String text, long tookNanos) {
        var pauseNanos = Math.clamp(PAUSE_FACTOR * tookNanos, SHORTEST_PAUSE.toNanos(), LONGEST_PAUSE.toNanos());
        due = Deadline.in(Duration.ofNanos(pauseNanos), ticker);
        last = text;
        isReading = false;
    }
}
