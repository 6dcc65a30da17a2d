package io.matriarch.agent;

import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.internal.condition.Condition;
import java.util.List;
import java.util.stream.Stream;

/**
 * What an agent does during {@code pause --hands-off}: it watches and reports, and keeps the leader key. A1 still holds, so a server that accepts
 * writes without that key is frozen or killed.
 */
final class HandsOff {

    private HandsOff() {}

    /** Replaces every step towards the assignment. */
    static void pursue(Turn turn) {
        if (turn.pledge.assignment().orElse(null) instanceof Assignment.Lead lead
                && LeaseKeeping.isHeldFor(turn, lead)
                && maintainsSet(turn, lead)) {
            Acknowledgements.pursue(turn, lead);
        }
        AgentDecider.describe(turn);
    }

    /** Otherwise a standby that the operator stops would hold all commits. */
    private static boolean maintainsSet(Turn turn, Assignment.Lead lead) {
        return lead.quorum().flatMap(Assignment.Quorum::inPause).isPresent()
                && turn.server.isUp()
                && turn.server.seen().isWritable();
    }

    /** Whether a server that has exited is taken as stopped, without killing what works in its data directory: that may be pg_ctl restart. */
    static boolean sparesProcesses(Turn turn) {
        return turn.config.keepsHandsOff()
                && turn.duty.isIdle()
                && !turn.server.deadline().isFrozen();
    }

    /** Whether a server that was started by hand may run without the leader key. */
    static boolean allowsStartOf(Turn turn, PostgresReport started) {
        return turn.config.keepsHandsOff()
                && started.role()
                        .filter(role -> role == PostgresReport.ServerRole.STANDBY)
                        .isPresent();
    }

    /** The pause is over, and anything may have been changed meanwhile. */
    static void end(Turn turn) {
        ServerTasks.requestReconfigure(turn);
        RepairProgress.reset(turn);
        Acknowledgements.forgetApplied(turn);
        ServerNews.changedByHand(turn);
    }

    /** The conditions for a report. They confirm the pause once no work that changes the server is under way. */
    static List<Condition> told(Turn turn, boolean atWork) {
        return turn.config.keepsHandsOff() && !atWork
                ? Stream.concat(
                                Stream.of(Condition.of(Condition.Code.HANDS_OFF, AgentReport.HANDS_OFF)),
                                turn.conditions.stream())
                        .toList()
                : turn.conditions;
    }
}
