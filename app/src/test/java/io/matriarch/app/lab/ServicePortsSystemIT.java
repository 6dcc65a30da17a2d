package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.LabNetwork;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** Runs the same behaviors of clients against every service port, and compares each result with that of port 5432. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ServicePortsSystemIT {

    private static final List<Integer> ALL = List.of(5432, 5433, 5434, 5436, 5438);
    private static final List<Integer> WRITABLE = List.of(5432, 5433, 5436);
    private static final List<Integer> POOLED = List.of(5433, 5434);
    private static final List<Integer> DIRECT = List.of(5432, 5436, 5438);

    /** Longer than the keepalives take to give up. */
    private static final Duration STALL = Duration.ofSeconds(55);

    private static final int THOUSANDS = 3_300;
    private static final String VARS = """
            pgbackrest_enabled: false, pg_parameters: { shared_buffers: 32MB, max_connections: 100 }, pgbouncer_ignore_param: [ search_path ], \
            pg_services: [ { name: small, port: 5440, dest: pgbouncer, check: /primary, selector: "[]", maxconn: 4 } ]""";

    private interface Client {
        Object on(int port) throws Exception;
    }

    private record Behavior(String name, List<Integer> ports, Client client, String expected) {}

    private final AdoptionLab lab = new AdoptionLab(new LabNetwork("mxsp", "10.97.70"), AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-shop", 1);
    private final SoftAssertions results = new SoftAssertions();
    private String parameters = "";

    @AfterEach
    void removeLab() {
        lab.printLogs("pg-");
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyServicePortBehavesLikeThePortOfPostgresql(boolean newPgbouncer) throws Exception {
        if (newPgbouncer) {
            lab.useNewPgbouncer();
        }
        lab.build("", site.hosts());
        site.apply(site.group("", "pg_role: replica", VARS));
        assertThat(
                        site.sql(
                                "create table writes (client text); create table loaded (line text); alter table writes owner to app; alter table loaded owner to app"))
                .isEmpty();
        lab.await(
                "the service ports",
                () -> ALL.stream()
                        .allMatch(port -> outcome(_ -> value(port, "", "select count(*) from loaded"), port)
                                .equals("0")));
        parameters = site.poolerVersion().compareTo("1.21") < 0 ? "prepareThreshold=0" : "";

        compare(
                new Behavior("slow reader of COPY", ALL, this::readSlowly, "30000"),
                new Behavior("slow writer of COPY", WRITABLE, this::writeSlowly, "2"),
                new Behavior("idle session", ALL, port -> idle(port, true), "1"),
                new Behavior("idle transaction", ALL, port -> idle(port, false), "1"),
                new Behavior("long query", ALL, port -> value(port, "", "select 1 from pg_sleep(55)"), "1"),
                new Behavior("lost client host", ALL, this::loseClient, "released"));
        compare(
                new Behavior(
                        "large statement",
                        ALL,
                        port -> value(port, "", "select length('%s')".formatted("x".repeat(10_000_000))),
                        "10000000"),
                new Behavior("prepared statements", ALL, this::prepare, "570"),
                new Behavior(
                        "application name",
                        ALL,
                        port -> value(port, "&ApplicationName=till", "show application_name"),
                        "till"),
                new Behavior(
                        "search_path", DIRECT, port -> value(port, "&currentSchema=shop", "show search_path"), "shop"),
                new Behavior(
                        "ignored search_path",
                        POOLED,
                        port -> value(port, "&currentSchema=shop", "show search_path"),
                        "public"),
                new Behavior(
                        "options", DIRECT, port -> value(port, "&options=-cwork_mem%3D7MB", "show work_mem"), "7MB"),
                new Behavior(
                        "refused options",
                        POOLED,
                        port -> value(port, "&options=-cwork_mem%3D7MB", "show work_mem"),
                        "unsupported startup parameter"));
        compare(new Behavior("cancel", ALL, this::cancel, "due to user request"));
        compare(new Behavior("thousands of clients", POOLED, this::crowd, String.valueOf(THOUSANDS)));
        assertThatALimitIsNamed();
        try (var connection = site.connect(5433, parameters)) {
            site.run("switchover", site.name());
            results.assertThat(outcome(_ -> cancel(connection), 5433))
                    .as("cancel after a switchover")
                    .contains("due to user request");
        }
        // Last, because the session settings of pg_dump stay in the pool.
        lab.await("the former primary", () -> site.where("true").size() == 3);
        compare(new Behavior("pg_dump", ALL, this::dump, "database dump complete"));
        assertThatALostMemberLeavesNoLocks();
        for (var port : DIRECT) {
            compare(new Behavior("max_connections", List.of(port), this::crowd, "connection slots are reserved"));
        }
        results.assertAll();
    }

    /** All at once. */
    private void compare(Behavior... behaviors) throws Exception {
        var checks = new ArrayList<Callable<?>>();
        try (var threads = Executors.newCachedThreadPool()) {
            for (var behavior : behaviors) {
                for (var port : behavior.ports()) {
                    var result = threads.submit(() -> outcome(behavior.client(), port));
                    checks.add(() -> results.assertThat(result.get())
                            .as("%s on port %d", behavior.name(), port)
                            .matches(
                                    behavior.expected().matches("\\d+")
                                            ? behavior.expected()
                                            : "(?s).*" + behavior.expected() + ".*"));
                }
            }
        }
        for (var check : checks) {
            check.call();
        }
    }

    private static String outcome(Client client, int port) {
        try {
            return String.valueOf(client.on(port));
        } catch (Exception failure) {
            return failure.toString();
        }
    }

    private String value(int port, String more, String sql) throws SQLException {
        try (var connection = site.connect(port, parameters + more)) {
            return value(connection, sql);
        }
    }

    private static String value(Connection connection, String sql) throws SQLException {
        try (var statement = connection.prepareStatement(sql);
                var row = statement.executeQuery()) {
            row.next();
            return row.getString(1);
        }
    }

    private int readSlowly(int port) throws Exception {
        try (var connection = site.connect(port, parameters)) {
            var copy = connection
                    .unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyOut("copy (select repeat('x', 1000) from generate_series(1, 30000)) to stdout");
            RealTime.real().sleep(STALL);
            var rows = 0;
            while (copy.readFromCopy() != null) {
                rows++;
            }
            return rows;
        }
    }

    private long writeSlowly(int port) throws Exception {
        try (var connection = site.connect(port, parameters)) {
            var copy = connection.unwrap(PGConnection.class).getCopyAPI().copyIn("copy loaded from stdin");
            var line = new byte[] {'x', '\n'};
            copy.writeToCopy(line, 0, line.length);
            copy.flushCopy();
            RealTime.real().sleep(STALL);
            copy.writeToCopy(line, 0, line.length);
            return copy.endCopy();
        }
    }

    private String idle(int port, boolean autoCommit) throws Exception {
        try (var connection = site.connect(port, parameters)) {
            connection.setAutoCommit(autoCommit);
            value(connection, "select 0");
            RealTime.real().sleep(STALL);
            return value(connection, "select 1");
        }
    }

    private String loseClient(int port) throws Exception {
        var host = port - 5420;
        synchronized (lab) {
            lab.addHost(host);
        }
        lab.start(
                "client-" + port,
                lab.on(
                        host,
                        AdoptionLab.BIN + "/psql",
                        conninfo(port),
                        "-Xc",
                        "begin; select pg_advisory_xact_lock(%d)".formatted(port),
                        "-c",
                        "\\! sleep 600"));
        var locked = "exists (select from pg_locks where locktype = 'advisory' and objid = %d)".formatted(port);
        lab.await("the lock", () -> !site.where(locked).isEmpty());
        // Keepalives begin only once the client has acknowledged the answer, which Linux delays by up to 200 ms.
        RealTime.real().sleep(Duration.ofSeconds(1));
        lab.cut(host, true);
        RealTime.real().sleep(STALL);
        return site.where("not " + locked).equals(site.hosts()) ? "released" : "held";
    }

    /** Two clients give different statements the same name, and the driver prepares them at the fifth use. */
    private int prepare(int port) throws SQLException {
        try (var first = site.connect(port, parameters);
                var second = site.connect(port, parameters);
                var once = first.prepareStatement("select ?");
                var twice = second.prepareStatement("select 2 * ?")) {
            var sum = 0;
            for (var number = 0; number < 20; number++) {
                for (var statement : List.of(once, twice)) {
                    statement.setInt(1, number);
                    var row = statement.executeQuery();
                    sum += row.next() ? row.getInt(1) : 0;
                }
            }
            return sum;
        }
    }

    private boolean cancel(int port) throws SQLException {
        try (var connection = site.connect(port, parameters)) {
            return cancel(connection);
        }
    }

    private static boolean cancel(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.setQueryTimeout(2);
            return statement.execute("select pg_sleep(10)");
        }
    }

    private String dump(int port) {
        return lab.shell(1, "%s/pg_dump '%s' -t public.loaded".formatted(AdoptionLab.BIN, conninfo(port)));
    }

    private String conninfo(int port) {
        return "host=%s port=%d dbname=postgres user=app password=app-secret".formatted(site.address(), port);
    }

    private int crowd(int port) throws SQLException {
        var clients = new ArrayList<Connection>();
        try {
            while (clients.size() < THOUSANDS) {
                clients.add(site.connect(port, parameters + "&sslmode=disable&loginTimeout=30"));
            }
            var served = 0;
            for (var client : clients) {
                served += Integer.parseInt(value(client, "select 1"));
            }
            return served;
        } finally {
            for (var client : clients) {
                client.close();
            }
        }
    }

    /** The clients use the first host, which is a standby by now. It is cut off before the answers are sent. */
    private void assertThatALostMemberLeavesNoLocks() throws Exception {
        for (var port : List.of(5433, 5436)) {
            lab.start(
                    "locker-" + port,
                    lab.on(
                            1,
                            AdoptionLab.BIN + "/psql",
                            conninfo(port),
                            "-Xc",
                            "begin; select pg_advisory_xact_lock(%d), pg_sleep(4)".formatted(port),
                            "-c",
                            "\\! sleep 600"));
        }
        int primary = site.primaries().getFirst();
        var locks = "select count(*) from pg_locks where locktype = 'advisory'";
        lab.await("the locks", () -> site.sql(primary, locks).equals("2"));
        lab.cut(1, true);
        lab.await("the release of the locks", () -> site.sql(primary, locks).equals("0"));
        lab.cut(1, false);
        lab.await(
                "the service ports",
                () -> DIRECT.stream()
                        .allMatch(port ->
                                outcome(_ -> value(port, "", "select 1"), port).equals("1")));
    }

    private void assertThatALimitIsNamed() throws Exception {
        try (var _ = site.connect(5440, parameters);
                var _ = site.connect(5440, parameters);
                var _ = site.connect(5440, parameters);
                var _ = site.connect(5440, parameters)) {
            lab.await(
                    "the limit in list",
                    () -> lab.cluster(site.name())
                            .rows()
                            .getFirst()
                            .note()
                            .orElse("")
                            .contains("service small (port 5440) is at its connection limit of 4"));
        }
    }
}
