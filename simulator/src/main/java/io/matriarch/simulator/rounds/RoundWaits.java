package io.matriarch.simulator.rounds;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.LabHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The waits of a round, each with a deadline. */
final class RoundWaits {

    static final Duration POLL = Duration.ofMillis(250);

    private static final Duration POLL_JOURNAL = Duration.ofMillis(20);
    private static final Duration WITHOUT_EVENTS = Duration.ofSeconds(90);
    private static final Duration IN_ALL = Duration.ofMinutes(4);

    /** The reports of a server that has just failed can still look healthy. */
    private static final int CALM_POLLS = 4;

    private final Testbed bed;
    private final RealTime time;
    private final LabHost fallback;
    private int firstEvent;

    RoundWaits(Testbed bed, LabHost fallback) {
        this.bed = bed;
        this.fallback = fallback;
        time = bed.lab.time();
    }

    /** Earlier events no longer count. */
    void mark() {
        firstEvent = bed.control.events().size();
    }

    Stream<JsonNode> events() {
        return bed.control.events().stream().skip(firstEvent);
    }

    /** Returns when an event has that type, phase or step, or when no operation is left that could lead to one. */
    void awaitEvent(String trigger) throws InterruptedException {
        var began = time.now();
        for (var poll = 1; !isPast(began, IN_ALL); poll++) {
            var isReached = events().anyMatch(event -> Stream.of("type", "phase", "step")
                    .anyMatch(field -> event.path(field).asText().equals(trigger)));
            if (isReached || (poll % 25 == 0 && isIdle())) {
                return;
            }
            time.sleep(POLL_JOURNAL);
        }
    }

    boolean isIdle() {
        return bed.control.operations().stream().allMatch(Snapshot.Running::isUnconfirmedUpgrade);
    }

    /** Waits until no operation runs, all members are healthy and writes are acknowledged; or until the cluster is unmanaged. Returns what is stuck. */
    List<String> settle() throws InterruptedException {
        var began = time.now();
        var lastEvent = began;
        var sequence = 0L;
        var calmSince = began;
        var calmPolls = 0;
        while (true) {
            var seen = bed.control.snapshot();
            if (seen.isEmpty()) {
                return List.of();
            }
            var reasons = seen.get().unsettled(fallback.toString());
            var hasMoved = seen.get().cluster().sequence() != sequence;
            if (hasMoved) {
                sequence = seen.get().cluster().sequence();
                lastEvent = time.now();
            }
            if (hasMoved || !reasons.isEmpty()) {
                calmSince = time.now();
                calmPolls = 0;
            } else if (++calmPolls >= CALM_POLLS) {
                reasons = contradictions(seen.get(), calmSince);
                if (reasons.isEmpty()) {
                    return reasons;
                }
            }
            if (isPast(lastEvent, WITHOUT_EVENTS) || isPast(began, IN_ALL)) {
                return reasons.isEmpty() ? List.of("the cluster does not stay healthy") : reasons;
            }
            time.sleep(POLL);
        }
    }

    /** Asks the servers themselves. */
    private List<String> contradictions(Snapshot healthy, RealTime.Moment since) {
        if (!bed.ledger.hasWriteAfter(since.nanos())) {
            return List.of("no write is acknowledged");
        }
        return running(healthy).stream()
                .filter(host -> !host.hasAgent() || !serves(host))
                .map("%s is listed as healthy, but has no agent or does not stream"::formatted)
                .toList();
    }

    List<LabHost> running(Snapshot seen) {
        return bed.lab.hosts().stream()
                .filter(host -> seen.cluster().rows().stream()
                        .anyMatch(row -> row.instance().equals(host.toString())))
                .filter(host -> !(seen.hasUnconfirmedUpgrade() && host.equals(fallback)))
                .toList();
    }

    static boolean serves(LabHost host) {
        return host.ask(
                        "select not pg_is_in_recovery() or exists (select from pg_stat_wal_receiver where status = 'streaming')")
                .equals(Optional.of("t"));
    }

    void requireSettled(String when) throws InterruptedException {
        var stuck = settle();
        if (!stuck.isEmpty()) {
            throw new InstallationFailure(when + ": " + String.join("; ", stuck));
        }
    }

    void await(String what, BooleanSupplier condition) throws InterruptedException {
        var began = time.now();
        while (!condition.getAsBoolean()) {
            if (isPast(began, WITHOUT_EVENTS)) {
                throw new InstallationFailure("timed out waiting for " + what);
            }
            time.sleep(POLL);
        }
    }

    void awaitWrite() throws InterruptedException {
        var now = time.ticker().nanos();
        await("an acknowledged write", () -> bed.ledger.hasWriteAfter(now));
    }

    boolean isPast(RealTime.Moment start, Duration length) {
        return start.until(time.ticker().nanos()).compareTo(length) > 0;
    }
}
