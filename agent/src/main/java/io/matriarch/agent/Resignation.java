package io.matriarch.agent;

import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import java.util.Optional;

/**
 * The orchestrator replaces a primary that is unavailable. If it cannot reach that agent, the leader key blocks every
 * promotion. So after twice the time that the orchestrator would take, the agent demotes itself: it kills PostgreSQL,
 * releases the key, and does not request it again for one TTL. If no other member is primary by then, it tries again.
 *
 * <p>In quorum mode the key blocks no promotion, and none of this applies.
 */
final class Resignation {

    private Resignation() {}

    /** When the primary will have been unavailable for too long; empty while it serves, or keeps no other from being promoted. */
    static Optional<Long> deadline(Turn turn) {
        return mayBeInTheWay(turn) && !serves(turn) ? Optional.of(moment(turn)) : Optional.empty();
    }

    /**
     * A server that answers while its commits hang waits for its disk. A kill may hang too, and then the whole lease
     * has to expire. So it gets only a little longer than the orchestrator gives it. That holds also after the kill,
     * when it no longer answers.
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

    /** Whether the primary has to demote itself now. */
    static boolean isDue(Turn turn) {
        return turn.server
                .resignsAt()
                .filter(turn::isDue)
                .filter(_ -> standsStill(turn) && isReplaceable(turn))
                .isPresent();
    }

    /**
     * No work that may still succeed is under way; a long recovery or a clean shutdown is such work. A server that
     * refuses its agent may still serve clients, so only unanswered heartbeat writes count.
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
