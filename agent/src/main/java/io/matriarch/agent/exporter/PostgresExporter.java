package io.matriarch.agent.exporter;

import io.matriarch.agent.pgbouncer.Pgbouncer;
import io.matriarch.agent.pgbouncer.PoolerConsole;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.Sidecar.Probe;
import io.matriarch.agent.sidecar.Sidecar.Reload;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.agent.system.ProgramPath;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The exporters that run as sidecars: Prometheus' postgres_exporter, or the pg_exporter that {@code pg_exporter_program} names. They
 * connect through unix sockets, so no rule about networks can shut them out.
 *
 * @see <a href="https://github.com/prometheus-community/postgres_exporter">postgres_exporter</a>
 * @see <a href="https://github.com/pgsty/pg_exporter">pg_exporter</a>
 */
public final class PostgresExporter {

    /** Both programs run under this name, so that one has released the port before the other starts. */
    public static final String NAME = "postgres-exporter";

    public static final String PROGRAM = "prometheus-postgres-exporter";
    private static final String PASSWORD_FILE = "password";
    private static final String URL_FILE = "url";
    private static final String QUERIES_FILE = "queries.yml";

    private static final String READ_COMMITTED = "PGOPTIONS=-c default_transaction_isolation=read\\ committed";
    private static final Pattern COLLECTOR = Pattern.compile("collector\\.(\\w+)");
    private static final Duration HELP_TIMEOUT = Duration.ofSeconds(10);

    private PostgresExporter() {}

    /** Changes when postgres_exporter is installed or upgraded. */
    public static long modifiedMillis() {
        return ProgramPath.find(PROGRAM)
                .map(program -> Path.of(program).toFile().lastModified())
                .orElse(0L);
    }

    /** The collectors of that postgres_exporter, which exits when a flag names any other. */
    public static List<String> collectorsOf(String name, ProgramRunner commands) {
        return ProgramPath.find(name).stream()
                .map(program -> commands.run(List.of(program, "--help"), HELP_TIMEOUT))
                .map(ran -> ran instanceof ProgramRunner.Result.Exited exited ? exited.output() + exited.errors() : "")
                .flatMap(help -> COLLECTOR.matcher(help).results())
                .map(found -> found.group(1))
                .toList();
    }

    /**
     * Absent where the cluster wants none.
     *
     * @param collectors see {@link #collectorsOf}
     */
    public static Optional<Sidecar> of(SidecarFacts facts, List<String> collectors) {
        var config = facts.config();
        return config.settings()
                .sidecars()
                .metrics()
                .flatMap(MetricsSpec::postgresPort)
                .map(port -> usesPgExporter(config)
                        ? pgExporterOfServer(config, port)
                        : postgresExporter(config, port, collectors));
    }

    static boolean usesPgExporter(AgentConfig config) {
        return config.settings()
                .declared(NamedSetting.EXPORTER_PROGRAM)
                .flatMap(NamedSetting.EXPORTER_PROGRAM.parser())
                .isPresent();
    }

    /** pg_exporter reads only one PgBouncer, so it gets the one through which the services reach this host's server. */
    public static Optional<Sidecar> ofPooler(SidecarFacts facts) {
        var config = facts.config();
        var settings = config.settings();
        var port = settings.sidecars().metrics().flatMap(MetricsSpec::poolerPort);
        var pooler = settings.sidecars().pooler();
        if (!usesPgExporter(config) || port.isEmpty() || pooler.isEmpty()) {
            return Optional.empty();
        }
        var leads = facts.leader().equals(Optional.of(config.instance()));
        var url = "postgresql://%s@/pgbouncer?%s"
                .formatted(
                        PoolerConsole.USER,
                        socket(
                                home(config).directory().resolve(leads ? Pgbouncer.OF_LEADER : Pgbouncer.OWN),
                                leads ? pooler.get().leaderPort() : pooler.get().port()));
        var collectors = settings.value(NamedSetting.POOLER_EXPORTER_COLLECTORS)
                .or(() -> settings.value(NamedSetting.EXPORTER_COLLECTORS))
                .orElseThrow();
        return Optional.of(pgExporter(
                config, "pgbouncer-exporter", port.get(), url, collectors, "PG_EXPORTER_AUTO_DISCOVERY=false"));
    }

    private static Sidecar pgExporterOfServer(AgentConfig config, int port) {
        var url = "postgresql://%s:%s@/postgres?%s"
                .formatted(MetricsSpec.ROLE.name(), encoded(password(config)), serverSocket(config));
        var collectors =
                config.settings().value(NamedSetting.EXPORTER_COLLECTORS).orElseThrow();
        return pgExporter(
                config,
                NAME,
                port,
                url,
                collectors,
                "PG_EXPORTER_AUTO_DISCOVERY=true\n" + READ_COMMITTED + " -c search_path=pg_catalog");
    }

    private static Sidecar pgExporter(
            AgentConfig config, String name, int port, String url, String collectors, String variables) {
        var files = new TreeMap<String, String>();
        files.put(URL_FILE, url);
        // With its default of 100 ms a busy server would count as down.
        files.put(
                Sidecar.ENVIRONMENT,
                "PG_EXPORTER_CONNECT_TIMEOUT=2000\nPG_EXPORTER_URL_FILE=%s\n%s\n".formatted(URL_FILE, variables));
        var program = config.settings().value(NamedSetting.EXPORTER_PROGRAM).orElseThrow();
        return new Sidecar(
                name,
                "",
                List.of(program, listenFlag(config, port), "--config=" + collectors),
                files,
                List.of(),
                new Reload.Restart(),
                Optional.of(Probe.http(config.address().value(), port, "/")),
                List.of());
    }

    private static Sidecar postgresExporter(AgentConfig config, int port, List<String> collectors) {
        var command = new ArrayList<>(List.of(
                PROGRAM, listenFlag(config, port), "--extend.query-path=" + QUERIES_FILE, "--no-collector.database"));
        var files = new TreeMap<String, String>();
        // Only the driver reads this file. The exporter itself exits on a password with a space, and logs that
        // password. Any caller can name another server in /probe, so the line matches only this one's socket.
        files.put(
                PASSWORD_FILE,
                Stream.of(
                                home(config).sockets().toString(),
                                "*",
                                "*",
                                MetricsSpec.ROLE.name().value(),
                                password(config))
                        .map(field -> field.replace("\\", "\\\\").replace(":", "\\:"))
                        .collect(Collectors.joining(":")));
        var queries = new ExporterQueries(collectors);
        files.put(QUERIES_FILE, queries.text());
        command.addAll(queries.options());
        // This collector asks for columns that PostgreSQL 17 has removed, which would log an error in every scrape.
        if (collectors.contains("bgwriter") && config.settings().majorVersion().orElse(0) >= 17) {
            command.add("--no-collector.bgwriter");
        }
        files.put(Sidecar.ENVIRONMENT, """
                DATA_SOURCE_URI=/postgres?%s&application_name=exporter
                DATA_SOURCE_USER=%s
                PGPASSFILE=%s
                %s -c statement_timeout=6s -c lock_timeout=200ms -c jit=off -c search_path=pg_catalog
                """.formatted(
                        serverSocket(config), MetricsSpec.ROLE.name(), PASSWORD_FILE, READ_COMMITTED));
        return new Sidecar(
                NAME,
                PROGRAM,
                command,
                files,
                List.of(),
                new Reload.Restart(),
                Optional.of(Probe.http(config.address().value(), port, "/")),
                List.of());
    }

    static String listenFlag(AgentConfig config, int port) {
        return "--web.listen-address=%s:%d".formatted(config.address().inUrl(), port);
    }

    private static String password(AgentConfig config) {
        return Optional.ofNullable(config.rolePasswords().get(MetricsSpec.ROLE.name()))
                .map(secret -> secret.value())
                .orElse("");
    }

    private static Home home(AgentConfig config) {
        return Home.below(Path.of(config.baseDirectory()), config.instance(), List.of());
    }

    private static String serverSocket(AgentConfig config) {
        return socket(home(config).sockets(), config.settings().port());
    }

    private static String socket(Path directory, int port) {
        return "host=%s&port=%d&sslmode=disable".formatted(encoded(directory.toString()), port);
    }

    /** In the password of a URL a plus sign is no space. */
    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
