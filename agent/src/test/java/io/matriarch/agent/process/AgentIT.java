package io.matriarch.agent.process;

import static io.matriarch.agent.state.AgentProcesses.EXPIRING;
import static io.matriarch.agent.state.AgentProcesses.LASTING;
import static io.matriarch.agent.state.AgentProcesses.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.AgentProcesses;
import io.matriarch.agent.state.AgentProcesses.Agent;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.system.Processes;
import io.matriarch.core.testing.Eventually;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.RecordedHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real agents, PostgreSQLs and etcd; the test is the orchestrator. */
class AgentIT {

    private final TestEtcd etcd = TestEtcd.single();
    private AgentProcesses agents;

    AgentIT() throws IOException {
        agents = AgentProcesses.of(3, etcd.endpoints(), LASTING);
    }

    private void useExpiringLease() throws IOException {
        agents.close();
        agents = AgentProcesses.of(3, etcd.endpoints(), EXPIRING);
    }

    @AfterEach
    void end() {
        agents.close();
        etcd.close();
    }

    private Agent leader() throws Exception {
        var agent = agents.get(1).start();
        agent.channel().say(new ToAgent.Assign(AgentWorld.bootstrap(1)));
        agent.channel().awaitReport(LIMIT, AgentIT::leads);
        return agent;
    }

    private static boolean leads(AgentReport report) {
        return report.postgres().isWritable()
                && report.heldEpoch().isPresent()
                && report.postgres().timeline().isPresent()
                && report.activity().isEmpty();
    }

    private static boolean streams(AgentReport report) {
        return report.postgres()
                .upstream()
                .filter(PostgresReport.Upstream::streaming)
                .isPresent();
    }

    private static Assignment.Follow follow(long epoch, Agent leader, boolean ready, SystemIdentifier system) {
        var config = leader.config;
        return new Assignment.Follow(
                        new Epoch(epoch),
                        config.instance(),
                        config.address(),
                        config.settings().port(),
                        ready,
                        Optional.of(system))
                .withHistory(Optional.of(new RecordedHistory(
                        new Timeline(1),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(DiscardableWal.everything(system)),
                        Optional.empty())));
    }

    private static SystemIdentifier system(Agent agent) throws InterruptedException {
        return agent.channel()
                .awaitReport(LIMIT, report -> report.postgres().system().isPresent())
                .report()
                .postgres()
                .system()
                .orElseThrow();
    }

    @Test
    void bootstrapsAndRestartsInPlaceWhenItsPostmasterIsKilled() throws Exception {
        var agent = leader();
        assertThat(agent.accepts("CREATE TABLE t (i int)")).isTrue();
        assertThat(agent.rest("/primary")).isEqualTo(200);
        assertThat(agent.rest("/replica")).isEqualTo(503);
        assertThat(etcd.ctl("get", "/pg/pg-agents/leader", "--print-value-only"))
                .isEqualTo("pg-agents-1");

        agent.killPostmaster();
        var crashed = agent.channel()
                .awaitReport(
                        Duration.ofSeconds(2),
                        report -> report.postgres().state() == PostgresReport.ServerState.CRASHED)
                .report();
        assertThat(crashed.heldEpoch()).isPresent();
        agent.channel()
                .awaitReport(LIMIT, report -> report.postgres().position().isPresent());
        agent.channel().awaitReport(LIMIT, AgentIT::leads);
        assertThat(agent.accepts("INSERT INTO t VALUES (1)")).isTrue();
        Eventually.asserting(LIMIT, () -> {
            assertThat(etcd.ctl("get", "/pg/pg-agents/members/pg-agents-1", "--print-value-only"))
                    .contains("\"role\":\"primary\"", "\"state\":\"running\"");
            assertThat(etcd.ctl("get", "/pg/pg-agents/status", "--print-value-only"))
                    .contains("optime");
            assertThat(etcd.ctl("get", "/pg/pg-agents/initialize", "--print-value-only"))
                    .isNotBlank();
        });
    }

    @Test
    void aNewAgentAdoptsTheServerAndKeepsTheLease() throws Exception {
        agents.get(1).prepareSpare();
        var agent = leader();
        var postmaster = agent.postmaster();
        agent.killAgent();
        agent.resumeInSpare();
        agent.channel().awaitReport(LIMIT, AgentIT::leads);
        assertThat(agent.postmaster()).as("not restarted").isEqualTo(postmaster);
        // An adopted postmaster is no child of the new agent, and is watched all the same.
        agent.killPostmaster();
        agent.channel()
                .awaitReport(
                        Duration.ofSeconds(2),
                        report -> report.postgres().state() == PostgresReport.ServerState.CRASHED);
        agent.channel().awaitReport(LIMIT, AgentIT::leads);
    }

    @Test
    void aReplacementEndsTheOldAgentAndKeepsServerAndLease() throws Exception {
        var agent = leader();
        var postmaster = agent.postmaster();
        var key = etcd.ctl("get", "/pg/pg-agents/leader", "-w", "fields")
                .lines()
                .filter(line -> line.contains("Lease"))
                .toList();
        agent.replace();
        agent.channel().awaitReport(LIMIT, AgentIT::leads);
        assertThat(agent.postmaster()).as("not restarted").isEqualTo(postmaster);
        assertThat(key).hasSize(1);
        assertThat(etcd.ctl("get", "/pg/pg-agents/leader", "-w", "fields")).contains(key);
    }

    @Test
    void aReplacementFailsNoTwoHealthChecksInARow() throws Exception {
        var agent = leader();
        Eventually.within(LIMIT, () -> agent.rest("/primary") == 200);
        var statuses = new CopyOnWriteArrayList<String>();
        try (var checks = Executors.newSingleThreadScheduledExecutor()) {
            // HAProxy's fastinter at the default pg_rto.
            var _ = checks.scheduleWithFixedDelay(() -> statuses.add(check(agent)), 0, 250, TimeUnit.MILLISECONDS);
            agent.replace();
            agent.channel().awaitReport(LIMIT, AgentIT::leads);
            var before = statuses.size();
            Eventually.within(LIMIT, () -> statuses.size() > before + 1);
        }
        assertThat(statuses).isSubsetOf("200", "refused").doesNotContainSequence("refused", "refused");
    }

    private static String check(Agent agent) {
        try {
            return Integer.toString(agent.rest("/primary"));
        } catch (UncheckedIOException closed) {
            return "refused";
        }
    }

    @Test
    void aReplacementEndsNoProcessButTheAgent() throws Exception {
        var agent = leader();
        var postmaster = agent.postmaster();
        var mistaken = agent.launch(List.of("--replace", Long.toString(postmaster)));
        assertThat(mistaken.waitFor(LIMIT)).isTrue();
        assertThat(mistaken.exitValue()).isEqualTo(AgentMain.CANNOT_START);
        assertThat(agent.accepts("SELECT 1")).isTrue();
        assertThat(agent.postmaster()).isEqualTo(postmaster);
        assertThat(agent.rest("/primary")).isEqualTo(200);
    }

    @Test
    void goesOnWhenEtcdIsWipedOrRestored(@TempDir Path backups) throws Exception {
        var snapshot = backups.resolve("etcd.db");
        etcd.ctl("put", "/pg/pg-agents/epoch", "1 pg-agents-2");
        var stale = etcd.ctl("lease", "grant", "600").split(" ", -1)[1];
        etcd.ctl("put", "/pg/pg-agents/leader", "pg-agents-2", "--lease=" + stale);
        etcd.ctl("snapshot", "save", snapshot.toString());
        etcd.ctl("lease", "revoke", stale);
        var agent = agents.get(1).start();
        agent.channel().say(new ToAgent.Assign(AgentWorld.bootstrap(2)));
        agent.channel().awaitReport(LIMIT, AgentIT::leads);
        var postmaster = agent.postmaster();

        for (var data : List.of(Optional.<Path>empty(), Optional.of(snapshot))) {
            etcd.replaceData(data);
            Eventually.asserting(
                    LIMIT,
                    () -> assertThat(etcd.ctl("get", "/pg/pg-agents/epoch", "--print-value-only"))
                            .isEqualTo("2 pg-agents-1"));
            assertThat(etcd.ctl("get", "/pg/pg-agents/leader", "--print-value-only"))
                    .isEqualTo("pg-agents-1");
            assertThat(agent.accepts("CREATE TEMPORARY TABLE t (i int)")).isTrue();
            assertThat(agent.postmaster()).as("not restarted").isEqualTo(postmaster);
        }
    }

    @Test
    void startsAndCorrectsNothingWithHandsOff() throws Exception {
        var one = leader();
        var two = agents.get(2).start();
        two.channel().say(new ToAgent.Assign(follow(1, one, true, system(one))));
        two.channel().awaitReport(LIMIT, AgentIT::streams);
        for (var agent : List.of(one, two)) {
            agent.channel().say(new ToAgent.Configure(agent.config.withHandsOff()));
            agent.channel().awaitReport(LIMIT, report -> report.troubles().contains(AgentReport.HANDS_OFF));
        }
        assertThat(one.accepts("ALTER SYSTEM SET restart_after_crash = on")).isTrue();
        for (var agent : List.of(two, one)) {
            agent.pgCtl("restart");
            var byHand = agent.postmaster();
            var seen = agent.channel().awaitReport(LIMIT, _ -> true).report().sequence();
            agent.channel()
                    .awaitReport(
                            LIMIT,
                            report -> report.sequence() > seen + 6
                                    && report.postgres().state() == PostgresReport.ServerState.RUNNING);
            assertThat(agent.postmaster()).isEqualTo(byHand);
            agent.pgCtl("stop");
        }
        // Longer than a crashed primary waits before it restarts, and across a restart of its agent.
        two.killAgent();
        two.start(two.config.withHandsOff());
        for (var agent : List.of(one, two)) {
            var seen = agent.channel()
                    .awaitReport(LIMIT, report -> report.postgres().isStopped())
                    .report()
                    .sequence();
            agent.channel().awaitReport(LIMIT, report -> report.sequence() > seen + 6);
            assertThat(agent.home().resolve("data/postmaster.pid")).doesNotExist();
        }
        assertThat(one.home().resolve("data/postgresql.auto.conf")).content().contains("restart_after_crash");
        assertThat(etcd.ctl("get", "/pg/pg-agents/leader", "--print-value-only"))
                .isEqualTo("pg-agents-1");

        for (var agent : List.of(one, two)) {
            agent.channel().say(new ToAgent.Configure(agent.config));
        }
        one.channel().awaitReport(LIMIT, AgentIT::leads);
        two.channel().awaitReport(LIMIT, AgentIT::streams);
    }

    @Test
    void leavesPostgresRunningWhenItIsTerminated() throws Exception {
        var agent = leader();
        agent.terminateAgent();
        assertThat(agent.accepts("SELECT 1")).isTrue();
        assertThat(agent.story())
                .contains("holds the leader key of epoch 1")
                .doesNotContain("of-the-superuser", "of-the-replicator");
    }

    @Test
    void freezesPostgresBeforeTheLeaseCanRunOutWhenEtcdIsFrozen() throws Exception {
        useExpiringLease();
        var agent = leader();
        var postmaster = agent.postmaster();
        etcd.freeze();
        var frozen = System.nanoTime();
        Eventually.within(EXPIRING.ttl(), () -> isFrozen(postmaster));
        assertThat(Duration.ofNanos(System.nanoTime() - frozen)).isLessThan(EXPIRING.ttl());
        assertThat(agent.rest("/primary")).isEqualTo(503);
        etcd.thaw();
        Eventually.within(LIMIT, () -> !isFrozen(postmaster));
        agent.channel().awaitReport(LIMIT, AgentIT::leads);
        assertThat(agent.postmaster()).isEqualTo(postmaster);
    }

    private static boolean isFrozen(long pid) {
        return Processes.alive(pid).filter(process -> process.isStopped()).isPresent();
    }

    @Test
    void goesOnWithoutEtcdAsLongAsAStandbyAcknowledges() throws Exception {
        useExpiringLease();
        var one = leader();
        var system = system(one);
        var two = agents.get(2).start();
        var counted = new Assignment.Follow(
                        new Epoch(1),
                        one.config.instance(),
                        one.config.address(),
                        one.config.settings().port(),
                        true,
                        Optional.of(system))
                .withQuorum(true);
        two.channel().say(new ToAgent.Assign(counted));
        two.channel().awaitReport(LIMIT, AgentIT::streams);
        var standbys = StandbySet.of(List.of(two.config.instance()));
        one.channel()
                .say(new ToAgent.Assign(new Assignment.Lead(
                        new Epoch(1),
                        false,
                        Optional.of(system),
                        Optional.empty(),
                        Optional.of(new Assignment.Quorum(standbys, Optional.empty())))));
        Eventually.asserting(
                LIMIT,
                () -> assertThat(etcd.ctl("get", "/pg/pg-agents/sync", "--print-value-only"))
                        .contains("pg-agents-2", "\"former\":[]"));
        assertThat(one.accepts("CREATE TABLE t (i int)")).isTrue();
        var postmaster = one.postmaster();

        etcd.freeze();
        var until = System.nanoTime() + EXPIRING.ttl().multipliedBy(2).toNanos();
        while (System.nanoTime() - until < 0) {
            assertThat(one.accepts("INSERT INTO t VALUES (1)")).isTrue();
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
        assertThat(one.postmaster()).isEqualTo(postmaster);
        assertThat(one.rest("/primary")).isEqualTo(200);

        two.killAgent();
        two.killPostmaster();
        Eventually.within(EXPIRING.ttl(), () -> isFrozen(postmaster));
        etcd.thaw();
    }

    @Test
    void goesOnWithoutEtcdWhileAllOthersPromiseToTakeNoKey() throws Exception {
        useExpiringLease();
        var one = leader();
        assertThat(one.accepts("CREATE TABLE t (i int)")).isTrue();
        // They need no server to make a promise.
        var others = List.of(agents.get(2).start(), agents.get(3).start());
        for (var other : others) {
            other.channel().awaitReport(LIMIT, report -> report.postgres().isStopped());
        }
        var postmaster = one.postmaster();

        etcd.freeze();
        var until = System.nanoTime() + EXPIRING.ttl().toNanos();
        var asked = Optional.<FailsafeRequest>empty();
        while (System.nanoTime() - until < 0) {
            asked = Optional.of(promised(one, others, asked));
            assertThat(one.accepts("INSERT INTO t VALUES (1)")).isTrue();
        }
        assertThat(one.postmaster()).isEqualTo(postmaster);
        assertThat(one.rest("/primary")).isEqualTo(200);

        etcd.thaw();
        one.channel()
                .awaitReport(
                        LIMIT,
                        report -> report.appeal()
                                .filter(FailsafeRequest::withdrawn)
                                .isPresent());
        assertThat(etcd.ctl("get", "/pg/pg-agents/leader", "--print-value-only"))
                .isEqualTo("pg-agents-1");
        assertThat(one.postmaster()).isEqualTo(postmaster);
    }

    /** Carries the next question to the others, and their answers back. */
    private static FailsafeRequest promised(Agent leader, List<Agent> others, Optional<FailsafeRequest> before)
            throws Exception {
        var next = leader.channel()
                .awaitReport(
                        LIMIT,
                        report ->
                                report.appeal().isPresent() && !report.appeal().equals(before))
                .report()
                .appeal()
                .orElseThrow();
        for (var other : others) {
            other.channel().say(new ToAgent.Consider(next));
            other.channel()
                    .awaitReport(
                            LIMIT,
                            report -> report.appeal().filter(next::equals).isPresent());
        }
        var by = others.stream().map(other -> other.config.instance()).toList();
        leader.channel().say(new ToAgent.Confirm(next, by));
        return next;
    }

    @Test
    void leadsAStandbyClusterWithoutAcceptingWritesUntilItIsPromoted() throws Exception {
        var one = leader();
        assertThat(one.accepts("CREATE TABLE t (i int)")).isTrue();
        var copy = agents.copying(one, 2).start();
        var outside = copy.config.settings().databaseSettings().upstream();
        copy.channel()
                .say(new ToAgent.Assign(
                        new Assignment.Lead(new Epoch(1), true, Optional.empty(), Optional.empty(), Optional.empty())
                                .withUpstream(outside)));
        copy.channel().awaitReport(LIMIT, report -> report.holdsKeyAsStandby() && streams(report));
        assertThat(copy.accepts("SELECT * FROM t")).isTrue();
        assertThat(copy.accepts("INSERT INTO t VALUES (1)")).isFalse();
        Eventually.asserting(LIMIT, () -> {
            assertThat(List.of(copy.rest("/standby-leader"), copy.rest("/leader"), copy.rest("/read-only")))
                    .containsOnly(200);
            assertThat(List.of(copy.rest("/primary"), copy.rest("/replica"))).containsOnly(503);
            assertThat(etcd.ctl("get", "/pg/pg-copy/leader", "--print-value-only"))
                    .isEqualTo("pg-copy-1");
            assertThat(etcd.ctl("get", "/pg/pg-copy/members/pg-copy-1", "--print-value-only"))
                    .contains("\"role\":\"standby_leader\"");
        });

        copy.channel().say(new ToAgent.Assign(AgentWorld.bootstrap(2)));
        copy.channel().awaitReport(LIMIT, AgentIT::leads);
        assertThat(copy.accepts("INSERT INTO t VALUES (1)")).isTrue();
        assertThat(one.accepts("INSERT INTO t VALUES (2)")).isTrue();
    }

    @Test
    void patronisOwnProgramReadsItsKeys() throws Exception {
        var agent = leader();
        var configuration = agent.home().resolve("patronictl.yml");
        Files.writeString(
                configuration, """
                scope: pg-agents
                namespace: /pg/
                etcd3:
                  hosts: ["%s"]
                """.formatted(etcd.endpoints().getFirst().replace("http://", "")));
        Eventually.asserting(LIMIT, () -> {
            assertThat(patronictl(configuration, "list", "--format", "json"))
                    .contains("\"Member\": \"pg-agents-1\"", "\"Role\": \"Leader\"", "\"State\": \"running\"");
            assertThat(patronictl(configuration, "show-config"))
                    .contains("ttl: " + LASTING.ttl().toSeconds());
        });
        patronictl(configuration, "history");
    }

    private static String patronictl(Path configuration, String... arguments) {
        var command = new ArrayList<>(List.of("patronictl", "-c", configuration.toString()));
        command.addAll(List.of(arguments));
        try {
            var process = new ProcessBuilder(command).redirectErrorStream(true).start();
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    @Test
    void handsOverAndComesBackAsAStandby() throws Exception {
        var one = leader();
        var system = system(one);
        var two = agents.get(2).start();
        two.channel().say(new ToAgent.Assign(follow(1, one, true, system)));
        two.channel().awaitReport(LIMIT, AgentIT::streams);
        assertThat(two.rest("/replica")).isEqualTo(200);
        assertThat(one.accepts("CREATE TABLE t (i int)")).isTrue();

        one.channel().say(new ToAgent.Assign(follow(2, two, false, system)));
        var stopped = one.channel()
                .awaitReport(
                        LIMIT,
                        report -> report.postgres().isStopped()
                                && report.heldEpoch().isEmpty()
                                && report.postgres().position().isPresent())
                .report();
        two.channel()
                .say(new ToAgent.Assign(new Assignment.Lead(
                        new Epoch(2),
                        false,
                        Optional.of(system),
                        stopped.postgres().position(),
                        Optional.empty())));
        two.channel().awaitReport(LIMIT, AgentIT::leads);
        assertThat(two.accepts("INSERT INTO t VALUES (1)")).isTrue();
        one.channel().say(new ToAgent.Assign(follow(2, two, true, system)));
        one.channel().awaitReport(LIMIT, AgentIT::streams);
        Eventually.asserting(
                LIMIT,
                () -> assertThat(etcd.ctl("get", "/pg/pg-agents/history", "--print-value-only"))
                        .endsWith(",\"pg-agents-2\"]]"));
    }

    @Test
    void rewindsALeaderThatCameBackWithWalOfItsOwn() throws Exception {
        var one = leader();
        var system = system(one);
        var two = agents.get(2).start();
        two.channel().say(new ToAgent.Assign(follow(1, one, true, system)));
        two.channel().awaitReport(LIMIT, AgentIT::streams);
        assertThat(one.accepts("CREATE TABLE t (i int)")).isTrue();
        // The standby dies with its agent, the leader writes on: what it writes now the next leader will never have.
        two.killAgent();
        two.killPostmaster();
        assertThat(one.accepts("INSERT INTO t SELECT generate_series(1, 10000)"))
                .isTrue();
        one.channel().say(new ToAgent.Assign(new Assignment.Rest(new Epoch(1))));
        one.channel()
                .awaitReport(
                        LIMIT,
                        report -> report.heldEpoch().isEmpty()
                                && report.postgres().isStopped());
        two.start();
        two.channel()
                .say(new ToAgent.Assign(new Assignment.Lead(
                        new Epoch(2), false, Optional.of(system), Optional.empty(), Optional.empty())));
        two.channel().awaitReport(LIMIT, AgentIT::leads);
        one.channel().say(new ToAgent.Assign(follow(2, two, true, system)));
        one.channel().awaitReport(LIMIT, AgentIT::streams);
        assertThat(one.home().resolve("quarantine"))
                .as("the WAL that only it had, put aside by the rewind")
                .isNotEmptyDirectory();
    }
}
