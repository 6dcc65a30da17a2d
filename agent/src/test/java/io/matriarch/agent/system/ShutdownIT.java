package io.matriarch.agent.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

public class ShutdownIT {

    @Test
    void aStandbyThatDoesNotTakeItsWalIsLeftBehind() throws IOException, InterruptedException {
        try (var herd = LocalServers.streaming(3)) {
            standStill(herd.member(3));
            herd.member(1).execute("CREATE TABLE t AS SELECT generate_series(1, 1000) a");

            LocalServers.assertDone(herd.member(1).server().stop(Duration.ofSeconds(20)));
            assertThat(sinceCheckpoint(herd.member(1))).isLessThan(Duration.ofSeconds(10));
            assertThat(herd.member(1).server().inspect())
                    .isInstanceOfSatisfying(
                            DataDirectory.Present.class,
                            present -> assertThat(present.cleanlyShutDown()).isTrue());
            // The one that was not stuck has all of it.
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            assertThat(herd.member(1).server().compareWith(herd.member(2).asUpstream()))
                    .isEqualTo(new Fit.CanStream());
        }
    }

    @Test
    void thePostmasterSavesPgStatStatementsUnlessASuccessorWaits() {
        var settings = ClusterSettings.defaults()
                .withParameters(new TreeMap<>(Map.of("shared_preload_libraries", "pg_stat_statements")));
        try (var herd = LocalServers.of(1, "", settings, new TreeMap<>())) {
            herd.bootstrap(1);

            LocalServers.assertDone(herd.member(1).server().stop(LocalServers.LIMIT));

            assertThat(herd.member(1).home().data().resolve("pg_stat/pg_stat_statements.stat"))
                    .exists();
            assertThat(herd.member(1).log()).contains("database system is shut down");
        }
    }

    @Test
    void aServerThatDoesNotStopIsKilledWhenThePatienceIsOver() throws IOException, InterruptedException {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            standStill(herd.member(1));
            LocalServers.assertDone(herd.member(1).server().stop(Duration.ofMillis(500)));
            var report = herd.member(1).report();
            assertThat(report.state()).as("%s", report).isEqualTo(ServerState.STOPPED);
            assertThat(processesOf(herd.member(1)).all()).isEmpty();
        }
    }

    @Test
    void aPromotedServerThatDoesNotAnswerStillShowsItsTimeline() throws IOException, InterruptedException {
        try (var herd = LocalServers.streaming(2)) {
            LocalServers.assertDone(herd.member(1).server().kill());
            assertThat(herd.member(2).report().state()).isEqualTo(ServerState.RUNNING);
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            standStill(herd.member(2));
            var silent = herd.member(2).report();
            assertThat(silent.mayBeWritable()).as("%s", silent).isTrue();
            assertThat(silent.isWritable()).isFalse();
            assertThat(silent.timeline()).contains(new Timeline(2));
        }
    }

    /** What a shutdown waited after its checkpoint, whose own duration depends on the disk. */
    public static Duration sinceCheckpoint(LocalServers.Animal member) throws IOException {
        var written = Files.getLastModifiedTime(member.home().data().resolve("global/pg_control"));
        return Duration.between(written.toInstant(), Instant.now());
    }

    public static void standStill(LocalServers.Animal member) throws IOException, InterruptedException {
        for (var process : processesOf(member).all()) {
            FencingIT.signal(process.pid(), "STOP");
        }
    }

    private static ServerProcesses processesOf(LocalServers.Animal member) {
        return new ServerProcesses(
                member.home().data(),
                new Waiting(io.matriarch.core.time.Ticker.system(), io.matriarch.etcd.runtime.Pause.real()));
    }

    @Test
    void theEndOfWalIsFoundAgainAfterSomebodyElseHasStartedTheServer() {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            var member = herd.member(1);
            LocalServers.assertDone(member.server().stop(LocalServers.LIMIT));
            var before = member.report().position().orElseThrow();
            try (var other = member.afterAgentRestart()) {
                LocalServers.assertDone(other.startPrimary());
                LocalServers.awaitState(member, ServerState.RUNNING);
            }

            LocalServers.assertDone(member.server().stop(LocalServers.LIMIT));

            assertThat(member.report().position().orElseThrow()).isGreaterThan(before);
        }
    }
}
