package io.matriarch.agent;

import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import java.time.Duration;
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

    /** Keeps in mind since when the leader has served nobody. */
    static void watch(Turn turn) {
        var since = turn.server.uselessSince();
        var useless = mayBeInTheWay(turn) && !serves(turn);
        if (useless != since.isPresent()) {
            turn.server = turn.server.with(d -> d.uselessSince = useless ? Optional.of(turn.now) : Optional.empty());
        }
    }

    private static boolean mayBeInTheWay(Turn turn) {
        return turn.hasLed()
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
                .uselessSince()
                .filter(since -> turn.isDue(since + patience(turn).toNanos()))
                .filter(_ -> standsStill(turn) && isReplaceable(turn))
                .isPresent();
    }

    /** A server that answers while its commits hang waits for its disk. It cannot end either, so a whole lease has to run out after this. */
    private static Duration patience(Turn turn) {
        var waitsForItsDisk = turn.server.seen().isWritable() && Singing.commitsHang(turn);
        return turn.timings().restart().multipliedBy(waitsForItsDisk ? 1 : 2);
    }

    /**
     * Nothing is being done that may end well: to recover much WAL takes long, and so does an orderly shutdown. A server that refuses its agent
     * may serve others all the same; one that hangs leaves its agent's own commits without an answer.
     */
    private static boolean standsStill(Turn turn) {
        return turn.errands.isEmpty() && (turn.server.isUp() ? Singing.commitsHang(turn) : turn.duty.isIdle());
    }

    private static boolean isReplaceable(Turn turn) {
        return turn.config.paused().filter(paused -> paused).isEmpty()
                && turn.config.members().stream()
                        .filter(member -> !member.instance().equals(turn.config.instance()))
                        .anyMatch(Member::mayLead);
    }
}
