package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.NodeProcesses;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster of the last release goes on with this build while clients write, and one of an earlier release once it was stopped. Needs root. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class UpgradeSystemIT {

    private static final LabNetwork NET = new LabNetwork("mxup", "10.97.9");
    private static final Path NODES =
            Path.of("/tmp/matriarch-live-" + ProcessHandle.current().pid(), "nodes");
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final int POSTGRES = 5432;
    private static final int POOLED_PRIMARY = 5433;

    /** Longer than a lease lasts, so the new agents have had to renew it. */
    private static final Duration AFTERWARDS = Duration.ofSeconds(15);

    private static final String JOURNAL_COPY = "glob:**/journal.mv.db.before-*";

    private final RealTime time = RealTime.real();

    @ParameterizedTest(name = "from {0}, pg_rpo {1}")
    @CsvSource({"3ca1d16b, 0", "3ca1d16b, 1048576"})
    void fromTheLastRelease(String release, long rpoBytes) throws Exception {
        inLabOf(release, rpoBytes, this::replacesAgentsOneAtATimeWithNoRestartAndNoFailedWrite);
    }

    @ParameterizedTest(name = "from {0}, pg_rpo {1}")
    @CsvSource({
        "a4210895, 0",
        "a4210895, 1048576",
        "1f848dfb, 0",
        "1f848dfb, 1048576",
        "973606ed, 0",
        "973606ed, 1048576",
        "a4d2961a, 0",
        "a4d2961a, 1048576"
    })
    void fromEarlierReleases(String release, long rpoBytes) throws Exception {
        inLabOf(release, rpoBytes, lab -> isRefusedUntilTheClusterIsStopped(lab, release));
    }

    private interface Scenario {
        void in(Lab lab) throws Exception;
    }

    private void inLabOf(String release, long rpoBytes, Scenario scenario) throws Exception {
        try (var lab = Lab.build(releasedJar(release), NET, settings(rpoBytes), 3, time, _ -> {})) {
            try {
                createTable(lab);
                scenario.in(lab);
            } catch (AssertionError | Exception failure) {
                System.err.println("the logs are kept in " + lab.keepLogs());
                throw failure;
            }
        }
    }

    private void createTable(Lab lab) throws Exception {
        var primary = lab.hosts().getFirst();
        try (var connection = ServiceClients.connect(url(primary, POSTGRES), lab.login());
                var statement = connection.createStatement()) {
            statement.execute("create table seen (at timestamptz default now())");
        }
        assertThat(time.await(LIMIT, () -> isServed(lab))).isTrue();
    }

    private void isRefusedUntilTheClusterIsStopped(Lab lab, String release) throws Exception {
        var primary = lab.hosts().getFirst();
        var old = lab.hosts().stream().flatMap(host -> agents(host).stream()).toList();
        var oldIds = lab.hosts().stream().map(UpgradeSystemIT::agentInCharge).toList();
        var started = postmasterStartTimes(lab);
        lab.orchestrator().kill();

        assertThatThrownBy(() -> lab.orchestrator().start())
                .isInstanceOf(InstallationFailure.class)
                .hasMessageContaining("orchestrator exited");

        assertThat(lab.files().log("orchestrator"))
                .content()
                .contains(
                        "Running, by their keys in etcd: " + lab.cluster(),
                        "A live upgrade goes through 0.5.0",
                        "stop the clusters first");
        assertThat(lab.files().orchestrator()).isDirectoryNotContaining(JOURNAL_COPY);
        assertThat(lab.hosts().stream().map(UpgradeSystemIT::agentInCharge)).isEqualTo(oldIds);
        assertThat(postmasterStartTimes(lab)).isEqualTo(started);
        assertThat(time.await(LIMIT, () -> isServed(lab))).isTrue();
        assertThat(primary.ask("create table kept as select generate_series(1, 1000) n"))
                .isPresent();

        // The earlier release, with its older H2, still opens the journal.
        lab.orchestrator().start(releasedJar(release));
        assertThat(time.await(LIMIT, lab::isHealthy)).isTrue();
        lab.orchestrator().kill();

        // This host is out of reach during the upgrade, so its agent goes on running.
        var absent = lab.hosts().getLast();
        var present = lab.hosts().subList(0, lab.hosts().size() - 1);
        absent.cut(true);
        ColdUpgrade.stop(lab, present);
        lab.orchestrator().start();

        assertThat(lab.files().orchestrator()).isDirectoryContaining(JOURNAL_COPY);
        assertThat(time.await(LIMIT, () -> present.stream().allMatch(host -> isUpgraded(host, old))))
                .as("new agents on the stopped hosts")
                .isTrue();
        assertThat(agentInCharge(absent)).isEqualTo(oldIds.getLast());

        absent.cut(false);

        assertThat(time.await(LIMIT, () -> isUpgraded(absent, old)))
                .as("the agent that returns is replaced")
                .isTrue();
        assertThat(time.await(LIMIT, () -> lab.isHealthy() && isServed(lab))).isTrue();
        assertThat(lab.hosts())
                .allSatisfy(host ->
                        assertThat(host.ask("select count(*) from kept")).contains("1000"));
        assertThat(lab.api().verify().holds()).isTrue();
    }

    private void replacesAgentsOneAtATimeWithNoRestartAndNoFailedWrite(Lab lab) throws Exception {
        var primary = lab.hosts().getFirst();
        var started = postmasterStartTimes(lab);
        var before = lab.api().cluster();
        var oldWatchdogs = watchdogs(primary);

        try (var direct = new ServiceClients(url(primary, POSTGRES), ServiceClients.WRITE, 4);
                var pooled = new ServiceClients(url(lab.hosts().getLast(), POOLED_PRIMARY), ServiceClients.WRITE, 4)) {
            awaitWrites(primary, direct, pooled);

            assertThat(upgrade(lab))
                    .as("agents being replaced at the same time")
                    .isEqualTo(1);

            time.sleep(AFTERWARDS);
            awaitWrites(primary, direct, pooled);
            assertThat(direct.failures()).isEmpty();
            assertThat(pooled.failures()).isEmpty();
        }

        assertThat(postmasterStartTimes(lab)).isEqualTo(started);
        if (lab.settings().rpoBytes() == 0) {
            // Its deadline is waived, and a watchdog without one exits with its agent.
            assertThat(watchdogs(primary)).hasSize(1);
        } else {
            assertThat(watchdogs(primary))
                    .as("the new agent continues with the watchdog that it finds")
                    .hasSize(1)
                    .isEqualTo(oldWatchdogs);
        }
        assertThat(lab.api().cluster().leader()).isEqualTo(before.leader());
        assertThat(lab.api().cluster().epoch()).isEqualTo(before.epoch());
        assertThat(lab.api().verify().holds()).isTrue();
        assertThat(NODES.resolve(primary.instance().value()).resolve("agent/agent.log"))
                .content()
                .as("the instance's directory is a mount point, with root's lost+found")
                .doesNotContain("cannot rotate a log file");

        primary.crash();
        assertThat(time.await(LIMIT, () -> isServed(lab)))
                .as("a failover after the upgrade")
                .isTrue();
    }

    /** Returns the largest number of hosts on which a new agent was about to take over at the same moment. */
    private long upgrade(Lab lab) throws InterruptedException {
        var old = lab.hosts().stream().flatMap(host -> agents(host).stream()).toList();
        assertThat(old).hasSameSizeAs(lab.hosts());
        var oldIds = lab.hosts().stream().map(UpgradeSystemIT::agentInCharge).toList();
        assertThat(oldIds).doesNotContain("");
        lab.orchestrator().kill();
        lab.orchestrator().start();
        var most = new AtomicLong();
        var done = time.await(LIMIT, () -> {
            // A scan takes time. So the new agents are found first, and then the old ones that are still in charge.
            var begun = lab.hosts().stream()
                    .filter(host -> agents(host).stream().anyMatch(line -> line.contains(" --replace ")))
                    .toList();
            var replacing = begun.stream().filter(host -> oldIds.contains(agentInCharge(host)));
            most.accumulateAndGet(replacing.count(), Math::max);
            return lab.hosts().stream().allMatch(host -> isUpgraded(host, old));
        });
        assertThat(done).as("all agents replaced").isTrue();
        assertThat(time.await(LIMIT, lab::isHealthy)).isTrue();
        return most.get();
    }

    /** Its process id, or nothing between two agents. The JVM of one that has handed over takes another 300 ms to exit. */
    private static String agentInCharge(LabHost host) {
        try {
            return Files.readString(NODES.resolve(host.instance().value()).resolve("agent/agent.pid"));
        } catch (IOException removed) {
            return "";
        }
    }

    private static boolean isUpgraded(LabHost host, List<String> old) {
        var agents = agents(host);
        return agents.size() == 1
                && !old.contains(agents.getFirst())
                && agents.getFirst().contains("/agent/runtime-");
    }

    /** The command lines of the agents of that host. A child that an agent has just forked has the same one. */
    private static List<String> agents(LabHost host) {
        return NodeProcesses.in(NODES.resolve(host.instance().value())).stream()
                .filter(process -> NodeProcesses.isAgent(process) && !NodeProcesses.isWatchdog(process))
                .flatMap(process -> process.info().commandLine().stream())
                .filter(line -> line.contains("/bin/java "))
                .distinct()
                .toList();
    }

    private static List<Long> watchdogs(LabHost host) {
        return NodeProcesses.in(NODES.resolve(host.instance().value())).stream()
                .filter(NodeProcesses::isWatchdog)
                .map(ProcessHandle::pid)
                .toList();
    }

    private void awaitWrites(LabHost primary, ServiceClients... clients) throws InterruptedException {
        var now = Instant.now();
        for (var each : clients) {
            assertThat(time.await(LIMIT, () -> each.areServedSince(now, Set.of(primary.toString()))))
                    .as("writes go on; failures: %s", each.failures())
                    .isTrue();
        }
    }

    private static boolean isServed(Lab lab) {
        var url = url(lab.hosts().getLast(), POOLED_PRIMARY) + "?socketTimeout=5";
        try (var connection = ServiceClients.connect(url, lab.login())) {
            return !ServiceClients.ask(connection, ServiceClients.WRITE).isEmpty();
        } catch (java.sql.SQLException notYet) {
            return false;
        }
    }

    private static List<String> postmasterStartTimes(Lab lab) {
        return lab.hosts().stream()
                .map(host -> host.ask("select pg_postmaster_start_time()").orElseThrow())
                .toList();
    }

    private static String url(LabHost host, int port) {
        return "jdbc:postgresql://%s:%d/live".formatted(host.address(), port);
    }

    private static ClusterSettings settings(long rpoBytes) {
        var defaults = ClusterSettings.defaults();
        return defaults.withRtoAndRpo(defaults.rto(), rpoBytes);
    }

    private static Path releasedJar(String release) throws IOException, InterruptedException {
        var building = new ProcessBuilder("../scripts/released-build", release)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var path = new String(building.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(building.waitFor()).as("scripts/released-build").isZero();
        return Path.of(path.strip());
    }
}
