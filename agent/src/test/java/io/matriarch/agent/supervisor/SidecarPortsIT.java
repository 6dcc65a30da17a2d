package io.matriarch.agent.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.pgbouncer.TestSidecars;
import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.sidecar.FormerPrimaryProbe;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.BalancerSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two instances with real sidecars at one address, as one user: the kernel would let them share every port. */
@Timeout(180)
class SidecarPortsIT {

    private static final String ADDRESS = "127.7.6.31";
    private static final int PORT = 16_531;
    private static final Duration HUNG = Duration.ofSeconds(60);
    private static final OsAccount ACCOUNT = System.getProperty("user.name").equals("root")
            ? OsAccount.switchingTo("postgres")
            : OsAccount.ofThisProcess();

    private final Path directory;
    private final Waiting waiting = new Waiting(Ticker.system(), Pause.real());
    private final AtomicReference<List<String>> conditions = new AtomicReference<>(List.of());

    SidecarPortsIT(@TempDir Path directory) throws IOException {
        this.directory = directory;
        for (var path : List.of(directory, directory.resolve("own"), directory.resolve("foreign"))) {
            Files.setPosixFilePermissions(Files.createDirectories(path), PosixFilePermissions.fromString("rwx--x--x"));
        }
    }

    @Test
    void waitsForATakenPortAndReportsAProcessThatJoinsLater() throws Exception {
        var foreign = new SidecarProcess(
                "haproxy", directory.resolve("foreign"), ACCOUNT, waiting, new FormerPrimaryProbe(Ticker.system()));
        var haproxy = TestSidecars.haproxy(facts(PORT, false)).orElseThrow();
        var all = new Conditions();
        all.listen(Sentences.to(conditions::set));
        try (var keeper = new SidecarSupervisor(TestSidecars.home(directory.resolve("own")), ACCOUNT, waiting, all)) {
            try {
                assertThat(foreign.prepare(haproxy)).isEmpty();
                foreign.start(haproxy);
                awaitAnswer(foreign, PORT);
                keeper.consider(facts(PORT, false));
                awaitTrouble("haproxy is not started");
                assertThat(Processes.in(directory.resolve("own/haproxy"))).isEmpty();

                keeper.consider(facts(PORT + 1, false));
                awaitAnswer(foreign, PORT + 1);
                keeper.consider(facts(PORT, false));
                awaitTrouble("haproxy keeps its previous configuration");

                foreign.stop();
                awaitAnswer(foreign, PORT);
                foreign.start(haproxy);
                awaitTrouble("haproxy shares a port");
                foreign.stop();
                Eventually.asserting(HUNG, () -> assertThat(conditions.get()).isEmpty());
            } finally {
                foreign.stop();
                keeper.consider(facts(PORT, true));
            }
        }
    }

    private void awaitAnswer(SidecarProcess prober, int port) {
        Eventually.within(
                HUNG,
                () -> prober.probe(Sidecar.Probe.http(ADDRESS, port, "/")) == SidecarProcess.ProbeResult.ANSWERED);
    }

    private void awaitTrouble(String what) {
        Eventually.asserting(
                HUNG,
                () -> assertThat(conditions.get())
                        .singleElement()
                        .asString()
                        .contains(what, "listens on " + ADDRESS + ":" + PORT));
    }

    private SidecarFacts facts(int port, boolean retired) {
        var self = new Member(InstanceId.parse("pg-ports-1"), new NodeAddress(ADDRESS));
        var config = new AgentConfig(
                self.instance(),
                self.address(),
                directory.toString(),
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                ClusterSettings.defaults()
                        .withPeriphery(new SidecarSettings(List.of(), Optional.of(new BalancerSpec(port)))),
                List.of(self),
                new Secret("s"),
                new Secret("s"),
                new TreeMap<>());
        return new SidecarFacts(
                config, Optional.of(self.instance()), false, Optional.empty(), retired, Optional.empty());
    }
}
