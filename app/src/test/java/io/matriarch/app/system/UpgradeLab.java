package io.matriarch.app.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.Account;
import io.matriarch.simulator.installation.OrchestratorProcess;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.installation.WorkDirectory;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A cluster on hosts with several major versions, and what the tests of a major upgrade ask of it. */
final class UpgradeLab implements AutoCloseable {

    private static final LabNetwork NET = new LabNetwork("mxmu", "10.97.38");
    private static final WorkDirectory FILES = new WorkDirectory(
            Path.of("/tmp/matriarch-live-" + ProcessHandle.current().pid()));
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** About 1 MB with its index. */
    private static final int ROWS_PER_MB = 1_750;

    private final RealTime time = RealTime.real();
    final UpgradeBinaries binaries;
    final Lab lab;

    /** Of the command line. */
    final Map<String, String> environment = new HashMap<>();

    /** @param output standard output and standard error */
    record Run(int exitCode, String output) {}

    /** @param others the versions that the hosts have besides 15 and 18 */
    UpgradeLab(int major, List<Integer> others) throws IOException, InterruptedException {
        this(major, others, 3);
    }

    UpgradeLab(int major, List<Integer> others, int instances) throws IOException, InterruptedException {
        this(NET, major, others, instances);
    }

    UpgradeLab(LabNetwork net, int major, List<Integer> others, int instances)
            throws IOException, InterruptedException {
        binaries = new UpgradeBinaries(others);
        var defaults = ClusterSettings.defaults();
        lab = Lab.build(
                OrchestratorProcess.ownJar(),
                "matriarch.postgres.bin-directory = \"%s\"\n".formatted(binaries.bin(major)),
                net,
                defaults.withRtoAndRpo(defaults.rto(), 0),
                instances,
                time,
                _ -> {});
    }

    void fill(int megabytes) throws IOException, InterruptedException {
        await(
                "the database",
                () -> primary()
                        .ask("select 1 from pg_database where datname = 'live'")
                        .equals(Optional.of("1")));
        sql(primary(), """
                create extension amcheck; create extension pg_trgm;
                set role live;
                create table written (id bigserial primary key, writer text);
                create table filler as select n, repeat(md5(n::text), 16) as text from generate_series(1, %d) n;
                create unique index on filler (n);
                create unlogged table scratch as select 1 as n;
                select lo_from_bytea(4711, 'large');
                analyze""".formatted(megabytes * ROWS_PER_MB));
        awaitReplay();
    }

    Path home(LabHost host) {
        return FILES.node(host.instance());
    }

    /** The names of what an upgrade has left beside the data directory. */
    List<String> leftovers(LabHost host) {
        try (var entries = Files.list(home(host))) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.startsWith("data.upgrade-"))
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** A directory gets the name of the archive that {@code host} needs from the primary. */
    void obstructLinking(LabHost host, LabHost primary) throws IOException {
        var work = leftovers(primary).stream()
                .filter(name -> name.contains("-work-"))
                .findFirst()
                .orElseThrow();
        var directory = home(host).resolve(work);
        Files.createDirectories(directory.resolve("new-files.zip"));
        Account.unprivileged().own(directory);
    }

    void declare(String pattern, String replacement) throws IOException, InterruptedException {
        Files.writeString(FILES.inventory(), Files.readString(FILES.inventory()).replaceFirst(pattern, replacement));
        succeeds("apply", FILES.inventory().toString(), "--timeout", "3m");
    }

    LabHost primary() {
        var holder = lab.holder();
        return lab.hosts().stream()
                .filter(host -> host.toString().equals(holder))
                .findFirst()
                .orElseThrow();
    }

    List<LabHost> standbys() {
        var primary = primary();
        return lab.hosts().stream().filter(host -> !host.equals(primary)).toList();
    }

    /** Through HAProxy and the pooler of that host; returns once it has written. */
    CountingWriter writer(LabHost through, String name) throws InterruptedException {
        var writer = new CountingWriter(service(through), name);
        awaitWrites(writer);
        return writer;
    }

    String service(LabHost through) {
        return lab.url(through).replace(":5432", ":5433");
    }

    void awaitWrites(CountingWriter writer) throws InterruptedException {
        var before = writer.acknowledged();
        await("writes", () -> writer.acknowledged() > before + 3);
    }

    long rowsOf(String writer, LabHost host) throws IOException, InterruptedException {
        return Long.parseLong(sql(host, "select count(*) from written where writer = '%s'".formatted(writer)));
    }

    /** A standby restarts to take its copy. */
    void awaitSlotCopies() throws InterruptedException {
        for (var host : standbys()) {
            await(
                    "the slot on " + host,
                    () -> host.ask("select count(*) from pg_replication_slots where slot_name = 'feed'")
                            .equals(Optional.of("1")));
        }
        var primary = primary();
        await(
                "both standbys",
                () -> primary.ask("select count(*) from pg_stat_replication where state = 'streaming'")
                        .equals(Optional.of("2")));
        awaitHealth();
    }

    void awaitHealth() throws InterruptedException {
        await("a healthy cluster", lab::isHealthy);
    }

    void awaitReplay() throws InterruptedException {
        var primary = primary();
        var end = primary.ask("select pg_current_wal_flush_lsn()").orElseThrow();
        var question = "select coalesce(bool_and(replay_lsn >= '%s'), false) from pg_stat_replication".formatted(end);
        await("the standbys' replay", () -> primary.ask(question).equals(Optional.of("t")));
    }

    /** Each of these runs that version, has the primary's rows, and passes pg_amcheck. */
    void assertIntact(List<LabHost> hosts, int major) throws IOException, InterruptedException {
        for (var host : hosts) {
            await(
                    host + " on " + major,
                    () -> host.ask(
                                    "select current_setting('server_version_num')::int / 10000 from pg_stat_wal_receiver"
                                            + " right join (select) one on true where status = 'streaming' or not pg_is_in_recovery()")
                            .equals(Optional.of(Integer.toString(major))));
        }
        awaitReplay();
        var contents = "select count(*), sum(hashtext(text)), (select count(*) from written), lo_get(4711) from filler";
        var expected = sql(primary(), contents);
        for (var host : hosts) {
            assertThat(sql(host, contents)).as("the rows on %s", host).isEqualTo(expected);
            var checked = client(host, major, "pg_amcheck", "--heapallindexed", "--database=live");
            assertThat(checked).as("pg_amcheck on %s", host).isEqualTo(new Run(0, ""));
        }
    }

    /** In the database live; has to succeed. */
    String sql(LabHost host, String sql) throws IOException, InterruptedException {
        var run = client(host, 15, "psql", "-XAtq", "-d", "live", "-c", sql);
        assertThat(run.exitCode()).as("%s: %s", sql, run.output()).isZero();
        return run.output();
    }

    Run client(LabHost host, int major, String program, String... arguments) throws IOException, InterruptedException {
        return run(command(host, major, program, arguments));
    }

    private ProcessBuilder command(LabHost host, int major, String program, String... arguments) {
        var words = new ArrayList<>(List.of(
                binaries.bin(major).resolve(program).toString(),
                "-U",
                "postgres",
                "-h",
                home(host).resolve("sockets").toString()));
        words.addAll(List.of(arguments));
        return new ProcessBuilder(Account.unprivileged().running(words)).directory(new File("/"));
    }

    /** {@code matriarch upgrade} with these options. */
    Run upgrade(String... options) throws IOException, InterruptedException {
        return matriarch(Stream.concat(Stream.of("upgrade", lab.cluster().value()), Stream.of(options))
                .toArray(String[]::new));
    }

    /** The number of the next event. */
    long nextEvent() {
        return lab.api().cluster().sequence() + 1;
    }

    boolean hasEvent(long from, String text) {
        return lab.api().events(from).events().toString().contains(text);
    }

    /** The event that ends an upgrade, from that number on. */
    JsonNode awaitEnd(long from) throws InterruptedException {
        Supplier<Optional<JsonNode>> end = () -> lab.api().events(from).events().stream()
                .filter(event -> event.get("type").asText().equals("major-upgrade-ended"))
                .findFirst();
        await("the end of the upgrade", () -> end.get().isPresent());
        return end.get().orElseThrow();
    }

    String succeeds(String... arguments) throws IOException, InterruptedException {
        var run = matriarch(arguments);
        assertThat(run.exitCode())
                .as("%s: %s", List.of(arguments), run.output())
                .isZero();
        return run.output();
    }

    Run matriarch(String... arguments) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(Stream.concat(
                        Stream.of(
                                OrchestratorProcess.javaHome() + "/bin/java",
                                "-XX:-UseBASE64Intrinsics",
                                "-XX:TieredStopAtLevel=1",
                                "-jar",
                                OrchestratorProcess.ownJar().toString()),
                        Stream.of(arguments))
                .toList());
        builder.environment().put("MATRIARCH_URL", lab.api().base().toString());
        builder.environment().putAll(environment);
        builder.environment().put("MATRIARCH_TOKEN", "live-laboratory");
        var run = run(builder);
        System.out.println("$ matriarch " + String.join(" ", arguments) + "\n" + run.output());
        return run;
    }

    /** A client that runs until it is destroyed. */
    Process start(LabHost host, int major, String program, String... arguments) throws IOException {
        return command(host, major, program, arguments)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private static Run run(ProcessBuilder builder) throws IOException, InterruptedException {
        var process = builder.redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        return new Run(process.waitFor(), output);
    }

    void await(String what, BooleanSupplier condition) throws InterruptedException {
        System.out.println(LocalTime.now(ZoneOffset.UTC) + " waiting for " + what);
        if (!time.await(LIMIT, condition)) {
            throw new AssertionError("timed out waiting for %s; the logs are in %s".formatted(what, lab.keepLogs()));
        }
    }

    @Override
    public void close() {
        lab.close();
        binaries.close();
    }
}
