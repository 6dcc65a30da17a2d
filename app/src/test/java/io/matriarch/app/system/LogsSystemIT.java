package io.matriarch.app.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.orchestrator.logs.LogsBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.simulator.installation.OrchestratorProcess;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code matriarch logs} on real hosts. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class LogsSystemIT {

    private static final LabNetwork NET = new LabNetwork("mxlo", "10.97.111");

    @Test
    void readsAndFollowsTheLogsOfAllProgramsAlsoWithoutAnAgent() throws Exception {
        try (var ops = new OperatedLab(NET)) {
            ops.awaitHealth();
            mergesAllPrograms(ops);
            findsAWholeEntryWithoutItsPassword(ops);
            followsAcrossARotation(ops);
            needsNoAgentAndNamesALostHost(ops);
        }
    }

    private static void mergesAllPrograms(OperatedLab ops) throws Exception {
        ops.succeed("logs", ops.cluster, "-n", "40");
        var entries = entries(ops.succeed("logs", ops.cluster, "--since", "1h", "--output", "json"));

        assertThat(entries).map(LogsBody.Entry::time).isSorted();
        for (var host : ops.lab.hosts()) {
            assertThat(entries)
                    .filteredOn(entry -> entry.instance().equals(host.toString()) && !entry.estimated())
                    .map(LogsBody.Entry::source)
                    .contains("postgres", "agent", "haproxy", "pgbouncer");
        }
    }

    private static void findsAWholeEntryWithoutItsPassword(OperatedLab ops) throws Exception {
        assertThatThrownBy(() -> ops.query("alter role nobody\npassword 'hush' /* needle \u001b[2J */"))
                .isInstanceOf(IllegalStateException.class);

        assertThat(ops.succeed("logs", ops.cluster, "--grep", "needle"))
                .contains("ERROR:  ", "STATEMENT:  alter role nobody", "password *** /* needle ?[2J */")
                .doesNotContain("hush");
        assertThat(ops.succeed("events", ops.cluster, "--output", "json")).doesNotContain("needle");
    }

    private static void followsAcrossARotation(OperatedLab ops) throws Exception {
        var host = ops.primary();
        var log = OperatedLab.FILES.node(host.instance()).resolve("logs/postgresql.log");
        var out = OperatedLab.FILES.log("follower");
        tick(host, 0, 0);
        var builder = new ProcessBuilder(
                        OrchestratorProcess.javaHome().resolve("bin/java").toString(),
                        "-XX:-UseBASE64Intrinsics",
                        "-jar",
                        OrchestratorProcess.ownJar().toString(),
                        "logs",
                        ops.cluster,
                        "--follow",
                        "--grep=LOG:  tick \\d")
                .redirectErrorStream(true)
                .redirectOutput(out.toFile());
        builder.environment().put("MATRIARCH_URL", ops.lab.api().base().toString());
        builder.environment().put("MATRIARCH_TOKEN", ops.lab.token());
        var follower = builder.start();
        try {
            ops.await("the first entry", () -> ticks(out).contains("0"));
            tick(host, 1, 300);
            host.run(List.of("sh", "-c", "cp \"$0\" \"$0.1\" && : >\"$0\"", log.toString()));
            tick(host, 301, 600);
            ops.await("the last entry", () -> ticks(out).contains("600"));
        } finally {
            follower.destroy();
        }
        assertThat(ticks(out))
                .isEqualTo(
                        IntStream.rangeClosed(0, 600).mapToObj(String::valueOf).toList());
    }

    private static void tick(LabHost host, int first, int last) {
        assertThat(host.ask("do $$ begin for i in %d..%d loop raise log 'tick %%', i; end loop; end $$"
                        .formatted(first, last)))
                .isPresent();
    }

    private static List<String> ticks(Path out) {
        try {
            return Files.readString(out, UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith(" "))
                    .map(line -> line.replaceFirst(".*LOG:  tick ", ""))
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static void needsNoAgentAndNamesALostHost(OperatedLab ops) throws Exception {
        var stopped = ops.standbys().getFirst();
        var lost = ops.standbys().getLast();
        lost.crash();
        stopped.freezeAgent(true);
        try {
            var ran = ops.matriarch("logs", ops.cluster, "--source", "agent", "--output", "json");

            assertThat(ran.exitCode()).isOne();
            assertThat(ran.err()).contains(lost + ": cannot read its logs");
            assertThat(entries(ran.out())).map(LogsBody.Entry::instance).contains(stopped.toString());
        } finally {
            stopped.freezeAgent(false);
        }
    }

    private static List<LogsBody.Entry> entries(String lines) throws IOException {
        var entries = new ArrayList<LogsBody.Entry>();
        for (var line : lines.lines().toList()) {
            entries.add(WireJson.lenient().readValue(line, LogsBody.Entry.class));
        }
        return entries;
    }
}
