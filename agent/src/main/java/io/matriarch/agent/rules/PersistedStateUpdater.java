package io.matriarch.agent.rules;

import io.matriarch.agent.state.Waiver;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.AgentReport.Outcome;
import io.matriarch.protocol.wal.LastLeader;
import io.matriarch.protocol.wal.Rebuild;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Decides what belongs in the agent state file ({@code PersistedState}). {@link Reporting#save} writes it. */
final class PersistedStateUpdater {

    /** An orchestrator that was away finds this many in the reports. */
    private static final int MOST_REBUILDS = 8;

    /** No decision that names a position can have known of such a start. */
    private static final Lsn UNKNOWN_END = new Lsn(Long.MAX_VALUE);

    private PersistedStateUpdater() {}

    static void accept(StepContext step, Assignment assignment) {
        step.persisted = step.persisted.accept(assignment);
        var leader = assignment instanceof Assignment.Follow follow ? follow.leader() : step.config.instance();
        var before = step.persisted.stored().lastLeader();
        var history = step.persisted.history().orElse(null);
        if (history == null || history.givenUp().isEmpty()) {
            return;
        }
        var last = new LastLeader(
                leader,
                assignment.epoch(),
                !history.followsUpstream(),
                history.followsUpstream() ? before.flatMap(LastLeader::ownTimeline) : Optional.of(history.timeline()),
                history.givenUp().get(),
                before.filter(known -> !step.isToLead() || known.ownTimeline().equals(Optional.of(history.timeline())))
                        .flatMap(LastLeader::unconfirmedFrom));
        if (history.followsUpstream()
                && before.filter(known -> !known.givenUp().equals(last.givenUp()))
                        .isPresent()) {
            // It may have refused a rewind before it heard of a site rejoin.
            clearKeptWal(step);
        }
        if (!before.equals(Optional.of(last))) {
            remember(step, _ -> Optional.of(last));
        }
    }

    /** @param etcdWasEmpty whether it could not have refused a stale epoch */
    static void acquiredKey(StepContext step, boolean etcdWasEmpty) {
        var from = step.persisted.stored().lastLeader().flatMap(LastLeader::unconfirmedFrom);
        if (step.server.data().isPresent() && (etcdWasEmpty || from.equals(Optional.of(UNKNOWN_END)))) {
            etcdForgotItsEpoch(step);
        }
    }

    /** A primary that runs under a valid proof has not been replaced. */
    static void etcdForgotItsEpoch(StepContext step) {
        if (!step.server.isUp() || WriteDeadline.hasOutlivedItsProof(step)) {
            var end = step.server.endOfWal().orElse(UNKNOWN_END);
            remember(step, last -> last.map(known -> known.writable() ? known.unconfirmed(end) : known));
        }
    }

    /** Its upstream has all that it wrote. */
    static void streams(StepContext step) {
        if (step.persisted
                .stored()
                .lastLeader()
                .flatMap(LastLeader::unconfirmedFrom)
                .isPresent()) {
            remember(step, last -> last.map(LastLeader::confirmed));
        }
    }

    static void cloned(StepContext step) {
        remember(step, last -> last.map(LastLeader::cloned));
    }

    static void dataDeleted(StepContext step) {
        remember(step, _ -> Optional.empty());
    }

    private static void remember(StepContext step, UnaryOperator<Optional<LastLeader>> change) {
        var stored = step.persisted.stored();
        step.persisted = step.persisted.with(stored.kept(), stored.rebuilds(), change.apply(stored.lastLeader()));
    }

    /** The task is not run again, also not by a restarted agent. */
    static void taskEnded(StepContext step, Outcome outcome) {
        step.persisted = step.persisted.withOutcome(outcome);
    }

    /** A failsafe request was acknowledged: a restarted agent must not acquire the leader key for {@code binds} either. */
    static void failsafeAcknowledged(StepContext step, Duration binds) {
        step.persisted = step.persisted.abstaining(binds);
    }

    static void failsafeEnded(StepContext step) {
        step.persisted = step.persisted.abstainingNoMore();
    }

    /** The file names the lease that is held, so that a restarted agent can resume it. */
    static void copyLease(StepContext step) {
        var held = step.lease.handle();
        if (!held.equals(step.persisted.lease())) {
            step.persisted = held.isPresent() ? step.persisted.withLease(held.get()) : step.persisted.withoutLease();
        }
    }

    static void recorded(StepContext step, Rebuild rebuild) {
        var stored = step.persisted.stored();
        var all = Stream.concat(stored.rebuilds().stream(), Stream.of(rebuild))
                .skip(Math.max(0, stored.rebuilds().size() + 1 - MOST_REBUILDS))
                .toList();
        step.persisted =
                step.persisted.with(rebuild.method() == Rebuild.Method.KEEP ? rebuild.wal() : stored.kept(), all);
    }

    /** The WAL that it refused to discard is on the primary by now, or an operator has allowed discarding it. */
    static void clearKeptWal(StepContext step) {
        if (step.persisted.stored().kept().isPresent()) {
            step.persisted = step.persisted.with(
                    Optional.empty(), step.persisted.stored().rebuilds());
        }
    }

    static void waiverChanged(StepContext step, Optional<Waiver> next) {
        step.persisted = step.persisted.withWaiver(next);
    }
}
