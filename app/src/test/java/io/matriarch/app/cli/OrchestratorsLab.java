package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.testing.JournalServers;
import io.matriarch.app.testing.LabMachine;
import io.matriarch.app.testing.TestOrchestrator;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.persistence.journal.JournalConfig;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.installation.WorkDirectory;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lab's cluster in quorum mode, handed over from the lab's orchestrator to up to three that share a PostgreSQL journal. Needs root. */
final class OrchestratorsLab implements AutoCloseable {

    static final Duration LIMIT = Duration.ofMinutes(2);

    final RealTime time = RealTime.real();
    final Lab lab;
    final WorkDirectory workplace = new WorkDirectory(
            Path.of("/tmp/matriarch-live-" + ProcessHandle.current().pid()));

    private final List<TestOrchestrator> machines = new ArrayList<>();
    private List<TestOrchestrator> nodes = List.of();

    /** What a run of the command line printed. */
    record Result(int exitCode, String out, String err) {}

    OrchestratorsLab(LabNetwork net) throws InterruptedException, IOException {
        var defaults = ClusterSettings.defaults();
        lab = Lab.build(net, defaults.withRtoAndRpo(defaults.rto(), 0), 3, time, _ -> {});
        lab.orchestrator().kill();
        for (var number = 1; number <= 3; number++) {
            machines.add(new TestOrchestrator(
                    LabMachine.add(net, "o" + number, 20 + number),
                    workplace.root().resolve("o" + number),
                    lab.cluster()));
        }
    }

    /** Copies what the lab's orchestrator has written into an empty database. */
    void moveJournalTo(JournalServers servers, String database) throws SQLException {
        var config = new JournalConfig(servers.url(database), servers.login(), new Secret(servers.login()));
        try (var source = JournalDatabase.open(
                        JournalConfig.inFile(workplace.orchestrator().resolve("journal")));
                var target = JournalDatabase.open(config);
                var from = source.dataSource().getConnection();
                var to = target.dataSource().getConnection()) {
            copy(from, to, "matriarch_secret", "cluster_name secret_name secret_value revision");
            copy(
                    from,
                    to,
                    "event_journal",
                    "persistence_id sequence_number writer write_timestamp adapter_manifest event_ser_id event_ser_manifest event_payload");
        }
    }

    private static void copy(Connection from, Connection to, String table, String names) throws SQLException {
        var columns = List.of(names.split(" ", -1));
        var list = columns.stream().collect(Collectors.joining("\", \"", "\"", "\""));
        var marks = String.join(", ", Collections.nCopies(columns.size(), "?"));
        try (var select = from.createStatement();
                var rows = select.executeQuery("SELECT %s FROM \"%s\"".formatted(list, table));
                var insert = to.prepareStatement("INSERT INTO %s (%s) VALUES (%s)".formatted(table, list, marks))) {
            while (rows.next()) {
                for (var i = 1; i <= columns.size(); i++) {
                    insert.setObject(i, columns.get(i - 1).endsWith("payload") ? rows.getBytes(i) : rows.getObject(i));
                }
                insert.executeUpdate();
            }
        }
    }

    /** Stops all orchestrators and configures {@code count} of them. */
    void configure(int count, JournalServers servers, String database, String more)
            throws IOException, InterruptedException {
        for (var machine : machines) {
            machine.kill();
        }
        nodes = List.copyOf(machines.subList(0, count));
        var seeds = nodes.stream().map(TestOrchestrator::seed).collect(Collectors.joining("\", \"", "\"", "\""));
        for (var node : nodes) {
            node.configure(Files.readString(workplace.configuration())
                    + """
                    matriarch.journal { url = "%s", user = "%2$s", password = "%2$s", key-file = "%5$s" }
                    matriarch.cluster.seeds = [%3$s]
                    %4$s
                    """.formatted(
                                    servers.url(database),
                                    servers.login(),
                                    seeds,
                                    more,
                                    workplace.orchestrator().resolve("journal.key")));
        }
    }

    List<TestOrchestrator> nodes() {
        return nodes;
    }

    TestOrchestrator other(TestOrchestrator one) {
        return nodes.stream().filter(node -> !node.equals(one)).findFirst().orElseThrow();
    }

    /** Starts those that do not run, all at once, and waits until all are ready and members of one cluster. */
    void startAll() throws IOException, InterruptedException {
        for (var node : nodes) {
            if (!node.isRunning()) {
                node.start();
            }
        }
        var all = "orchestrators: " + nodes.stream().map(TestOrchestrator::seed).toList();
        await(
                "one cluster of all orchestrators",
                () -> nodes.stream()
                        .allMatch(node -> node.api().isReady()
                                && lastLine(node, "orchestrators: [").endsWith(all)));
    }

    /** The orchestrator that has last started the actor of the lab's cluster. */
    TestOrchestrator owner() {
        return nodes.stream()
                .max(Comparator.comparing(node -> lastLine(node, lab.cluster() + " recovered:")))
                .orElseThrow();
    }

    /** It starts with its time. */
    private static String lastLine(TestOrchestrator node, String containing) {
        return node.log().reversed().stream()
                .filter(line -> line.contains(containing))
                .findFirst()
                .orElse("");
    }

    void awaitHealthyCluster() throws InterruptedException {
        await("a healthy cluster", () -> {
            var listed = matriarch(nodes, "list", lab.cluster().value(), "--output", "json");
            if (listed.exitCode() != 0) {
                return false;
            }
            var node = nodes.stream().filter(each -> each.api().isReady()).findFirst();
            return node.map(each -> each.api().cluster())
                    .filter(cluster -> cluster.operations().isEmpty()
                            && cluster.suspectedSince().isEmpty()
                            && cluster.rows().stream().allMatch(row -> row.isHealthy()))
                    .isPresent();
        });
    }

    LabHost primary() {
        var holder = lab.holder();
        return lab.hosts().stream()
                .filter(host -> host.instance().value().equals(holder))
                .findFirst()
                .orElseThrow();
    }

    /** Whether the lab's cluster acknowledges a commit, within a few seconds. */
    boolean acceptsWrites(List<LabHost> hosts) {
        var url =
                "jdbc:postgresql://%s/%s?targetServerType=primary&hostRecheckSeconds=0&connectTimeout=1&socketTimeout=2"
                        .formatted(hosts.stream().map(LabHost::address).collect(Collectors.joining(",")), lab.login());
        try (var connection = DriverManager.getConnection(url, lab.login(), lab.login());
                var statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS probe (); INSERT INTO probe DEFAULT VALUES");
            return true;
        } catch (SQLException notYet) {
            return false;
        }
    }

    void await(String what, BooleanSupplier condition) throws InterruptedException {
        assertThat(time.await(LIMIT, condition)).as(what).isTrue();
    }

    /** Runs the command line in this process, with {@code MATRIARCH_URL} naming {@code servers} in that order. */
    Result matriarch(List<TestOrchestrator> servers, String... arguments) {
        return matriarch(servers, new StringWriter(), arguments);
    }

    Result matriarch(List<TestOrchestrator> servers, StringWriter out, String... arguments) {
        var err = new StringWriter();
        var urls = servers.stream().map(node -> node.api().base().toString()).collect(Collectors.joining(","));
        var shell = new Shell(
                new PrintWriter(out, true),
                new PrintWriter(err, true),
                Map.of("MATRIARCH_URL", urls, "MATRIARCH_TOKEN", TestOrchestrator.TOKEN),
                Ticker.system(),
                Pause.real());
        return new Result(Main.run(shell, arguments), out.toString(), err.toString());
    }

    /** {@code first}, then the others. */
    List<TestOrchestrator> startingWith(TestOrchestrator first) {
        return Stream.concat(Stream.of(first), nodes.stream()).distinct().toList();
    }

    /** Keeps the orchestrators' logs under {@code target/}. */
    @Override
    public void close() throws IOException {
        try {
            var logs = Files.createDirectories(Path.of("target", lab.net().prefix() + "-logs"));
            for (var node : machines) {
                Files.write(logs.resolve(node.machine().name() + ".log"), node.log());
            }
        } finally {
            lab.close();
        }
    }
}
