package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Faults that only a new login meets, while old sessions go on writing. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class LoginsSystemIT {

    @Test
    void areReportedWithTheirCauseAndEnded() throws Exception {
        var defaults = ClusterSettings.defaults();
        try (var ops = new OperatedLab(new LabNetwork("mxlg", "10.97.81"), defaults.withRtoAndRpo(defaults.rto(), 0))) {
            reportsAServiceAndAUser(ops);
            replacesAFrozenPostmaster(ops);
            namesAKilledBackend(ops);
            ops.succeed("replay", ops.cluster, "--verify");
        }
    }

    private static void reportsAServiceAndAUser(OperatedLab ops) throws Exception {
        var services =
                "        pg_services: [ { name: void, port: 5440, dest: 5999, check: /primary, selector: '[]' } ]\n";
        ops.redeclare("vars:\n", "vars:\n" + services);
        var offsets = new TreeMap<Path, Integer>();
        for (var host : ops.lab.hosts()) {
            var log = OperatedLab.FILES.node(host.instance()).resolve("logs/postgresql.log");
            offsets.put(log, Files.readString(log).length());
        }
        ops.await("the service", () -> notes(ops).contains("service void (port 5440) leads nowhere: port 5999"));
        for (var log : offsets.entrySet()) {
            assertThat(Files.readString(log.getKey()).substring(log.getValue())).doesNotContain("FATAL", "ERROR", "@");
        }
        ops.primary().ask("alter role live password 'other'");
        ops.await("the user", () -> notes(ops).contains("user live cannot log in"));
        assertThat(notes(ops)).doesNotContain("(port 543");
        assertThat(ops.matriarch("risk", ops.cluster).out())
                .contains("leads nowhere", "password authentication failed");

        ops.redeclare(services, "");
        ops.await("no note", () -> notes(ops).isEmpty());
    }

    private static void replacesAFrozenPostmaster(OperatedLab ops) throws Exception {
        var frozen = ops.primary();
        var mark = ops.mark();
        try (var writers = new ServiceClients(ops.lab.url(frozen), ServiceClients.WRITE, 2)) {
            ops.await("writes", () -> writers.areServedSince(Instant.EPOCH, Set.of(frozen.toString())));
            var postmaster = frozen.ask("select split_part(pg_read_file('postmaster.pid'), chr(10), 1)")
                    .orElseThrow();
            ops.run(List.of("kill", "-STOP", postmaster));
            assertThat(ops.lab
                            .time()
                            .await(
                                    ops.lab.settings().rto().multipliedBy(2),
                                    () -> !ops.events(mark, "failover-completed")
                                            .isEmpty()))
                    .isTrue();
        }
        assertThat(ops.events(mark, "failover-started").toString()).contains("the postmaster is frozen");
        ops.awaitHealth();
    }

    private static void namesAKilledBackend(OperatedLab ops) throws Exception {
        var mark = ops.mark();
        try (var session = ServiceClients.connect(ops.lab.url(ops.primary()), ops.lab.login())) {
            var backend = ServiceClients.ask(session, "select pg_backend_pid()");
            ops.run(List.of("kill", "-KILL", backend));
            ops.await(
                    "a failover", () -> !ops.events(mark, "failover-completed").isEmpty());
            var events = ops.succeed("events", ops.cluster);
            System.out.println(events + ops.succeed("explain", ops.cluster));
            assertThat(events).contains("(PID %s) was terminated by signal 9".formatted(backend));
        }
    }

    private static String notes(OperatedLab ops) {
        return ops.lab.api().cluster().rows().stream()
                .flatMap(row -> row.note().stream())
                .collect(Collectors.joining("\n"));
    }
}
