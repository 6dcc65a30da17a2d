package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.matriarch.app.system.TestPrometheus;
import io.matriarch.core.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.SoftAssertions;

/** Checks the shipped rules and dashboards in a real Prometheus. It collects the failures, so that one run reports them all. */
final class Monitor implements AutoCloseable {

    private static final Path MONITORING = Path.of("../monitoring");
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final TestPrometheus prometheus;
    private final SoftAssertions softly = new SoftAssertions();
    private final List<String> provoked = new ArrayList<>();

    /**
     * Alerts wait 2 s instead of minutes, a transaction is long after 10 s instead of an hour, and VACUUM's horizon has to stay for 15 s instead
     * of 5 minutes. No other threshold differs.
     */
    Monitor(Path directory, AdoptionLab lab) throws IOException {
        prometheus = TestPrometheus.start(
                directory,
                lab.files().orchestrator().resolve("targets"),
                text -> text.replace("scrape_interval: 10s", "scrape_interval: 3s\n  evaluation_interval: 1s")
                        // Prometheus starts before the directory of the targets exists, and cannot watch it yet.
                        .replace("*.yml\"]", "*.yml\"]\n        refresh_interval: 2s")
                        .replace(
                                "honor_labels:",
                                "authorization: { credentials: adoption-laboratory }\n    honor_labels:")
                        .replaceAll("for: \\d+m", "for: 2s")
                        .replace("horizon_xid_age[5m]", "horizon_xid_age[15s]")
                        .replace(") > 3600", ") > 10"));
    }

    /** Waits until the series of the query have exactly these values of the label. */
    void finds(String query, String label, String... values) {
        await(LIMIT, () -> assertThat(labels(label, query)).as(query).containsExactly(values));
    }

    void fires(Site site, String... alerts) {
        fires(LIMIT, site.name(), alerts);
    }

    /** Waits until each alert has fired with that label {@code cls}, which is empty for an alert without one. */
    void fires(Duration limit, String cluster, String... alerts) {
        provoked.addAll(List.of(alerts));
        var silent = new ArrayList<>(List.of(alerts));
        await(limit, () -> {
            silent.removeAll(labels("alertname", "ALERTS{alertstate='firing', cls='%s'}".formatted(cluster)));
            assertThat(silent).as("silent alerts").isEmpty();
        });
        System.out.printf("%s: provoked %s, silent %s%n", Instant.now(), List.of(alerts), silent);
    }

    /** The comparison leaves out series whose value is not a number. */
    void everyPanelHasData(Site site) throws IOException {
        var queries = new TreeSet<String>();
        for (var file : List.of("dashboard.json", "instance.json")) {
            for (var query :
                    new JsonMapper().readTree(MONITORING.resolve(file).toFile()).findValuesAsText("expr")) {
                site.hosts()
                        .forEach(host -> queries.add(query.replace("$cls", site.name())
                                .replace("$ins", site.name() + "-" + host)
                                .replace("$__rate_interval", "15s")));
            }
        }
        assertThat(queries).isNotEmpty();
        await(LIMIT, () -> {
            queries.removeIf(
                    query -> !labels("ins", "(%s) > -Inf".formatted(query)).isEmpty());
            assertThat(queries).as("queries without data").isEmpty();
        });
    }

    void everyAlertWasProvoked() throws IOException {
        var rules = new YAMLMapper()
                .readTree(MONITORING.resolve("matriarch.rules.yml").toFile());
        softly.assertThat(provoked).containsAll(rules.findValuesAsText("alert"));
        softly.assertThat(labels("ins", "max_over_time(pg_exporter_user_queries_load_error[1h]) > 0"))
                .isEmpty();
    }

    private void await(Duration limit, Runnable assertion) {
        softly.check(() -> Eventually.asserting(limit, () -> {
            LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
            assertion.run();
        }));
    }

    private List<String> labels(String label, String query) {
        try {
            return prometheus.labels(label, query);
        } catch (IOException failed) {
            throw new AssertionError(query, failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(stopped);
        }
    }

    @Override
    public void close() {
        prometheus.close();
        softly.assertAll();
    }
}
