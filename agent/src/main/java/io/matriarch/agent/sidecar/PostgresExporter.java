package io.matriarch.agent.sidecar;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.sidecar.Sidecar.Probe;
import io.matriarch.agent.sidecar.Sidecar.Reload;
import io.matriarch.protocol.spec.MetricsSpec;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Prometheus' exporter for PostgreSQL. It comes through the unix socket: no rule about networks can shut it out.
 *
 * @see <a href="https://github.com/prometheus-community/postgres_exporter">its variables</a>
 */
final class PostgresExporter {

    private static final String PASSWORD_FILE = "password";
    private static final String QUERIES_FILE = "queries.yml";

    /** In place of its own question, which a standby refuses: an error in PostgreSQL's log with every scrape. */
    private static final String QUERIES = """
            pg_replication_slots:
              query: >
                SELECT slot_name, coalesce(database, '') AS database, active::int AS active,
                pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_receive_lsn() ELSE pg_current_wal_lsn() END,
                restart_lsn) AS pg_wal_lsn_diff
                FROM pg_replication_slots WHERE restart_lsn IS NOT NULL
              metrics:
                - slot_name: { usage: LABEL, description: Name of the replication slot }
                - database: { usage: LABEL, description: Name of the database }
                - active: { usage: GAUGE, description: Flag indicating if the slot is active }
                - pg_wal_lsn_diff: { usage: GAUGE, description: Replication lag in bytes }
            pg_wraparound:
              query: SELECT datname, age(datfrozenxid) AS xid_age, mxid_age(datminmxid) AS multixact_age FROM pg_database
              metrics:
                - datname: { usage: LABEL, description: Name of the database }
                - xid_age: { usage: GAUGE, description: Age of the oldest unfrozen transaction ID }
                - multixact_age: { usage: GAUGE, description: Age of the oldest multixact ID }
            """;

    private PostgresExporter() {}

    /** Absent where the cluster wants none. */
    static Optional<Sidecar> of(Situation situation) {
        return situation
                .config()
                .settings()
                .around()
                .metrics()
                .flatMap(MetricsSpec::postgresPort)
                .map(port -> of(situation, port));
    }

    private static Sidecar of(Situation situation, int port) {
        var config = situation.config();
        var role = MetricsSpec.ROLE.name();
        var password = Optional.ofNullable(config.rolePasswords().get(role));
        var sockets = Home.below(Path.of(config.baseDirectory()), config.instance(), List.of())
                .sockets();
        var files = new TreeMap<String, String>();
        files.put(PASSWORD_FILE, password.map(secret -> secret.value()).orElse(""));
        files.put(QUERIES_FILE, QUERIES);
        files.put(Sidecar.ENVIRONMENT, """
                DATA_SOURCE_URI=/postgres?host=%s&port=%d&sslmode=disable&application_name=exporter
                DATA_SOURCE_USER=%s
                DATA_SOURCE_PASS_FILE=%s
                PGOPTIONS=-c default_transaction_isolation=read\\ committed
                """.formatted(
                        URLEncoder.encode(sockets.toString(), StandardCharsets.UTF_8),
                        config.settings().port(),
                        role,
                        PASSWORD_FILE));
        return new Sidecar(
                "postgres-exporter",
                "prometheus-postgres-exporter",
                List.of(
                        "prometheus-postgres-exporter",
                        "--web.listen-address=%s:%d".formatted(config.address().inUrl(), port),
                        "--extend.query-path=" + QUERIES_FILE),
                files,
                List.of(),
                new Reload.Restart(),
                Optional.of(Probe.http(config.address().value(), port, "/")),
                List.of());
    }
}
