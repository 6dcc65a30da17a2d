package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers.Animal;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Signal;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.ConsumerFinding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/** What the agent makes of real slots, on the version under test. */
class SlotWatchIT {

    private final Map<String, Condition> conditions = new ConcurrentHashMap<>();

    @Test
    void namesASlotThatIsAboutToBeLostAndThenLost() {
        try (var herd = LocalServers.streaming(1)) {
            var primary = watched(herd.member(1));
            primary.execute(
                    "ALTER SYSTEM SET max_slot_wal_keep_size = '128MB'",
                    "ALTER SYSTEM SET wal_keep_size = 0",
                    "SELECT pg_reload_conf()",
                    "SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");

            writeSegments(primary, 7);
            awaitCodes(primary, "slot-nearly-lost");
            writeSegments(primary, 3);
            primary.execute("CHECKPOINT");
            awaitCodes(primary, "slot-lost");
            primary.execute("SELECT pg_drop_replication_slot('feed')");
            awaitCodes(primary);
        }
    }

    @Test
    void namesAConsumerThatDoesNotTellItsPosition() {
        try (var herd = LocalServers.streaming(2)) {
            var next = promotedWithACopy(herd);

            next.execute("SELECT pg_logical_slot_get_changes('feed', NULL, NULL)");

            awaitCodes(next, "consumer-unverified");
            assertThat(next.query("SELECT slot_type FROM pg_replication_slots WHERE slot_name = 'feed'"))
                    .isEqualTo("logical");
        }
    }

    @Test
    void dropsTheSlotOfAConsumerThatIsAheadOnlyUnderAnOrder() throws Exception {
        try (var herd = LocalServers.streaming(2)) {
            var next = promotedWithACopy(herd);

            try (var consumer = new Sql(
                    () -> Sql.Target.superuser(next.home(), next.settings()).forReplication(), Ticker.system())) {
                var answer = consumer.ask(LocalServers.LIMIT, connection -> {
                    var stream = connection
                            .unwrap(PGConnection.class)
                            .getCopyAPI()
                            .copyDual("START_REPLICATION SLOT feed LOGICAL 1/0");
                    while (stream.readFromCopy() != null) {
                        // Keepalives, until the agent ends the session.
                    }
                    return true;
                });
                assertThat(answer).isNotInstanceOf(Sql.Answer.TimedOut.class);
            }
            awaitCodes(next, "consumer-ahead");
            assertThat(next.query("SELECT slot_type FROM pg_replication_slots WHERE slot_name = 'feed'"))
                    .isEqualTo("logical");

            next.server()
                    .order(new ToAgent.StopConsumers(
                            ConsumerFinding.in(List.copyOf(conditions.values()), Condition.Code.CONSUMER_AHEAD)));

            awaitCodes(next, "consumer-stopped");
            assertThat(
                            next.query(
                                    "SELECT slot_type || (restart_lsn IS NULL) FROM pg_replication_slots WHERE slot_name = 'feed'"))
                    .isEqualTo("physicaltrue");
            next.execute("SELECT pg_drop_replication_slot('feed')");
            awaitCodes(next);
        }
    }

    @Test
    void onlyAMembersStreamHasTheShortTimeouts() throws Exception {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            assertThat(primary.query(
                            "SELECT current_setting('wal_sender_timeout') || current_setting('wal_receiver_timeout')"))
                    .isEqualTo("1min1min");
            assertThat(herd.member(2).query("SHOW wal_receiver_timeout")).isEqualTo("12s");
            var receiver = Long.parseLong(herd.member(2).query("SELECT pid FROM pg_stat_wal_receiver"));

            Signal.STOP.send(receiver);
            try {
                Eventually.asserting(
                        LocalServers.LIMIT, () -> assertThat(primary.log()).contains("due to replication timeout"));
            } finally {
                Signal.CONT.send(receiver);
            }
        }
    }

    private Animal promotedWithACopy(LocalServers herd) {
        var old = herd.member(1);
        var next = watched(herd.member(2));
        old.execute("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(next.report().userSlots().wantsRestart()).isTrue());
        LocalServers.assertDone(next.server().stop(LocalServers.LIMIT, Optional.empty()));
        LocalServers.assertDone(next.server().startStandby(old.asUpstream()));
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(next.report().userSlots().ready()).containsExactly("feed"));
        LocalServers.assertDone(old.server().kill());
        LocalServers.assertDone(next.server().promote(LocalServers.LIMIT));
        next.execute("CREATE TABLE t (i int)");
        return next;
    }

    private Animal watched(Animal member) {
        member.server()
                .watchReplication((name, condition) -> conditions.compute(name, (_, _) -> condition.orElse(null)));
        return member;
    }

    private void awaitCodes(Animal member, String... codes) {
        Eventually.asserting(LocalServers.LIMIT, () -> {
            member.report();
            assertThat(conditions.values()).extracting(Condition::code).containsExactly(codes);
        });
    }

    private static void writeSegments(Animal primary, int count) {
        for (var i = 0; i < count; i++) {
            primary.execute("SELECT pg_logical_emit_message(true, 'test', '')", "SELECT pg_switch_wal()");
        }
    }
}
