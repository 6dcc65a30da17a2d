package io.matriarch.agent.rules;

import io.matriarch.protocol.agent.Assignment.Lead;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.util.Optional;

/**
 * The orchestrator replaces a primary that is unavailable. If it cannot reach that agent, the leader key blocks every
 * promotion. So after twice the time that the orchestrator would take, the agent demotes itself: it kills PostgreSQL,
 * releases the key, and does not request it again for one TTL. If no other member is primary by then, it tries again.
 *
 * <p>In quorum mode the key blocks no promotion, and none of this applies.
 */
final class SelfDemotion {

    private SelfDemotion() {}

    /** When the primary will have been unavailable for too long; empty while it serves, or keeps no other from being promoted. */
    static Optional<Long> deadline(StepContext step) {
        return mayBlockFailover(step) && !serves(step) ? Optional.of(moment(step)) : Optional.empty();
    }

    /**
     * A server that answers while its commits hang waits for its disk. A kill may hang too, and then the whole lease
     * has to expire. So it gets only a little longer than the orchestrator gives it. That holds also after the kill,
     * when it no longer answers.
     */
    private static long moment(StepContext step) {
        long moment = step.server
                .demotesAt()
                .orElse(step.now + 2 * step.timings().restart().toNanos());
        var waitsForItsDisk = step.server.lastPoll().isWritable() && isHung(step);
        return waitsForItsDisk && !step.hasCome(moment) ? step.now : moment;
    }

    private static boolean isHung(StepContext step) {
        return Heartbeat.commitsHangFor(
                step, step.timings().stall().plus(step.timings().silence()));
    }

    private static boolean mayBlockFailover(StepContext step) {
        return step.hasLed()
                && !step.server.deadline().isFrozen()
                && !step.config.keepsHandsOff()
                && step.persisted
                        .assignment()
                        .filter(goal ->
                                goal instanceof Lead lead && lead.quorum().isEmpty())
                        .isPresent();
    }

    private static boolean serves(StepContext step) {
        var seen = step.server.lastPoll();
        return seen.state() == ServerState.RUNNING
                && !step.server.mustKill()
                && (StandbyLeading.isAssigned(step) || (seen.isWritable() && !Heartbeat.commitsHang(step)));
    }

    /** Whether the primary has to demote itself now. */
    static boolean isDue(StepContext step) {
        return step.server
                .demotesAt()
                .filter(step::isDue)
                .filter(_ -> isStalled(step) && isReplaceable(step))
                .isPresent();
    }

    /**
     * No work that may still succeed is under way; a long recovery or a clean shutdown is such work. A server that
     * refuses its agent may still serve clients, so only unanswered heartbeat writes count.
     */
    private static boolean isStalled(StepContext step) {
        return step.tasks.isEmpty() && (step.server.isUp() ? isHung(step) : step.work.isIdle());
    }

    private static boolean isReplaceable(StepContext step) {
        return step.config.paused().filter(paused -> paused).isEmpty()
                && step.config.members().stream()
                        .filter(member -> !member.instance().equals(step.config.instance()))
                        .anyMatch(Member::mayBePromoted);
    }
}
