package io.matriarch.agent.rules;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.PostgresReport;
import java.util.List;
import java.util.stream.Stream;

/**
 * What an agent does during {@code pause --hands-off}: it watches and reports, and keeps the leader key. A1 still holds, so a server that accepts
 * writes without that key is frozen or killed.
 */
final class HandsOff {

    private HandsOff() {}

    /** Replaces every step towards the assignment. */
    static void pursue(StepContext step) {
        if (step.persisted.assignment().orElse(null) instanceof Assignment.Lead lead
                && LeaseRules.isHeldFor(step, lead)
                && maintainsSet(step, lead)) {
            SyncStandbyRules.pursue(step, lead);
        }
        AgentDecider.inspectStopped(step);
    }

    /** Otherwise a standby that the operator stops would hold all commits. */
    private static boolean maintainsSet(StepContext step, Assignment.Lead lead) {
        return lead.quorum().flatMap(Assignment.Quorum::inPause).isPresent()
                && step.server.isUp()
                && step.server.lastPoll().isWritable();
    }

    /** Whether a server that has exited is taken as stopped, without killing what works in its data directory: that may be pg_ctl restart. */
    static boolean sparesProcesses(StepContext step) {
        return step.config.keepsHandsOff()
                && step.work.isIdle()
                && !step.server.deadline().isFrozen();
    }

    /** Whether a server that was started by hand may run without the leader key. */
    static boolean allowsStartOf(StepContext step, PostgresReport started) {
        return step.config.keepsHandsOff()
                && started.role()
                        .filter(role -> role == PostgresReport.ServerRole.STANDBY)
                        .isPresent();
    }

    /** The pause is over, and anything may have been changed meanwhile. */
    static void end(StepContext step) {
        ServerTasks.requestReconfigure(step);
        RejoinProgress.reset(step);
        SyncStandbyRules.forgetApplied(step);
        ServerViewUpdater.changedByHand(step);
    }

    /** The conditions for a report. They confirm the pause once no work that changes the server is under way. */
    static List<Condition> reportedConditions(StepContext step, boolean atWork) {
        return step.config.keepsHandsOff() && !atWork
                ? Stream.concat(
                                Stream.of(Condition.of(Condition.Code.HANDS_OFF, AgentReport.HANDS_OFF)),
                                step.conditions.stream())
                        .toList()
                : step.conditions;
    }
}
