package io.matriarch.agent;

import io.matriarch.agent.internal.deadman.Waiver;
import io.matriarch.protocol.agent.AgentReport.Outcome;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.internal.Rebuild;
import io.matriarch.protocol.internal.discard.LastLeader;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Decides what belongs in the agent state file ({@link Pledge}). {@link Reporting#save} writes it. */
final class PersistentState {

    /** An orchestrator that was away finds this many in the reports. */
    private static final int MOST_REBUILDS = 8;

    /** No decision that names a position can have known of such a start. */
    private static final Lsn UNKNOWN_END = new Lsn(Long.MAX_VALUE);

    private PersistentState() {}

    static void accept(Turn turn, Assignment assignment) {
        turn.pledge = turn.pledge.accept(assignment);
        var leader = assignment instanceof Assignment.Follow follow ? follow.leader() : turn.config.instance();
        var before = turn.pledge.stored().lastLeader();
        var history = turn.pledge.history().orElse(null);
        if (history == null || history.givenUp().isEmpty()) {
            return;
        }
        var last = new LastLeader(
                leader,
                assignment.epoch(),
                !history.followsUpstream(),
                history.followsUpstream() ? before.flatMap(LastLeader::ownTimeline) : Optional.of(history.timeline()),
                history.givenUp().get(),
                before.filter(known -> !turn.isToLead() || known.ownTimeline().equals(Optional.of(history.timeline())))
                        .flatMap(LastLeader::unconfirmedFrom));
        if (history.followsUpstream()
                && before.filter(known -> !known.givenUp().equals(last.givenUp()))
                        .isPresent()) {
            // It may have refused a rewind before it heard of a site rejoin.
            keepsNothing(turn);
        }
        if (!before.equals(Optional.of(last))) {
            remember(turn, _ -> Optional.of(last));
        }
    }

    /** @param etcdWasEmpty whether it could not have refused a stale epoch */
    static void tookKey(Turn turn, boolean etcdWasEmpty) {
        var from = turn.pledge.stored().lastLeader().flatMap(LastLeader::unconfirmedFrom);
        if (turn.server.data().isPresent() && (etcdWasEmpty || from.equals(Optional.of(UNKNOWN_END)))) {
            etcdForgotItsEpoch(turn);
        }
    }

    /** A primary that runs under a valid proof has not been replaced. */
    static void etcdForgotItsEpoch(Turn turn) {
        if (!turn.server.isUp() || WriteDeadline.hasOutlivedItsProof(turn)) {
            var end = turn.server.endOfWal().orElse(UNKNOWN_END);
            remember(turn, last -> last.map(known -> known.writable() ? known.unconfirmed(end) : known));
        }
    }

    /** Its upstream has all that it wrote. */
    static void streams(Turn turn) {
        if (turn.pledge
                .stored()
                .lastLeader()
                .flatMap(LastLeader::unconfirmedFrom)
                .isPresent()) {
            remember(turn, last -> last.map(LastLeader::confirmed));
        }
    }

    static void cloned(Turn turn) {
        remember(turn, last -> last.map(LastLeader::cloned));
    }

    static void dataDeleted(Turn turn) {
        remember(turn, _ -> Optional.empty());
    }

    private static void remember(Turn turn, UnaryOperator<Optional<LastLeader>> change) {
        var stored = turn.pledge.stored();
        turn.pledge = turn.pledge.with(stored.kept(), stored.rebuilds(), change.apply(stored.lastLeader()));
    }

    /** The task is not run again, also not by a restarted agent. */
    static void taskEnded(Turn turn, Outcome outcome) {
        turn.pledge = turn.pledge.withOutcome(outcome);
    }

    /** A failsafe request was acknowledged: a restarted agent must not acquire the leader key for {@code binds} either. */
    static void failsafeAcknowledged(Turn turn, Duration binds) {
        turn.pledge = turn.pledge.abstaining(binds);
    }

    static void failsafeEnded(Turn turn) {
        turn.pledge = turn.pledge.abstainingNoMore();
    }

    /** The file names the lease that is held, so that a restarted agent can resume it. */
    static void copyLease(Turn turn) {
        var held = turn.holding.handle();
        if (!held.equals(turn.pledge.lease())) {
            turn.pledge = held.isPresent() ? turn.pledge.withLease(held.get()) : turn.pledge.withoutLease();
        }
    }

    static void recorded(Turn turn, Rebuild rebuild) {
        var stored = turn.pledge.stored();
        var all = Stream.concat(stored.rebuilds().stream(), Stream.of(rebuild))
                .skip(Math.max(0, stored.rebuilds().size() + 1 - MOST_REBUILDS))
                .toList();
        turn.pledge = turn.pledge.with(rebuild.method() == Rebuild.Method.KEEP ? rebuild.wal() : stored.kept(), all);
    }

    /** The WAL that it refused to discard is on the primary by now, or an operator has allowed discarding it. */
    static void keepsNothing(Turn turn) {
        if (turn.pledge.stored().kept().isPresent()) {
            turn.pledge =
                    turn.pledge.with(Optional.empty(), turn.pledge.stored().rebuilds());
        }
    }

    static void waiverChanged(Turn turn, Optional<Waiver> next) {
        turn.pledge = turn.pledge.withWaiver(next);
    }
}
