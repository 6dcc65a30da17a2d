package io.matriarch.agent.logs;

import io.matriarch.agent.logs.LogTail.Piece;
import io.matriarch.agent.rest.MetricsPort;
import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.system.Redaction;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.sidecar.LogsSpec;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Ships the logs of an instance to Loki, each line at least once. It never blocks its caller, and limits its rate
 * because PostgreSQL runs on the same machine.
 */
public final class LogShipper implements AutoCloseable {

    private static final String LOGS = "logs";
    private static final String METRICS = "log shipping metrics";
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /** While there is a backlog. With the size of a piece it limits what is read in a second. */
    private static final Duration BETWEEN_PIECES = Duration.ofMillis(50);

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final Path instance;
    private final InstantSource clock;
    private final Pause pause;
    private final Conditions conditions;
    private final ShippingMetrics counters = new ShippingMetrics();
    private final ZoneId hostZone = ZoneId.systemDefault();
    private final MetricsPort metrics;
    private final LogPositions places;
    /** For each log with a backlog, the time of the last line that was shipped. */
    private final Map<String, Instant> unfinished = new HashMap<>();

    /** Held during a round. An interrupted round would send again what Loki has already accepted. */
    private final ReentrantLock round = new ReentrantLock();

    private final Thread thread = Thread.ofVirtual().name(LOGS).unstarted(this::run);
    private volatile Optional<AgentConfig> config = Optional.empty();
    private Optional<String> refusal = Optional.empty();
    private final Semaphore reconfigured = new Semaphore(0);
    private Duration lastPause = POLL_INTERVAL;

    private LogShipper(Path instance, InstantSource clock, Pause pause, Conditions conditions) {
        this.instance = instance;
        this.clock = clock;
        this.pause = pause;
        this.conditions = conditions;
        this.metrics = new MetricsPort(() -> counters.exposition(sizes()));
        this.places = LogPositions.readFrom(instance.resolve("agent").resolve("logs-sent.json"));
    }

    /**
     * Shipping begins with the first configuration.
     *
     * @param instance the directory of the instance
     */
    public static LogShipper start(Path instance, InstantSource clock, Pause pause, Conditions conditions) {
        var shipper = new LogShipper(instance, clock, pause, conditions);
        shipper.thread.start();
        return shipper;
    }

    /** Applies that configuration; returns at once. */
    public void consider(AgentConfig now) {
        var before = config;
        config = Optional.of(now);
        if (!config.equals(before)) {
            reconfigured.release();
        }
    }

    private void run() {
        try {
            while (true) {
                reconfigured.drainPermits();
                Optional<Duration> next;
                round.lockInterruptibly();
                try {
                    next = round();
                } finally {
                    round.unlock();
                }
                lastPause = next.orElse(POLL_INTERVAL);
                if (next.isPresent()) {
                    pause.pause(lastPause);
                } else {
                    reconfigured.acquire();
                }
            }
        } catch (InterruptedException closed) {
            metrics.close();
            Thread.currentThread().interrupt();
        }
    }

    /** Returns how long to wait before the next one; empty if this configuration leaves nothing to do. */
    private Optional<Duration> round() {
        var now = config;
        if (now.isEmpty()) {
            return Optional.empty();
        }
        var around = now.get().settings().sidecars();
        var closed = metrics.open(now.get().address(), around.logsPort());
        // Logs are shipped without the port too. Where shipping is off, a promtail may have the port, which is no
        // problem.
        conditions.set(
                Condition.Code.MONITORING,
                METRICS,
                closed.filter(_ -> around.logs().isPresent()));
        if (around.logs().isEmpty()) {
            conditions.set(Condition.Code.MONITORING, LOGS, Optional.empty());
            return closed.map(_ -> POLL_INTERVAL);
        }
        return Optional.of(round(now.get(), around.logs().get()));
    }

    private SortedMap<String, Long> sizes() {
        var sizes = new TreeMap<String, Long>();
        try {
            for (var log : LogFile.toShip(instance)) {
                sizes.put(log.name(), Files.size(instance.resolve(log.name())));
            }
        } catch (IOException | DirectoryIteratorException gone) {
            // The file has just been rotated; the next scrape is complete again.
        }
        return sizes;
    }

    /** Sends the next piece of each log; returns how long to wait before the next round. */
    private Duration round(AgentConfig now, LogsSpec wanted) {
        var next = POLL_INTERVAL;
        var complaints = new ArrayList<String>();
        try {
            for (var log : LogFile.toShip(instance)) {
                var piece = LogTail.read(instance.resolve(log.name()), places.of(log.name()));
                send(log, piece, now, Loki.of(wanted.endpoint(), now.settings()));
                next = piece.more() ? BETWEEN_PIECES : next;
            }
        } catch (IOException | DirectoryIteratorException failure) {
            complaints.add("cannot ship logs to Loki: " + failure.getMessage());
            next = Collections.min(List.of(lastPause.multipliedBy(2), LONGEST_PAUSE));
        }
        try {
            places.save();
        } catch (IOException unwritable) {
            complaints.add("cannot save the log positions, so lines will be shipped again after an agent restart: "
                    + unwritable.getMessage());
        }
        conditions.set(
                Condition.Code.MONITORING, LOGS, complaints.stream().findFirst().or(() -> refusal));
        return next;
    }

    private void send(LogFile log, Piece piece, AgentConfig now, Loki loki) throws IOException {
        if (!piece.lines().isEmpty()) {
            var otherwise = Optional.ofNullable(unfinished.get(log.name())).orElseGet(clock::instant);
            var times = LogTimes.of(piece.lines(), otherwise, zoneOf(log, now));
            var lines = piece.lines().stream().map(Redaction::of).toList();
            push(log, lines.size(), Loki.body(labels(now, log), lines, times), loki);
            unfinished.put(log.name(), times.getLast());
        }
        if (!piece.more()) {
            unfinished.remove(log.name());
        }
        piece.next().ifPresent(place -> places.reached(log.name(), place));
    }

    private ZoneId zoneOf(LogFile log, AgentConfig config) {
        return Optional.ofNullable(config.settings().parameters().get("log_timezone"))
                .filter(_ -> log.source().equals("postgres"))
                .flatMap(LogTimes::region)
                .orElse(hostZone);
    }

    /** Returns when Loki has taken the lines, or never will. */
    private void push(LogFile log, int lines, byte[] body, Loki loki) throws IOException {
        switch (loki.push(body)) {
            case Loki.Answer.Accepted() -> {
                counters.sent(log.source(), lines, body.length);
                refusal = Optional.empty();
            }
            case Loki.Answer.Refused(var why) -> {
                counters.dropped(log.source(), lines);
                // The text is constant, because each change is logged and that line is shipped too.
                refusal = Optional.of("Loki rejects log lines: " + why);
            }
            case Loki.Answer.Unavailable(var why) -> {
                counters.unavailable(log.source());
                throw new IOException(why);
            }
        }
    }

    /** As promtail has them. Each file is a stream of its own: Loki refuses what is much older than the newest of its stream. */
    private static SortedMap<String, String> labels(AgentConfig config, LogFile log) {
        var labels = new TreeMap<String, String>();
        labels.put("job", "pgsql");
        labels.put("src", log.source());
        labels.put("cls", config.instance().cluster().value());
        labels.put("ins", config.instance().value());
        labels.put("ip", config.address().value());
        labels.put("filename", log.name());
        return labels;
    }

    /** Waits briefly for the round under way, so that the next agent does not repeat it. */
    @Override
    public void close() {
        try {
            var isOver = round.tryLock(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            thread.interrupt();
            if (isOver) {
                round.unlock();
            }
            thread.join(CLOSE_TIMEOUT);
        } catch (InterruptedException hurried) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}
