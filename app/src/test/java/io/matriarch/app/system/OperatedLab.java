package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.OrchestratorProcess;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.installation.WorkDirectory;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A lab of three hosts with a table to write to, and the command lines of its operator. Needs root. */
final class OperatedLab implements AutoCloseable {

    static final WorkDirectory FILES = new WorkDirectory(
            Path.of("/tmp/matriarch-live-" + ProcessHandle.current().pid()));

    final Lab lab;
    final String cluster;

    /** What a program has printed. */
    record Ran(int exitCode, String out, String err) {}

    OperatedLab(LabNetwork net) throws Exception {
        this(net, ClusterSettings.defaults());
    }

    OperatedLab(LabNetwork net, ClusterSettings settings) throws Exception {
        lab = Lab.build(net, settings, 3, RealTime.real(), _ -> {});
        cluster = lab.cluster().value();
        await("the table", () -> {
            try {
                return query("create table if not exists seen (at timestamptz default now()); select 1")
                        .equals("1");
            } catch (IllegalStateException notYet) {
                return false;
            }
        });
    }

    /** The last result of {@code sql} on the primary, in the clients' database. */
    String query(String sql) {
        try (var connection = ServiceClients.connect(lab.url(primary()), lab.login());
                var statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                statement.getMoreResults();
            }
            var rows = statement.getResultSet();
            rows.next();
            return String.valueOf(rows.getString(1));
        } catch (SQLException failed) {
            throw new IllegalStateException(failed);
        }
    }

    LabHost primary() {
        var name = lab.api().cluster().leader().orElseThrow();
        return lab.hosts().stream()
                .filter(host -> host.toString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    List<LabHost> standbys() {
        var primary = primary();
        return lab.hosts().stream().filter(Predicate.not(primary::equals)).toList();
    }

    static String startTime(LabHost host) {
        return host.ask("select pg_postmaster_start_time()").orElse("");
    }

    /** The number of the next event. */
    long mark() {
        return lab.api().cluster().sequence() + 1;
    }

    List<JsonNode> events(long from, String type) {
        return lab.api().events(from).events().stream()
                .filter(event -> event.path("type").asText().equals(type))
                .toList();
    }

    void redeclare(String text, String replacement) throws Exception {
        var inventory = FILES.inventory();
        Files.writeString(inventory, Files.readString(inventory).replace(text, replacement));
        succeed("apply", inventory.toString());
    }

    /** New ones only, in the chain INPUT or OUTPUT of that host. */
    void refuseConnections(LabHost host, String chain, int port, boolean refuse) throws Exception {
        var inside = List.of(
                "ip",
                "netns",
                "exec",
                lab.net().prefix() + "-n" + host.instance().seq(),
                "iptables");
        var rule = "%s %s -p tcp --syn --dport %d -j REJECT".formatted(refuse ? "--insert" : "--delete", chain, port);
        assertThat(run(inside, rule.split(" ", -1)).exitCode()).isZero();
    }

    void awaitHealth() throws InterruptedException {
        await("a healthy cluster", lab::isHealthy);
    }

    void await(String what, BooleanSupplier condition) throws InterruptedException {
        assertThat(lab.time().await(Duration.ofSeconds(90), condition))
                .withFailMessage(() -> "timed out waiting for %s; the logs are in %s".formatted(what, lab.keepLogs()))
                .isTrue();
    }

    /** The standard output of {@code matriarch}. */
    String succeed(String... arguments) throws Exception {
        var ran = matriarch(arguments);
        assertThat(ran.exitCode())
                .withFailMessage(() -> "%s: %s; the logs are in %s".formatted(List.of(arguments), ran, lab.keepLogs()))
                .isZero();
        return ran.out();
    }

    Ran matriarch(String... arguments) throws Exception {
        var java = OrchestratorProcess.javaHome().resolve("bin/java").toString();
        return run(
                List.of(
                        java,
                        "-XX:-UseBASE64Intrinsics",
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        OrchestratorProcess.ownJar().toString()),
                arguments);
    }

    Ran run(List<String> program, String... arguments) throws Exception {
        var errors = FILES.log("operator");
        var builder = new ProcessBuilder(
                        Stream.concat(program.stream(), Stream.of(arguments)).toList())
                .redirectError(errors.toFile());
        builder.environment().put("MATRIARCH_URL", lab.api().base().toString());
        builder.environment().put("MATRIARCH_TOKEN", "live-laboratory");
        var process = builder.start();
        process.getOutputStream().close();
        var out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        var ran = new Ran(process.waitFor(), out, Files.readString(errors));
        System.out.printf("$ %s%n%s%s%n", String.join(" ", arguments), ran.err(), ran.out());
        return ran;
    }

    @Override
    public void close() {
        lab.close();
    }
}
