package io.matriarch.agent.supervisor;

import static io.matriarch.core.testing.Eventually.asserting;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.haproxy.Routing;
import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.sidecar.FormerPrimaryProbe;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReplacedProgramIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    @Test
    void isReportedAndRestartedOnlyOnRequest(@TempDir Path directory) throws IOException {
        var program = Files.copy(Path.of("/bin/sleep"), directory.resolve("sleep"));
        var home = directory.resolve("sidecar");
        var reported = new AtomicReference<List<String>>(List.of());
        var conditions = new Conditions();
        conditions.listen(Sentences.to(reported::set));
        var ticker = Ticker.system();
        var probe = new FormerPrimaryProbe(ticker);
        var worker = new SidecarWorker(
                "sidecar",
                new SidecarProcess(
                        "sidecar", directory, OsAccount.ofThisProcess(), new Waiting(ticker, Pause.real()), probe),
                new SidecarPorts("sidecar", directory, new RecentSockets(ticker)),
                new Routing(directory, ticker, probe),
                ticker,
                conditions,
                () -> {});
        var thread = Thread.startVirtualThread(worker);
        try {
            worker.want(Optional.of(new Sidecar(
                    "sidecar",
                    "",
                    List.of(program.toString(), "600"),
                    new TreeMap<>(),
                    List.of(),
                    new Sidecar.Reload.Restart(),
                    Optional.empty(),
                    List.of())));
            asserting(LIMIT, () -> assertThat(running(home, program)).hasSize(1));
            var before = running(home, program);

            Files.copy(Path.of("/bin/sleep"), program, StandardCopyOption.REPLACE_EXISTING);
            asserting(
                    LIMIT,
                    () -> assertThat(reported.get()).singleElement().asString().contains("host maintain"));
            assertThat(Processes.in(home)).map(Processes.Stat::pid).isEqualTo(before);

            worker.restartIfReplaced();
            asserting(LIMIT, () -> {
                assertThat(running(home, program)).hasSize(1).isNotEqualTo(before);
                assertThat(reported.get()).isEmpty();
            });
        } finally {
            worker.want(Optional.empty());
            asserting(LIMIT, () -> assertThat(worker.isStopped()).isTrue());
            thread.interrupt();
        }
    }

    private static List<Long> running(Path home, Path program) {
        return Files.notExists(home)
                ? List.of()
                : Processes.in(home).stream()
                        .map(Processes.Stat::pid)
                        .filter(pid -> ProcessHandle.of(pid)
                                .flatMap(handle -> handle.info().command())
                                .equals(Optional.of(program.toString())))
                        .toList();
    }
}
