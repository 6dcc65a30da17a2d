package io.matriarch.agent.slot;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.report.Condition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets the flag {@code failover} on logical slots, without which {@link ConsumerHold} does not hold their consumers. */
final class FailoverFlags {

    private static final Logger LOG = LoggerFactory.getLogger(FailoverFlags.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    /** Each attempt may end the consumer's session. */
    private static final Duration AFTER_FAILURE = Duration.ofMinutes(1);

    @SuppressWarnings("InlineFormatString") // too long for the call
    private static final String END_STREAM = """
            SELECT pg_terminate_backend(pid) FROM pg_get_replication_slots() JOIN pg_stat_get_wal_senders() ON pid = active_pid
            WHERE slot_name = %s AND state IN ('catchup', 'streaming')""";

    private record Failure(String why, Deadline again) {}

    private final Home home;
    private final Ticker ticker;
    private final Map<String, Failure> failures = new ConcurrentHashMap<>();
    private final AtomicBoolean isBusy = new AtomicBoolean();

    FailoverFlags(Home home, Ticker ticker) {
        this.home = home;
        this.ticker = ticker;
    }

    /** Begins to flag these slots, and returns at once with what has failed before. A login to a user's database can hang. */
    List<Condition> set(List<SlotPoll.Slot> unflagged, ServerSettings settings) {
        failures.keySet().retainAll(unflagged.stream().map(SlotPoll.Slot::name).toList());
        var due = unflagged.stream().filter(this::isDue).toList();
        if (!due.isEmpty() && isBusy.compareAndSet(false, true)) {
            Thread.startVirtualThread(() -> {
                try {
                    due.forEach(slot -> flag(slot, settings));
                } finally {
                    isBusy.set(false);
                }
            });
        }
        return failures.entrySet().stream()
                .map(failure -> Condition.about(
                        Condition.Code.CONSUMER_NOT_HELD,
                        failure.getKey(),
                        "the consumer of slot %s can get ahead of the standbys, because its flag failover cannot be set: %s"
                                .formatted(failure.getKey(), failure.getValue().why())))
                .toList();
    }

    private boolean isDue(SlotPoll.Slot slot) {
        var failure = failures.get(slot.name());
        return failure == null || failure.again().hasPassed();
    }

    /** The command waits for the slot, and so gets it before the consumer is back. */
    private void flag(SlotPoll.Slot slot, ServerSettings settings) {
        try (var sql = new Sql(
                () -> Sql.Target.catalogOf(home, settings, slot.database()).forReplication(), ticker)) {
            var answer = sql.ask(QUERY_TIMEOUT, connection -> {
                var isDone = Sql.values(
                                connection,
                                "SELECT 1 FROM pg_get_replication_slots() WHERE NOT failover AND slot_name = "
                                        + Quoting.literal(slot.name()))
                        .isEmpty();
                if (!isDone) {
                    Sql.values(connection, END_STREAM.formatted(Quoting.literal(slot.name())));
                    Sql.values(
                            connection,
                            "ALTER_REPLICATION_SLOT %s (FAILOVER true)".formatted(Quoting.identifier(slot.name())));
                    LOG.info("the consumer of the replication slot {} now waits for the standbys", slot.name());
                }
                return true;
            });
            if (answer.toOptional().isEmpty()) {
                failures.put(slot.name(), new Failure(answer.problem(), Deadline.in(AFTER_FAILURE, ticker)));
            }
        }
    }
}
