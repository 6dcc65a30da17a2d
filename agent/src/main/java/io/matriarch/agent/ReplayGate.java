package io.matriarch.agent;

import io.matriarch.agent.postgres.internal.WalStorage;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.Lsn;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds a promotion back until replay has reached the position on which the decision relied. Told to promote earlier, PostgreSQL would end
 * recovery at the first record that it cannot read.
 *
 * @param waitsForWal whether the startup process found no record after {@code replayed}, and that WAL has not been examined since
 * @param advancedNanos when replay was last seen to advance
 * @param examinedNanos when the WAL after {@code replayed} was last examined
 */
record ReplayGate(
        Lsn target,
        Lsn replayed,
        boolean waitsForWal,
        Optional<Long> advancedNanos,
        Optional<Long> examinedNanos,
        long notBefore) {

    private static final Duration WITHOUT_PROGRESS = Duration.ofMillis(100);
    private static final Duration EXAMINE_AGAIN = Duration.ofSeconds(3);

    /** Whether the running standby may be promoted; otherwise the next step towards that is taken. */
    static boolean isPassed(Turn turn, Assignment.Lead goal) {
        var seen = turn.server.seen();
        var known = turn.server
                .storage()
                .gate()
                .or(() -> goal.notBefore()
                        .or(seen::position)
                        .flatMap(target -> seen.replayed()
                                .map(replayed -> new ReplayGate(
                                        target, replayed, false, Optional.empty(), Optional.empty(), turn.now))));
        if (known.isEmpty()) {
            turn.blockedBy("waiting for PostgreSQL to report its WAL position before promotion");
            return false;
        }
        var gate = known.get();
        set(turn, gate);
        if (gate.replayed.isAtLeast(gate.target)) {
            return true;
        }
        turn.blockedBy("waiting for WAL replay to reach %s before promotion".formatted(gate.target));
        if (!turn.mayTry()) {
            return false;
        }
        if (gate.waitsForWal
                && gate.examinedNanos
                        .map(last -> turn.isDue(last + EXAMINE_AGAIN.toNanos()))
                        .orElse(true)) {
            turn.serve(new ServerWork.RepairWal(
                    Optional.of(gate.replayed), Optional.of(gate.target), WalIntegrity.others(turn)));
        } else if (turn.isDue(gate.notBefore)) {
            turn.serve(new ServerWork.AwaitReplay(gate.target));
        }
        return false;
    }

    static void awaited(Turn turn, WalStorage.Replay replay) {
        var pause = replay.position().isEmpty()
                        || turn.server.storage().wal().damage().isPresent()
                ? EXAMINE_AGAIN
                : WITHOUT_PROGRESS;
        turn.server
                .storage()
                .gate()
                .ifPresent(gate -> set(
                        turn,
                        replay.position()
                                .filter(position -> !gate.replayed.isAtLeast(position))
                                .map(position -> new ReplayGate(
                                        gate.target,
                                        position,
                                        replay.waitsForWal(),
                                        Optional.of(turn.now),
                                        Optional.empty(),
                                        turn.now))
                                .orElseGet(() -> new ReplayGate(
                                        gate.target,
                                        gate.replayed,
                                        replay.waitsForWal(),
                                        gate.advancedNanos,
                                        gate.examinedNanos,
                                        turn.in(pause)))));
    }

    static void checked(Turn turn, ServerWork work, WalStorage.Check check) {
        turn.server
                .storage()
                .gate()
                .filter(_ -> work instanceof ServerWork.RepairWal)
                .ifPresent(gate -> {
                    var target = check instanceof WalStorage.Check.EndsInRecord(var end) ? end : gate.target;
                    set(
                            turn,
                            new ReplayGate(
                                    target, gate.replayed, false, gate.advancedNanos, Optional.of(turn.now), turn.now));
                });
    }

    /** Whether replay has advanced within the time that a promotion may take. */
    static boolean advances(Turn turn) {
        return !turn.server.seen().isWritable()
                && turn.server
                        .storage()
                        .gate()
                        .flatMap(ReplayGate::advancedNanos)
                        .filter(last ->
                                !turn.isDue(last + turn.timings().promotion().toNanos()))
                        .isPresent();
    }

    private static void set(Turn turn, ReplayGate next) {
        ServerNews.storageChanged(turn, turn.server.storage().with(next));
    }
}
