package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.state.ServerWork;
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
    static boolean isPassed(StepContext step, Assignment.Lead goal) {
        var seen = step.server.lastPoll();
        var known = step.server
                .storage()
                .gate()
                .or(() -> goal.notBefore()
                        .or(seen::position)
                        .flatMap(target -> seen.replayed()
                                .map(replayed -> new ReplayGate(
                                        target, replayed, false, Optional.empty(), Optional.empty(), step.now))));
        if (known.isEmpty()) {
            step.blockedBy("waiting for PostgreSQL to report its WAL position before promotion");
            return false;
        }
        var gate = known.get();
        set(step, gate);
        if (gate.replayed.isAtLeast(gate.target)) {
            return true;
        }
        step.blockedBy("waiting for WAL replay to reach %s before promotion".formatted(gate.target));
        if (!step.mayTry()) {
            return false;
        }
        if (gate.waitsForWal
                && gate.examinedNanos
                        .map(last -> step.isDue(last + EXAMINE_AGAIN.toNanos()))
                        .orElse(true)) {
            step.begin(new ServerWork.RepairWal(
                    Optional.of(gate.replayed), Optional.of(gate.target), WalIntegrity.others(step)));
        } else if (step.isDue(gate.notBefore)) {
            step.begin(new ServerWork.AwaitReplay(gate.target));
        }
        return false;
    }

    static void awaited(StepContext step, WalStorage.Replay replay) {
        var pause = replay.position().isEmpty()
                        || step.server.storage().wal().damage().isPresent()
                ? EXAMINE_AGAIN
                : WITHOUT_PROGRESS;
        step.server
                .storage()
                .gate()
                .ifPresent(gate -> set(
                        step,
                        replay.position()
                                .filter(position -> !gate.replayed.isAtLeast(position))
                                .map(position -> new ReplayGate(
                                        gate.target,
                                        position,
                                        replay.waitsForWal(),
                                        Optional.of(step.now),
                                        Optional.empty(),
                                        step.now))
                                .orElseGet(() -> new ReplayGate(
                                        gate.target,
                                        gate.replayed,
                                        replay.waitsForWal(),
                                        gate.advancedNanos,
                                        gate.examinedNanos,
                                        step.in(pause)))));
    }

    static void checked(StepContext step, ServerWork work, WalStorage.Check check) {
        step.server
                .storage()
                .gate()
                .filter(_ -> work instanceof ServerWork.RepairWal)
                .ifPresent(gate -> {
                    var target = check instanceof WalStorage.Check.EndsInRecord(var end) ? end : gate.target;
                    set(
                            step,
                            new ReplayGate(
                                    target, gate.replayed, false, gate.advancedNanos, Optional.of(step.now), step.now));
                });
    }

    /** Whether replay has advanced within the time that a promotion may take. */
    static boolean advances(StepContext step) {
        return !step.server.lastPoll().isWritable()
                && step.server
                        .storage()
                        .gate()
                        .flatMap(ReplayGate::advancedNanos)
                        .filter(last ->
                                !step.isDue(last + step.timings().promotion().toNanos()))
                        .isPresent();
    }

    private static void set(StepContext step, ReplayGate next) {
        ServerViewUpdater.storageChanged(step, step.server.storage().with(next));
    }
}
