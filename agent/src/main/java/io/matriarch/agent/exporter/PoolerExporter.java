package io.matriarch.agent.exporter;

import io.matriarch.agent.pgbouncer.Pgbouncer;
import io.matriarch.agent.pgbouncer.PoolerConsole;
import io.matriarch.agent.rest.MetricsPort;
import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.PoolerSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Serves the metrics of this host's poolers, from their consoles at each scrape. It never blocks its caller. */
public final class PoolerExporter implements AutoCloseable {

    private static final String NAME = "the metrics port of PgBouncer";
    private static final Duration BETWEEN_TRIES = Duration.ofSeconds(1);

    private final Path instance;
    private final Waiting waiting;
    private final Conditions conditions;
    private final MetricsPort port = new MetricsPort(this::metrics);
    private final PoolerTotals totals = new PoolerTotals();
    private volatile Optional<PoolerSpec> poolers = Optional.empty();
    private Deadline nextTry;
    private String lastTotals = "";
    private long addedNanos;

    /** @param instance the directory of the instance, in which each sidecar has one of its own */
    public PoolerExporter(Path instance, Waiting waiting, Conditions conditions) {
        this.instance = instance;
        this.waiting = waiting;
        this.conditions = conditions;
        this.nextTry = waiting.deadline(Duration.ZERO);
    }

    /** Applies that configuration. For one thread. */
    public void consider(AgentConfig config) {
        var around = config.settings().sidecars();
        var wanted = around.metrics()
                .flatMap(MetricsSpec::poolerPort)
                .filter(_ -> around.pooler().isPresent() && !PostgresExporter.usesPgExporter(config));
        poolers = around.pooler();
        if (wanted.isEmpty()) {
            port.close();
            conditions.set(Condition.Code.MONITORING, NAME, Optional.empty());
        } else if (nextTry.hasPassed()) {
            var trouble = port.open(config.address(), wanted.get());
            conditions.set(Condition.Code.MONITORING, NAME, trouble);
            nextTry = waiting.deadline(trouble.isEmpty() ? Duration.ZERO : BETWEEN_TRIES);
        }
    }

    private String metrics() {
        var beganNanos = waiting.ticker().nanos();
        var answers = new TreeMap<String, List<SortedMap<String, String>>>();
        poolers.ifPresent(spec -> {
            answers.put(Pgbouncer.OWN, ask(Pgbouncer.OWN, spec.port()));
            answers.put(Pgbouncer.OF_LEADER, ask(Pgbouncer.OF_LEADER, spec.leaderPort()));
        });
        return PoolerMetrics.of(answers) + totals(answers, beganNanos);
    }

    /** Answers that may be older than the last ones are left out, because they would look like a restart of the pooler. */
    private String totals(SortedMap<String, List<SortedMap<String, String>>> answers, long beganNanos) {
        synchronized (totals) {
            if (lastTotals.isEmpty() || beganNanos - addedNanos >= 0) {
                lastTotals = totals.add(answers);
                addedNanos = waiting.ticker().nanos();
            }
            return lastTotals;
        }
    }

    private List<SortedMap<String, String>> ask(String name, int socket) {
        var rows = new ArrayList<SortedMap<String, String>>();
        try {
            var console = new PoolerConsole(instance.resolve(name).resolve(Pgbouncer.socket(socket)), waiting);
            for (var question : PoolerMetrics.QUESTIONS) {
                rows.addAll(console.ask(question));
            }
            return List.copyOf(rows);
        } catch (IOException down) {
            return List.of();
        }
    }

    @Override
    public void close() {
        port.close();
    }
}
