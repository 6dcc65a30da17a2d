package io.matriarch.agent.postgres;

import static io.matriarch.agent.server.LocalServers.assertDone;
import static io.matriarch.agent.server.LocalServers.awaitState;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.wal.Quarantine;
import io.matriarch.agent.wal.WalEnd;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.RecordedHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What real servers do with WAL that is not what was written, and how that is found and repaired. */
class DamagedWalIT {
    private static final long SEGMENT_BYTES = 16 << 20;
    private static final Timeline FIRST = new Timeline(1);

    enum Damage {
        RECORD,
        PAGE_HEADER,
        SEGMENT_HEADER,
        TRUNCATED,
        EMPTY,
        MISSING;

        void inflict(LocalServers.Animal server, Lsn at) throws IOException {
            var path = segment(server, at);
            var offset = at.value() % SEGMENT_BYTES;
            try (var file = FileChannel.open(path, StandardOpenOption.WRITE)) {
                switch (this) {
                    case RECORD -> file.write(StandardCharsets.US_ASCII.encode("0123456789abcdef"), offset);
                    case PAGE_HEADER ->
                        file.write(
                                StandardCharsets.US_ASCII.encode("fl"),
                                offset / WalEnd.PAGE_BYTES * WalEnd.PAGE_BYTES + 2);
                    case SEGMENT_HEADER -> file.write(StandardCharsets.US_ASCII.encode("system"), 24);
                    case TRUNCATED -> file.truncate(offset);
                    case EMPTY -> file.truncate(0);
                    case MISSING -> Files.delete(path);
                }
            }
        }
    }

    private static Path segment(LocalServers.Animal server, Lsn at) {
        return server.home().data().resolve("pg_wal").resolve(Quarantine.segmentName(FIRST, at, SEGMENT_BYTES));
    }

    private static Lsn end(LocalServers.Animal server) {
        return server.report().position().orElseThrow();
    }

    /** Commits 1,000 rows, and returns a position in the middle of their WAL. */
    private static Lsn insert(LocalServers.Animal primary) {
        primary.execute("CREATE TABLE IF NOT EXISTS t (n int)", "INSERT INTO t SELECT generate_series(1, 1000)");
        return new Lsn(end(primary).value() - 20_000);
    }

    private static void pause(LocalServers.Animal standby) {
        standby.execute("SELECT pg_wal_replay_pause()");
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(standby.query("SELECT pg_get_wal_replay_pause_state()"))
                        .isEqualTo("paused"));
    }

    private static Lsn detachWithAllWal(LocalServers herd, int seq) {
        var wanted = end(herd.member(1));
        Eventually.asserting(
                LocalServers.LIMIT, () -> assertThat(end(herd.member(seq))).isGreaterThanOrEqualTo(wanted));
        assertDone(herd.member(seq).server().detach());
        return end(herd.member(seq));
    }

    /** Drives replay until it finds no next record, and returns where that is. */
    private static Lsn replayAll(LocalServers.Animal standby) {
        Eventually.asserting(LocalServers.LIMIT, () -> {
            var replay = standby.server().storage().awaitReplay(new Lsn(Long.MAX_VALUE));
            assertThat(replay.waitsForWal()).isTrue();
        });
        return standby.report().replayed().orElseThrow();
    }

    private static void awaitReplay(LocalServers.Animal standby, Lsn target) {
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(standby.server()
                                .storage()
                                .awaitReplay(target)
                                .position()
                                .orElseThrow(() -> new AssertionError(standby.log())))
                        .isGreaterThanOrEqualTo(target));
    }

    private static WalStorage.Check repair(LocalServers.Animal standby, Lsn from, Lsn target, Upstream... members) {
        return standby.server().storage().repair(Optional.of(from), Optional.of(target), List.of(members));
    }

    private static String cause(WalStorage.Check check) {
        assertThat(check).isInstanceOf(WalStorage.Check.Damaged.class);
        return ((WalStorage.Check.Damaged) check).damage().cause();
    }

    private static DiscardedWal discarded(
            LocalServers.Animal member, LocalServers.Animal primary, int timeline, Lsn reliedOn) {
        var nothing = DiscardableWal.nothing(
                ((PostgresServer.DataDirectory.Present) member.server().inspect()).system());
        var givenUp = timeline == 1 ? nothing : nothing.withTail(new Timeline(timeline - 1), reliedOn);
        return ((WalStorage.Discard.Known) member.server()
                        .storage()
                        .assess(
                                primary.asUpstream(),
                                new DiscardRule.Grounds(
                                        Optional.of(new RecordedHistory(
                                                new Timeline(timeline),
                                                Optional.empty(),
                                                Optional.empty(),
                                                Optional.of(givenUp),
                                                Optional.empty())),
                                        Optional.empty(),
                                        false)))
                .wal()
                .orElseThrow();
    }

    @Test
    void repairsEachKindOfDamageFromAnotherMember() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            for (var damage : Damage.values()) {
                pause(standby);
                insert(primary);
                primary.execute("SELECT pg_switch_wal()");
                var middle = insert(primary);
                var target = detachWithAllWal(herd, 2);
                damage.inflict(standby, middle);

                var stuck = replayAll(standby);
                assertThat(stuck).as("%s", damage).isLessThanOrEqualTo(middle);
                assertThat(cause(repair(standby, stuck, target))).contains("readable only up to");
                assertThat(repair(standby, stuck, target, primary.asUpstream()))
                        .as("%s", damage)
                        .isEqualTo(new WalStorage.Check.Intact());

                awaitReplay(standby, target);
                assertThat(standby.query("SELECT count(*) FROM t")).isEqualTo(primary.query("SELECT count(*) FROM t"));
                assertDone(standby.server().follow(primary.asUpstream()));
                herd.awaitStreaming(2, 1);
            }
        }
    }

    @Test
    void joinsItsOwnLaterWalToTheCopyOfAStandbyThatHasLess() throws IOException {
        try (var herd = LocalServers.streaming(3)) {
            var candidate = herd.member(2);
            pause(candidate);
            var middle = insert(herd.member(1));
            detachWithAllWal(herd, 3);
            insert(herd.member(1));
            var target = detachWithAllWal(herd, 2);
            Damage.RECORD.inflict(candidate, middle);
            Damage.RECORD.inflict(herd.member(1), middle);
            var stuck = replayAll(candidate);

            assertThat(cause(repair(candidate, stuck, target, herd.member(1).asUpstream())))
                    .contains("PostgreSQL: ");
            assertThat(repair(
                            candidate,
                            stuck,
                            target,
                            herd.member(1).asUpstream(),
                            herd.member(3).asUpstream()))
                    .isEqualTo(new WalStorage.Check.Intact());

            awaitReplay(candidate, target);
            assertThat(candidate.query("SELECT count(*) FROM t")).isEqualTo("2000");
        }
    }

    @Test
    void aPositionInsideARecordIsNoDamageAndItsRecordMayBeDiscarded() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            pause(standby);
            insert(primary);
            var recordEnd =
                    Lsn.parse(primary.query("SELECT pg_logical_emit_message(true, 'test', repeat('x', 100000))"));
            detachWithAllWal(herd, 2);
            var split = new Lsn((recordEnd.value() - 50_000) / WalEnd.PAGE_BYTES * WalEnd.PAGE_BYTES);
            Damage.TRUNCATED.inflict(standby, split);

            var stuck = ((WalStorage.Check.EndsInRecord) repair(standby, replayAll(standby), split)).end();
            awaitReplay(standby, stuck);
            assertThat(repair(standby, stuck, recordEnd)).isInstanceOf(WalStorage.Check.Damaged.class);

            assertDone(primary.server().kill());
            assertDone(standby.server().promote(LocalServers.LIMIT));
            assertThat(discarded(primary, standby, 2, split).beyondDecision()).isFalse();
            var shortOfTheRecord = discarded(primary, standby, 2, recordEnd);
            assertThat(shortOfTheRecord.beyondDecision()).isTrue();
            assertThat(shortOfTheRecord.from()).isEqualTo(stuck);
            assertThat(shortOfTheRecord.commits()).contains(1L);
        }
    }

    @Test
    void replayGoesPastAQueryAndADelay() throws IOException, SQLException {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            insert(primary);
            herd.awaitStreaming(2, 1);
            Files.writeString(
                    standby.home().data().resolve("postgresql.conf"),
                    "recovery_min_apply_delay = '1h'\n",
                    StandardOpenOption.APPEND);
            standby.execute("ALTER SYSTEM SET max_standby_streaming_delay = -1", "SELECT pg_reload_conf()");
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(standby.query("SHOW recovery_min_apply_delay"))
                            .isEqualTo("1h"));
            try (var reader = standby.superuser();
                    var statement = reader.createStatement()) {
                statement.execute("BEGIN; SELECT FROM t");
                primary.execute("TRUNCATE t");

                awaitReplay(standby, end(primary));
            }
            assertThat(standby.query("SELECT count(*) FROM t")).isEqualTo("0");
        }
    }

    @Test
    void aStandbyThatHasLostTheEndOfItsWalReportsNoPositionAndStreamsItAgain() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            for (var damage : List.of(Damage.TRUNCATED, Damage.EMPTY, Damage.MISSING)) {
                primary.execute("CHECKPOINT");
                var middle = insert(primary);
                herd.awaitStreaming(2, 1);
                standby.execute("CHECKPOINT");
                assertDone(standby.server().kill());
                damage.inflict(standby, middle);

                Eventually.asserting(LocalServers.LIMIT, () -> {
                    try (var restarted = standby.afterAgentRestart()) {
                        assertThat(restarted.endOfWal()).as("%s", damage).isEmpty();
                    }
                });
                assertThat(standby.server().compareWith(primary.asUpstream()))
                        .as("%s", damage)
                        .isEqualTo(new Fit.CanStream());
                assertDone(standby.server().startStandby(primary.asUpstream()));
                herd.awaitStreaming(2, 1);
                assertThat(standby.report().position()).isPresent();
                assertThat(standby.query("SELECT count(*) FROM t")).isEqualTo(primary.query("SELECT count(*) FROM t"));
            }
        }
    }

    @Test
    void aStoppedPrimaryLearnsOfASuccessorThatADecisionHasPromoted() {
        try (var herd = LocalServers.streaming(2)) {
            var old = herd.member(1).server();
            var next = herd.member(2);
            var members = List.of(next.asUpstream());
            var fork = detachWithAllWal(herd, 2);
            assertDone(old.kill());
            assertDone(next.server().promote(LocalServers.LIMIT));
            assertThat(old.storage().verify(members)).isEqualTo(new WalStorage.Check.Intact());

            var givenUp =
                    DiscardableWal.nothing(next.report().system().orElseThrow()).withTail(new Timeline(1), fork);
            assertDone(next.server().storage().publish(new Timeline(2), givenUp));

            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(old.storage().verify(members))
                            .isEqualTo(new WalStorage.Check.Replaced(new Timeline(2))));
        }
    }

    @Test
    void aPrimaryWithUnreadableWalIsFoundOutAndItsStandbyHasTheBetterCopy() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            var middle = insert(primary);
            insert(primary);
            var received = detachWithAllWal(herd, 2);
            assertDone(primary.server().kill());
            assertThat(primary.server().storage().verify(List.of(standby.asUpstream())))
                    .isEqualTo(new WalStorage.Check.Intact());

            Damage.RECORD.inflict(primary, middle);
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(cause(primary.server().storage().verify(List.of())))
                            .contains("readable only up to"));

            // As after a restore of the whole host from a snapshot: only the standby can tell.
            Damage.TRUNCATED.inflict(primary, middle);
            Files.delete(primary.home().directory().resolve("wal-position"));
            try (var older = primary.afterAgentRestart()) {
                assertThat(older.storage().verify(List.of())).isEqualTo(new WalStorage.Check.Intact());
                Eventually.asserting(
                        LocalServers.LIMIT,
                        () -> assertThat(cause(older.storage().verify(List.of(standby.asUpstream()))))
                                .contains("pg-herd-2 has received it up to " + received));
            }

            assertDone(standby.server().kill());
            assertDone(primary.server().startPrimary());
            awaitState(primary, ServerState.RUNNING);
            assertThat(discarded(standby, primary, 1, Lsn.ZERO).beyondDecision())
                    .isTrue();
            primary.execute("INSERT INTO t SELECT generate_series(1, 10000)");
            assertThat(end(primary)).isGreaterThan(received);
            assertThat(discarded(standby, primary, 1, Lsn.ZERO).beyondDecision())
                    .isTrue();
        }
    }

    @Test
    void aFormerPrimaryWithUnreadableWalIsNeitherRewoundNorStarted() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            detachWithAllWal(herd, 2);
            var middle = insert(primary);
            assertDone(primary.server().kill());
            Damage.RECORD.inflict(primary, middle);
            assertDone(standby.server().promote(LocalServers.LIMIT));

            assertThat(primary.server().compareWith(standby.asUpstream())).isInstanceOf(Fit.OtherFork.class);
            assertThat(primary.server().rewindTo(standby.asUpstream()))
                    .isInstanceOfSatisfying(
                            PostgresServer.Outcome.Failed.class,
                            failed -> assertThat(failed.why()).contains("readable only up to"));
            assertThat(primary.home().quarantine()).isNotEmptyDirectory();
        }
    }

    @Test
    void damageOnEitherSideIsNoFork() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            insert(primary);
            insert(primary);
            var end = detachWithAllWal(herd, 2);
            assertDone(standby.server().kill());

            Damage.PAGE_HEADER.inflict(primary, new Lsn(end.value() - 1_000));
            assertThat(standby.server().compareWith(primary.asUpstream())).isEqualTo(new Fit.CanStream());

            Damage.RECORD.inflict(primary, new Lsn(end.value() - 1_000));
            assertThat(standby.server().compareWith(primary.asUpstream())).isEqualTo(new Fit.CanStream());

            try (var file = FileChannel.open(segment(standby, end), StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(100_000), end.value() % SEGMENT_BYTES - 109_000);
            }
            assertThat(standby.server().compareWith(primary.asUpstream())).isEqualTo(new Fit.CanStream());
        }
    }

    @Test
    void walOfAPromotionByHandWithTheSameTimelineIdMayBeDiscardedUnlessItHasACommit() {
        try (var herd = LocalServers.streaming(3)) {
            var primary = herd.member(2);
            var other = herd.member(3);
            assertDone(herd.member(1).server().stop(LocalServers.LIMIT));
            var fork = herd.member(1).server().endOfWal().orElseThrow();
            for (var member : List.of(primary, other)) {
                awaitReplay(member, fork);
                assertDone(member.server().promote(LocalServers.LIMIT));
            }
            assertDone(other.server().stop(LocalServers.LIMIT));
            assertThat(discarded(other, primary, 2, fork).beyondDecision()).isFalse();

            assertDone(other.server().startPrimary());
            awaitState(other, ServerState.RUNNING);
            insert(other);
            assertDone(other.server().stop(LocalServers.LIMIT));
            assertDone(other.server().startDetached());
            awaitState(other, ServerState.RUNNING);
            assertDone(other.server().stop(LocalServers.LIMIT));

            assertThat(discarded(other, primary, 2, fork).beyondDecision()).isTrue();
        }
    }

    @Test
    void aStandbyWithAWrongTimelineIdInAPageIsLeftToAClone() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            pause(standby);
            insert(primary);
            primary.execute("SELECT pg_switch_wal()");
            var middle = insert(primary);
            var target = detachWithAllWal(herd, 2);
            try (var file = FileChannel.open(segment(standby, middle), StandardOpenOption.WRITE)) {
                file.write(
                        StandardCharsets.US_ASCII.encode("tl"),
                        middle.value() % SEGMENT_BYTES / WalEnd.PAGE_BYTES * WalEnd.PAGE_BYTES + 4);
            }

            assertThat(cause(repair(standby, replayAll(standby), target, primary.asUpstream())))
                    .contains("wrong timeline ID");
            assertThat(standby.server().compareWith(primary.asUpstream())).isInstanceOf(Fit.OtherFork.class);

            assertDone(standby.server().kill());
            assertThat(standby.server().compareWith(primary.asUpstream())).isInstanceOf(Fit.OtherFork.class);
        }
    }

    @Test
    void bytesThatNoRecordCoversAreNoFork() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            var standby = herd.member(2);
            insert(primary);
            // The record has 57 bytes, and is padded to 64.
            var padded = Lsn.parse(primary.query("SELECT pg_logical_emit_message(true, 'test', 'xx')"));
            detachWithAllWal(herd, 2);
            assertDone(standby.server().kill());

            try (var file = FileChannel.open(segment(primary, padded), StandardOpenOption.WRITE)) {
                var offset = padded.value() % SEGMENT_BYTES - 1;
                file.write(StandardCharsets.US_ASCII.encode("p"), offset);
                file.write(StandardCharsets.US_ASCII.encode("tl"), offset / WalEnd.PAGE_BYTES * WalEnd.PAGE_BYTES + 4);
            }

            assertThat(standby.server().compareWith(primary.asUpstream())).isEqualTo(new Fit.CanStream());
        }
    }
}
