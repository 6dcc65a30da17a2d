package io.matriarch.agent;

import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import java.util.Optional;

/**
 * A leader that serves nobody is replaced by the orchestrator. If that cannot reach it, the leader key keeps all others from leading; so after
 * twice as long as the orchestrator would take, the agent makes room by itself: what is left of PostgreSQL is killed, the key is given back, and
 * for as long as a lease lasts it is not asked for again. If nobody leads by then, this one tries again.
 *
 * <p>Where standbys acknowledge writes (durability mode quorum) the key keeps nobody from leading, and nothing of this is done.
 */
final class Resignation {

    private Resignation() {}

    /** When the primary will have been unavailable for too long; empty while it serves, or keeps no other from being promoted. */
    static Optional<Long> deadline(Turn turn) {
        return mayBeInTheWay(turn) && !serves(turn) ? Optional.of(moment(turn)) : Optional.empty();
    }

    /**
     * A server that answers while its commits hang waits for its disk. It may not end either, and then a whole lease has to run out: so it
     * has only a little longer than the orchestrator gives it. That holds also once it was killed, and answers no more.
     */
    private static long moment(Turn turn) {
        long moment = turn.server
                .resignsAt()
                .orElse(turn.now + 2 * turn.timings().restart().toNanos());
        var waitsForItsDisk = turn.server.seen().isWritable() && isHung(turn);
        return waitsForItsDisk && !turn.hasCome(moment) ? turn.now : moment;
    }

    private static boolean isHung(Turn turn) {
        return Singing.commitsHangFor(
                turn, turn.timings().stall().plus(turn.timings().silence()));
    }

    private static boolean mayBeInTheWay(Turn turn) {
        return turn.hasLed()
                && !turn.server.deadline().isFrozen()
                && !turn.config.keepsHandsOff()
                && turn.pledge
                        .assignment()
                        .filter(goal ->
                                goal instanceof Lead lead && lead.quorum().isEmpty())
                        .isPresent();
    }

    private static boolean serves(Turn turn) {
        var seen = turn.server.seen();
        return seen.state() == ServerState.RUNNING
                && !turn.server.doomed()
                && (StandbyLeading.isTo(turn) || (seen.isWritable() && !Singing.commitsHang(turn)));
    }

    /** Whether it is to make room now. */
    static boolean isDue(Turn turn) {
        return turn.server
                .resignsAt()
                .filter(turn::isDue)
                .filter(_ -> standsStill(turn) && isReplaceable(turn))
                .isPresent();
    }

    /**
     * Nothing is being done that may end well: to recover much WAL takes long, and so does an orderly shutdown. A server that refuses its agent
     * may serve others all the same; one that hangs leaves its agent's own commits without an answer.
     */
    private static boolean standsStill(Turn turn) {
        return turn.errands.isEmpty() && (turn.server.isUp() ? isHung(turn) : turn.duty.isIdle());
    }

    private static boolean isReplaceable(Turn turn) {
        return turn.config.paused().filter(paused -> paused).isEmpty()
                && turn.config.members().stream()
                        .filter(member -> !member.instance().equals(turn.config.instance()))
                        .anyMatch(Member::mayLead);
    }
}
