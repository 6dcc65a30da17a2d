package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.CatchUp;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.FencingIT;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbySet;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/** What real PostgreSQL makes of counting acknowledgements and of taking them away. */
class QuorumIT {

    private static final Epoch FIRST = new Epoch(1);
    private static final Duration QUICK = Duration.ofSeconds(1);

    @Test
    void waitsForStandbysOfItsEpochAndForNoOther() {
        try (var herd = following(3, FIRST)) {
            count(herd, 1, FIRST, true, 2, 3);
            assertThat(acknowledges(herd, 1)).isTrue();

            count(herd, 1, new Epoch(2), false, 2, 3);
            assertThat(holdsCommit(herd, 1)).as("the standbys are of epoch 1").isTrue();

            LocalServers.assertDone(herd.member(2).server().follow(upstream(herd, 1, new Epoch(2))));
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(acknowledges(herd, 1)).isTrue());
        }
    }

    @Test
    void aStandbyThatWasDetachedAcknowledgesNothingMore() {
        try (var herd = following(3, FIRST)) {
            count(herd, 1, FIRST, true, 2, 3);
            assertThat(acknowledges(herd, 1)).isTrue();
            LocalServers.assertDone(herd.member(2).server().detach());
            LocalServers.assertDone(herd.member(3).server().detach());
            assertThat(receivers(herd, 2)).isEqualTo("0");

            var position = herd.member(2).report().position();
            assertThat(holdsCommit(herd, 1)).isTrue();
            assertThat(herd.member(2).report().position()).isEqualTo(position);
            // Also when it is told anew of its settings, as by an apply.
            LocalServers.assertDone(
                    herd.member(2).server().reconfigure(herd.member(2).settings()));
            assertThat(holdsCommit(herd, 1)).isTrue();
            assertThat(receivers(herd, 2)).isEqualTo("0");
        }
    }

    @Test
    void aDetachedStandbyIsOfNoUseToItsOldLeaderWhenItComesBackLater() {
        try (var herd = following(3, FIRST)) {
            count(herd, 1, FIRST, true, 2, 3);
            LocalServers.assertDone(herd.member(2).server().detach());
            LocalServers.assertDone(herd.member(3).server().detach());
            // It follows the leader of a later epoch, which by mistake is the old one still.
            LocalServers.assertDone(herd.member(2).server().follow(upstream(herd, 1, new Epoch(2))));
            herd.awaitStreaming(2, 1);
            assertThat(holdsCommit(herd, 1)).isTrue();
        }
    }

    @Test
    void whoIsPromotedWaitsFromTheFirstWriteOn() {
        try (var herd = following(3, FIRST)) {
            count(herd, 1, FIRST, true, 2, 3);
            assertThat(acknowledges(herd, 1)).isTrue();
            LocalServers.assertDone(herd.member(2).server().detach());
            LocalServers.assertDone(herd.member(3).server().detach());

            var epoch = new Epoch(2);
            assertThat(herd.member(2)
                            .server()
                            .setSynchronousStandbys(epoch, set(herd, 3), false)
                            .barrier())
                    .as("it is no primary yet")
                    .isEmpty();
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            assertThat(holdsCommit(herd, 2)).as("nobody streams yet").isTrue();
            LocalServers.assertDone(herd.member(2).server().converge());
            LocalServers.assertDone(herd.member(3).server().follow(upstream(herd, 2, epoch)));
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(acknowledges(herd, 2)).isTrue());
        }
    }

    /** As the leader of a standby site has, or any standby before the cluster was adopted or declared with pg_rpo 0. */
    @Test
    void aStandbyThatWaitedForNobodyIsNotReadyUntilItsCheckpointerKnows() throws Exception {
        try (var herd = following(2, FIRST)) {
            var standby = herd.member(2).server();
            LocalServers.assertDone(standby.setSynchronousStandbys(FIRST, StandbySet.NONE, false)
                    .outcome());
            herd.member(2).execute("CHECKPOINT");
            var checkpointer = checkpointer(herd, 2);
            FencingIT.signal(checkpointer, "STOP");
            var late = standby.setSynchronousStandbys(new Epoch(2), set(herd, 1), false)
                    .outcome();
            var stillLate = standby.setSynchronousStandbys(new Epoch(2), set(herd, 1), false)
                    .outcome();
            FencingIT.signal(checkpointer, "CONT");

            assertThat(List.of(late, stillLate)).hasOnlyElementsOfType(Outcome.TimedOut.class);
            Eventually.asserting(LocalServers.LIMIT, () -> count(herd, 2, new Epoch(2), false, 1));
            LocalServers.assertDone(standby.promote(Duration.ofSeconds(10)));
            assertThat(holdsCommit(herd, 2)).isTrue();
        }
    }

    @Test
    void aStandbyThatHasAlwaysWaitedIsPromotedWithALateCheckpointer() throws Exception {
        try (var herd = following(2, FIRST)) {
            LocalServers.assertDone(herd.member(2)
                    .server()
                    .follow(new Upstream(
                            herd.member(1).settings().instance().value(),
                            herd.member(1).settings().address(),
                            herd.member(1).settings().cluster().port())));
            count(herd, 2, FIRST, false, 1);
            LocalServers.assertDone(
                    herd.member(2).server().reconfigure(herd.member(2).settings()));
            var checkpointer = checkpointer(herd, 2);
            FencingIT.signal(checkpointer, "STOP");
            try {
                count(herd, 2, new Epoch(2), false, 1);
                LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
                assertThat(holdsCommit(herd, 2)).isTrue();
            } finally {
                FencingIT.signal(checkpointer, "CONT");
            }
        }
    }

    @Test
    void aPrimaryThatWasAloneReportsNoBarrierUntilItsCheckpointerKnows() throws Exception {
        try (var herd = following(2, FIRST)) {
            var checkpointer = checkpointer(herd, 1);
            FencingIT.signal(checkpointer, "STOP");
            var counted = CompletableFuture.supplyAsync(
                    () -> count(herd, 1, new Epoch(2), true, 2), Thread::startVirtualThread);
            try {
                Eventually.within(
                        LocalServers.LIMIT,
                        () -> herd.member(1)
                                .query("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'CheckpointStart'")
                                .equals("1"));
                assertThat(counted).isNotDone();
            } finally {
                FencingIT.signal(checkpointer, "CONT");
            }

            assertThat(counted.get(30, TimeUnit.SECONDS).barrier()).isPresent();
            assertThat(holdsCommit(herd, 1)).isTrue();
        }
    }

    @Test
    void theWarningOfAWraparoundIsNoFailure() throws SQLException {
        try (var herd = following(2, FIRST);
                var locker = herd.member(1).superuser();
                var statement = locker.createStatement()) {
            var primary = herd.member(1);
            primary.execute("CREATE TABLE old ()");
            locker.setAutoCommit(false);
            statement.execute("LOCK TABLE old IN SHARE UPDATE EXCLUSIVE MODE");
            var old = primary.query("SELECT (txid_current() + 2147483649 + 20000000) % 4294967296");
            primary.execute(
                    "UPDATE pg_class SET relfrozenxid = '%s' WHERE relname = 'old'".formatted(old),
                    "UPDATE pg_database SET datfrozenxid = '%s' WHERE datname = 'postgres'".formatted(old));
            primary.executeIn("template1", "VACUUM FREEZE");
            statement.execute("SELECT txid_current()");
            assertThat((Throwable) statement.getWarnings()).hasMessageContaining("must be vacuumed");
            count(herd, 1, FIRST, true, 2);

            LocalServers.assertDone(primary.server().commit());
            LocalServers.assertDone(primary.server().commit(FIRST, set(herd, 2)));
        }
    }

    private static long checkpointer(LocalServers herd, int seq) {
        return Long.parseLong(
                herd.member(seq).query("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"));
    }

    /** As after the cluster was declared async. */
    @Test
    void aStandbyThatKeepsItsNameIsCountedStillAndCanLeadAlone() {
        try (var herd = following(2, FIRST)) {
            count(herd, 1, FIRST, true, 2);
            var standby = herd.member(2).server();
            LocalServers.assertDone(standby.follow(upstream(herd, 1, FIRST).asPrimary()));
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(
                                    herd.member(2)
                                            .query(
                                                    "SELECT count(*) FROM pg_stat_wal_receiver WHERE conninfo LIKE '%target_session_attrs=primary%'"))
                            .isEqualTo("1"));
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(acknowledges(herd, 1)).isTrue());

            LocalServers.assertDone(standby.setSynchronousStandbys(new Epoch(2), StandbySet.NONE, false)
                    .outcome());
            LocalServers.assertDone(standby.promote(Duration.ofSeconds(10)));
            assertThat(acknowledges(herd, 2)).isTrue();
        }
    }

    @Test
    void aStandbyThatComesToLeadUntoldAcknowledgesNothing() {
        try (var herd = following(2, FIRST)) {
            LocalServers.assertDone(herd.member(2).server().detach());
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            assertThat(holdsCommit(herd, 2)).isTrue();
        }
    }

    /** ALTER SYSTEM wins over postgresql.conf. */
    @Test
    void whoSaysThatNobodyIsToBeWaitedForIsNotObeyedForLong() {
        try (var herd = following(2, FIRST)) {
            count(herd, 1, FIRST, true, 2);
            herd.member(1)
                    .execute(
                            "ALTER SYSTEM SET synchronous_standby_names = ''",
                            "ALTER SYSTEM SET synchronous_commit = 'off'",
                            "ALTER SYSTEM SET work_mem = '5MB'",
                            "SELECT pg_reload_conf()");
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(waitsFor(herd, 1)).isEmpty());

            herd.member(1).report();
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(waitsFor(herd, 1)).isEqualTo("ANY 1 (\"pg-herd-2@1\")"));
            assertThat(herd.member(1).home().data().resolve("postgresql.auto.conf"))
                    .content()
                    .doesNotContain("synchronous_");
            assertThat(herd.member(1).query("SHOW work_mem")).isEqualTo("5MB");
        }
    }

    @Test
    void whatItWaitsForOutlivesARestartAndAnAgent() {
        try (var herd = following(2, FIRST)) {
            count(herd, 1, FIRST, true, 2);
            var server = herd.member(1).afterAgentRestart();
            server.adopt();
            LocalServers.assertDone(server.reconfigure(herd.member(1).settings()));
            assertThat(waitsFor(herd, 1)).isEqualTo("ANY 1 (\"pg-herd-2@1\")");
            LocalServers.assertDone(server.stop(Duration.ofSeconds(10)));
            LocalServers.assertDone(server.startPrimary());
            Eventually.asserting(
                    LocalServers.LIMIT, () -> assertThat(waitsFor(herd, 1)).isEqualTo("ANY 1 (\"pg-herd-2@1\")"));
            server.close();
        }
    }

    @Test
    void whatAStandbyHasAcknowledgedBehindTheBarrierWasCountedByTheNewSet() {
        try (var herd = following(3, FIRST)) {
            count(herd, 1, FIRST, true, 2);
            var counted = count(herd, 1, FIRST, false, 2, 3);
            var barrier = counted.barrier().orElseThrow();
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(herd.member(1).report().standbys())
                            .extracting(link -> link.flushed().orElseThrow())
                            .hasSize(2)
                            .allSatisfy(flushed -> assertThat(flushed).isGreaterThanOrEqualTo(barrier)));
        }
    }

    @Test
    void aCanaryComesBackWhenWhoCountsHasIt() throws Exception {
        try (var herd = following(2, FIRST)) {
            count(herd, 1, FIRST, true, 2);
            var server = herd.member(1).server();
            LocalServers.assertDone(server.commit());
            LocalServers.assertDone(server.commit(FIRST, set(herd, 2)));
            assertThat(server.commit(new Epoch(2), set(herd, 2)))
                    .as("PostgreSQL counts by another epoch")
                    .isInstanceOf(Outcome.Failed.class);

            LocalServers.assertDone(herd.member(2).server().detach());
            var heartbeat = CompletableFuture.supplyAsync(
                    () -> server.commit(FIRST, set(herd, 2)), Executors.newVirtualThreadPerTaskExecutor());
            Eventually.within(
                    LocalServers.LIMIT,
                    () -> herd.member(1)
                            .query("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                            .equals("1"));
            assertThat(heartbeat).isNotDone();
            LocalServers.assertDone(server.commit());

            herd.member(1).query("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
            assertThat(heartbeat.get(10, TimeUnit.SECONDS))
                    .as("who was not waited for to the end has not acknowledged")
                    .isInstanceOf(Outcome.Failed.class);
        }
    }

    @Test
    void aServerThatHangsIsNotSaidToBeTold() throws IOException, InterruptedException {
        try (var herd = following(2, FIRST)) {
            var processes = new ServerProcesses(
                    herd.member(2).home().data(),
                    new Waiting(io.matriarch.core.time.Ticker.system(), io.matriarch.etcd.runtime.Pause.real()));
            for (var process : processes.all()) {
                FencingIT.signal(process.pid(), "STOP");
            }
            assertThat(herd.member(2).server().detach()).isInstanceOf(Outcome.TimedOut.class);
            for (var process : processes.all()) {
                FencingIT.signal(process.pid(), "CONT");
            }
            LocalServers.assertDone(herd.member(2).server().detach());
        }
    }

    @Test
    void aDetachedStandbyHasNoPasswordToStreamWith() throws IOException {
        try (var herd = following(2, FIRST)) {
            var passwords = herd.member(2).home().secrets().resolve("pgpass");
            assertThat(Files.readString(passwords)).isNotEmpty();
            LocalServers.assertDone(herd.member(2).server().detach());
            assertThat(Files.readString(passwords)).isEmpty();
            LocalServers.assertDone(herd.member(2).server().follow(upstream(herd, 1, FIRST)));
            herd.awaitStreaming(2, 1);
        }
    }

    /** The first leads in {@code epoch}, all others stream from it under the names of that epoch. */
    @Test
    void aRecoveryConflictIsEndedOnlyOnceCommitsWaitForThatStandby() throws SQLException {
        try (var herd = following(3, FIRST);
                var blocker = herd.member(2).superuser();
                var bystander = herd.member(2).superuser()) {
            var standby = herd.member(2);
            blocker.setAutoCommit(false);
            blocker.createStatement().execute("SELECT * FROM writes");
            bystander.setAutoCommit(false);
            bystander.createStatement().execute("SELECT 1");
            herd.member(1).execute("ALTER TABLE writes ADD remark text");
            Eventually.within(LocalServers.LIMIT, () -> standby.report().replayIsBlocked());

            var second = new Epoch(2);
            var leader = upstream(herd, 1, second);
            count(herd, 1, second, true, 2, 3);
            LocalServers.assertDone(standby.server().follow(leader));
            LocalServers.assertDone(herd.member(3).server().follow(leader));
            Eventually.within(LocalServers.LIMIT, () -> acknowledges(herd, 1));
            assertThat(standby.server().compareWith(leader))
                    .as("the other standby acknowledges")
                    .isEqualTo(new Fit.CanStream());

            LocalServers.assertDone(herd.member(3).server().detach());
            assertThat(holdsCommit(herd, 1)).isTrue();
            assertThat(standby.server().compareWith(leader)).isEqualTo(new Fit.BlocksCommits());
            LocalServers.assertDone(standby.server().follow(leader.after(CatchUp.UNBLOCK_REPLAY)));
            Eventually.within(Duration.ofSeconds(10), () -> acknowledges(herd, 1));
            assertThat(blocker.isValid(5)).isFalse();
            assertThat(bystander.isValid(5)).isTrue();
        }
    }

    @Test
    void aPausedReplayIsResumedForTheFirstCommitOfTheNextPrimary() {
        try (var herd = following(3, FIRST)) {
            var standby = herd.member(3);
            standby.execute("SELECT pg_wal_replay_pause()");
            herd.member(2).execute("SELECT pg_wal_replay_pause()");
            assertThat(acknowledges(herd, 1)).isTrue();
            LocalServers.assertDone(standby.server().detach());
            LocalServers.assertDone(herd.member(2).server().converge());
            LocalServers.assertDone(herd.member(1).server().stop(LocalServers.LIMIT));

            var second = new Epoch(2);
            var leader = upstream(herd, 2, second);
            count(herd, 2, second, false, 3);
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(standby.server().follow(leader));
            assertThat(holdsCommit(herd, 2)).isTrue();
            assertThat(standby.server().compareWith(leader)).isEqualTo(new Fit.BlocksCommits());
            LocalServers.assertDone(standby.server().follow(leader.after(CatchUp.UNBLOCK_REPLAY)));
            Eventually.within(Duration.ofSeconds(10), () -> acknowledges(herd, 2));
        }
    }

    private static LocalServers following(int size, Epoch epoch) {
        var herd = LocalServers.of(size);
        try {
            herd.bootstrap(1);
            for (var seq = 2; seq <= size; seq++) {
                var leader = upstream(herd, 1, epoch);
                LocalServers.assertDone(herd.member(seq).server().cloneFrom(leader, progress -> {}));
                LocalServers.assertDone(herd.member(seq).server().startStandby(leader));
                herd.awaitStreaming(seq, 1);
            }
            herd.member(1).execute("CREATE TABLE writes (at timestamptz)");
            for (var seq = 2; seq <= size; seq++) {
                var standby = herd.member(seq);
                Eventually.within(
                        LocalServers.LIMIT,
                        () -> standby.query("SELECT to_regclass('writes') IS NOT NULL")
                                .equals("t"));
            }
            return herd;
        } catch (RuntimeException | AssertionError e) {
            herd.close();
            throw e;
        }
    }

    private static Upstream upstream(LocalServers herd, int seq, Epoch epoch) {
        var plain = herd.member(seq).asUpstream();
        return new Upstream(plain.instance(), plain.address(), plain.port(), Optional.of(epoch));
    }

    private static StandbySet set(LocalServers herd, int... standbys) {
        List<InstanceId> ids = IntStream.of(standbys)
                .mapToObj(seq -> herd.member(seq).settings().instance())
                .toList();
        return StandbySet.of(ids);
    }

    private static PostgresServer.Counted count(
            LocalServers herd, int seq, Epoch epoch, boolean first, int... standbys) {
        var counted = herd.member(seq).server().setSynchronousStandbys(epoch, set(herd, standbys), first);
        LocalServers.assertDone(counted.outcome());
        return counted;
    }

    private static boolean acknowledges(LocalServers herd, int seq) {
        return unansweredBackend(herd.member(seq), Duration.ofSeconds(10)).isEmpty();
    }

    /** Whether a commit is unanswered after a second because it waits for a standby, and not because the server is slow. */
    private static boolean holdsCommit(LocalServers herd, int seq) {
        var member = herd.member(seq);
        var backend = unansweredBackend(member, QUICK);
        backend.ifPresent(pid -> Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(member.query("SELECT wait_event FROM pg_stat_activity WHERE pid = " + pid))
                        .isEqualTo("SyncRep")));
        return backend.isPresent();
    }

    /** Writes a row; the process id of the backend if it does not answer. The time-out begins after the login. */
    private static Optional<Integer> unansweredBackend(LocalServers.Animal member, Duration timeout) {
        var settings = member.settings();
        var url = "jdbc:postgresql://" + settings.address() + ":"
                + settings.cluster().port() + "/postgres?socketTimeout=" + LocalServers.LIMIT.toSeconds();
        try (var connection = DriverManager.getConnection(url, "postgres", LocalServers.SUPERUSER_PASSWORD.value());
                var statement = connection.createStatement()) {
            var pid = connection.unwrap(PGConnection.class).getBackendPID();
            connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
            return isAnswered(statement, "INSERT INTO writes VALUES (now())") ? Optional.empty() : Optional.of(pid);
        } catch (SQLException e) {
            throw new AssertionError(settings.instance() + ": " + e.getMessage(), e);
        }
    }

    private static boolean isAnswered(Statement statement, String sql) throws SQLException {
        try {
            statement.execute(sql);
            return true;
        } catch (SQLException e) {
            if (e.getCause() instanceof SocketTimeoutException) {
                return false;
            }
            throw e;
        }
    }

    private static String receivers(LocalServers herd, int seq) {
        return herd.member(seq).query("SELECT count(*) FROM pg_stat_wal_receiver");
    }

    private static String waitsFor(LocalServers herd, int seq) {
        return herd.member(seq).query("SHOW synchronous_standby_names");
    }
}
