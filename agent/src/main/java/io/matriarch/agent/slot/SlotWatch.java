package io.matriarch.agent.slot;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.report.Condition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls a server's replication slots in a thread of its own. It reports what is wrong with them, and looks after their consumers. */
public final class SlotWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SlotWatch.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration WITHOUT_CONSUMERS = Duration.ofSeconds(10);
    private static final Duration WITH_CONSUMERS = Duration.ofSeconds(1);

    /** For {@link FirstRequest}. Consumers come back soon after a promotion, when the host is busy. */
    private static final Duration URGENT = Duration.ofMillis(100);

    private static final Duration AROUND_A_PROMOTION = Duration.ofMillis(50);
    private static final Duration PROMOTION = Duration.ofMinutes(1);

    /** What the watch needs of its server. */
    public interface Server {

        ServerSettings settings();

        boolean isRunning();

        /** False in a hands-off pause. */
        boolean mayChangeSlots();

        /** Whether the slot is a standby's copy, which the agent replaces by itself. */
        boolean isCopy(String slot);

        /** Configures that hold. Returns whether the server has Matriarch's list, and not a user's or none. */
        boolean hold(ConsumerHold hold) throws IOException;
    }

    private final Server server;
    private final Sql sql;
    private final Ticker ticker;
    private final ConsumerCheck consumers;
    private final FailoverFlags flags;
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean closed;
    private volatile Deadline promotionEnds;
    private volatile List<String> names = List.of();
    private AwaitedStandbys awaited = AwaitedStandbys.NONE;
    private Map<String, Condition> reported = Map.of();
    private boolean hasConsumers;

    public SlotWatch(Home home, ServerFiles files, Server server, Sql sql, Ticker ticker) {
        this.server = server;
        this.sql = sql;
        this.ticker = ticker;
        consumers = new ConsumerCheck(home.data(), files);
        flags = new FailoverFlags(home, ticker);
        promotionEnds = Deadline.in(Duration.ZERO, ticker);
    }

    /** @param report hears of each condition under a name of its own, and of its end */
    public void start(BiConsumer<String, Optional<Condition>> report) {
        // Not a virtual thread: a stalled disk would block its carrier.
        Thread.ofPlatform().daemon().name("slots").start(() -> {
            try {
                while (!closed) {
                    round(report);
                    var _ = wakeUps.tryAcquire(pause().toMillis(), TimeUnit.MILLISECONDS);
                    wakeUps.drainPermits();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                sql.close();
            }
        });
    }

    /** The health check has seen these slots. */
    public void observed(List<String> slots) {
        if (!slots.equals(names)) {
            names = slots;
            wakeUps.release();
        }
    }

    public void assigned(Assignment assignment) {
        consumers.assigned(assignment);
    }

    public void beforePromotion() {
        promotionEnds = Deadline.in(PROMOTION, ticker);
        wakeUps.release();
    }

    public void permit(ToAgent.StopConsumers order) {
        consumers.permit(order.findings());
    }

    private Duration pause() {
        if (!hasConsumers) {
            return WITHOUT_CONSUMERS;
        }
        if (!promotionEnds.hasPassed()) {
            return AROUND_A_PROMOTION;
        }
        return consumers.isUrgent() ? URGENT : WITH_CONSUMERS;
    }

    /** A server that does not answer changes nothing that was reported. */
    private void round(BiConsumer<String, Optional<Condition>> report) {
        try {
            if (server.isRunning()
                    && sql.ask(QUERY_TIMEOUT, SlotPoll::read) instanceof Sql.Answer.Value<SlotPoll>(var poll)) {
                // Also one that is still being created.
                hasConsumers = poll.slots().stream()
                        .anyMatch(slot ->
                                !slot.database().isEmpty() && slot.lost().isEmpty());
                var next = new TreeMap<String, Condition>();
                conditions(poll).forEach(one -> next.put(one.code() + " " + one.subject(), one));
                reported.keySet().stream()
                        .filter(name -> !next.containsKey(name))
                        .forEach(name -> report.accept(name, Optional.empty()));
                next.forEach((name, one) -> report.accept(name, Optional.of(one)));
                reported = next;
            }
        } catch (IOException e) {
            LOG.debug("cannot look after the replication slots: {}", e.toString());
        } catch (RuntimeException bug) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), bug);
        } finally {
            if (!hasConsumers) {
                sql.disconnect();
            }
        }
    }

    private List<Condition> conditions(SlotPoll poll) throws IOException {
        var settings = server.settings();
        awaited = awaited.after(poll, settings, ticker.nanos());
        var isHeld = server.hold(awaited.hold());
        var conditions = new ArrayList<>(consumers.after(poll, sql, isHeld, server.mayChangeSlots()));
        // With sync_replication_slots the flag also tells PostgreSQL to copy the slot, so it is the user's.
        var setsFlags = isHeld && poll.isPrimary() && !poll.syncsSlots() && server.mayChangeSlots();
        conditions.addAll(flags.set(
                poll.logical().stream()
                        .filter(slot -> setsFlags && !slot.failover())
                        .toList(),
                settings));
        poll.slots().stream()
                .filter(slot -> poll.isPrimary() || !server.isCopy(slot.name()))
                .forEach(slot -> conditions.addAll(
                        SlotHealth.of(slot, settings.instance().cluster())));
        return conditions;
    }

    @Override
    public void close() {
        closed = true;
        wakeUps.release();
    }
}
