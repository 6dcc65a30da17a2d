package io.matriarch.agent.drain;

import io.matriarch.protocol.drain.ClientsReport;
import io.matriarch.protocol.drain.ClientsReport.Phase;
import io.matriarch.protocol.drain.DrainOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * When clients are held, and when the drain is over. It does no I/O, and times count from the start of the drain.
 *
 * <p>Each try stalls all pooled clients. So they get as much time between two tries as a try may take, and no try begins while a transaction
 * has already run for longer than that.
 *
 * <p>A session in session pooling cannot be held. So after the last try the sessions are closed, each when its open transaction has ended, and
 * that may take as long as a try. Their clients connect again, and are held.
 */
final class DrainAttempts {

    private static final int TRIES = 3;
    private static final String UNKNOWN = "unknown ones, as PostgreSQL does not answer";

    /** For a transaction that was committing when its session was to be closed. */
    private static final Duration COMMIT = Duration.ofMillis(100);

    /**
     * The clients at one moment.
     *
     * @param open empty if the server has not answered
     * @param pooled the transactions of the poolers; empty unless all of them are paused
     */
    record Sample(Optional<List<OpenTransaction>> open, OptionalInt pooled) {}

    private final Duration limit;
    private final boolean mayTerminate;
    private Phase phase = Phase.DRAINING;
    private boolean holds;
    private int tries;

    /** When the present try began, or the next one may. */
    private Duration tryAt = Duration.ZERO;

    private List<String> awaited = List.of();

    private final boolean closesSessions;
    private Optional<Duration> closingSince = Optional.empty();

    /** The transactions that were still open at the end of the last try. */
    private List<String> overdue = List.of();

    DrainAttempts(Duration limit, boolean mayTerminate, boolean closesSessions) {
        this.closesSessions = closesSessions;
        this.limit = limit;
        this.mayTerminate = mayTerminate;
    }

    Phase phase() {
        return phase;
    }

    boolean holds() {
        return holds;
    }

    List<String> awaited() {
        return awaited;
    }

    /** Present while pooled sessions are to be closed, unless they have a transaction from before that time. */
    Optional<Duration> closingSince() {
        return closingSince;
    }

    /** @param now from before the sample was taken */
    void advance(Sample sample, Duration now) {
        var isLate = now.compareTo(DrainOrder.LONGEST_WAIT) >= 0;
        if (closingSince.isPresent()) {
            whileClosing(sample, now.minus(closingSince.get()), now.minus(tryAt));
            return;
        }
        if (holds) {
            duringTry(sample, now, isLate);
            if (closesSessions && holds && phase != Phase.DRAINING) {
                closingSince = Optional.of(now);
                overdue = awaited;
                phase = Phase.DRAINING;
            }
            return;
        }
        var old = asOldAs(sample, limit);
        awaited = names(old);
        if (isLate && !mayTerminate && !old.isEmpty()) {
            phase = Phase.OVERDUE;
        } else if (isLate || (old.isEmpty() && now.compareTo(tryAt) >= 0)) {
            holds = true;
            tries++;
            tryAt = now;
        }
    }

    /** Direct clients cannot be held, so the transactions that they begin during a try are not waited for. */
    private void duringTry(Sample sample, Duration now, boolean isLate) {
        var held = now.minus(tryAt);
        var running = asOldAs(sample, held);
        var old = asOldAs(sample, held.plus(limit));
        var onlyOldAreLeft = sample.open().isPresent()
                && running.equals(old)
                && sample.pooled().orElse(Integer.MAX_VALUE)
                        <= old.stream().filter(OpenTransaction::local).count();
        if (onlyOldAreLeft && old.isEmpty()) {
            awaited = List.of();
            phase = Phase.DRAINED;
            return;
        }
        awaited = running.isEmpty()
                ? List.of(sample.open().isEmpty() ? UNKNOWN : "clients of PgBouncer")
                : names(running);
        if (onlyOldAreLeft || held.compareTo(limit) >= 0) {
            phase = isLate || tries == TRIES ? Phase.OVERDUE : Phase.DRAINING;
            holds = phase == Phase.OVERDUE && mayTerminate;
            tryAt = holds ? tryAt : now.plus(limit);
        }
    }

    private void whileClosing(Sample sample, Duration closing, Duration held) {
        var open = sample.open().orElse(List.of()).stream()
                .filter(one -> one.local() && !one.isAsOldAs(held))
                .filter(one -> one.isAsOldAs(closing) || closing.compareTo(COMMIT) < 0)
                .toList();
        var names = sample.open().isPresent() ? names(open) : List.of(UNKNOWN);
        awaited = Stream.concat(overdue.stream(), names.stream()).toList();
        if (names.isEmpty() || closing.compareTo(limit) >= 0) {
            phase = awaited.isEmpty() ? Phase.DRAINED : Phase.OVERDUE;
            holds = awaited.isEmpty() || mayTerminate;
        }
    }

    private static List<OpenTransaction> asOldAs(Sample sample, Duration age) {
        return sample.open().orElse(List.of()).stream()
                .filter(one -> one.isAsOldAs(age))
                .toList();
    }

    private static List<String> names(List<OpenTransaction> all) {
        var unnamed = all.size() - ClientsReport.MOST_NAMED;
        return Stream.concat(
                        all.stream().limit(ClientsReport.MOST_NAMED).map(OpenTransaction::description),
                        unnamed > 0 ? Stream.of("and %d more".formatted(unnamed)) : Stream.empty())
                .toList();
    }
}
