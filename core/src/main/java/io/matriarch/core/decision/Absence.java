package io.matriarch.core.decision;

import io.matriarch.core.observation.Contact;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Why a command does not wait for a member. It only ends waits: no decision about the cluster rests on it. */
public enum Absence {
    /** It has been unreachable for too long. */
    LOST,
    /** The same, and it has never joined. */
    UNBUILT,
    /** It is kept stopped while its host is out of service. */
    DRAINED;

    /** For an agent whose host answers: it may only be slow, or being replaced. */
    private static final Duration FOR_AGENT = Duration.ofSeconds(60);

    /** From its declaration, for a new host that has never answered. */
    private static final Duration FOR_BOOT = Duration.ofMinutes(2);

    /** An apply is noted a moment after the members that it declares. */
    private static final Duration SAME_APPLY = Duration.ofSeconds(5);

    public static Optional<Absence> of(DecisionContext context, InstanceState member) {
        // A primary without a successor goes on serving on a drained host.
        if (member.hostOrNone().phase().keepsStopped() && !context.state().isLedBy(member.id())) {
            return Optional.of(DRAINED);
        }
        return isGone(context, member) && !mayBeBooting(context, member)
                ? Optional.of(member.membership() == Membership.EXPECTED ? UNBUILT : LOST)
                : Optional.empty();
    }

    public static boolean isLost(DecisionContext context, InstanceId id) {
        return context.state()
                .instance(id)
                .filter(member -> isGone(context, member))
                .isPresent();
    }

    /**
     * Whether that member has been absent since before {@code began}, so that its absence is no passing fault of an operation. A drain
     * counts only if it does not end by itself.
     */
    public static boolean precedes(DecisionContext context, InstanceState member, Instant began) {
        return of(context, member)
                .filter(why -> why == DRAINED
                        ? member.hostOrNone()
                                .work()
                                .filter(HostWork::awaitsOperator)
                                .isPresent()
                        : !context.observed()
                                .node(member.id())
                                .contact()
                                .since()
                                .isAfter(began))
                .isPresent();
    }

    /** Says so if the primary is lost, and no failover has replaced it within {@code pg_rto}. */
    public static Optional<String> ofPrimary(DecisionContext context) {
        return context.state()
                .leader()
                .map(Leadership::instance)
                .filter(id -> isLost(context, id))
                .map("the primary %s is unreachable, and has not been replaced"::formatted);
    }

    /** The apply that declares a new host waits for it until its timeout. A later one waits only while the host is very new. */
    private static boolean mayBeBooting(DecisionContext context, InstanceState member) {
        var isOfAnEarlierApply = context.observed()
                .applied()
                .filter(last -> last.at().isAfter(member.since().plus(SAME_APPLY)))
                .isPresent();
        return member.membership() == Membership.EXPECTED
                && context.observed().node(member.id()).report().isEmpty()
                && (!isOfAnEarlierApply || context.now().isBefore(member.since().plus(FOR_BOOT)));
    }

    /** An agent that this orchestrator has never heard may only be waiting for its turn to be connected or installed. */
    private static boolean isGone(DecisionContext context, InstanceState member) {
        var state = context.state();
        var id = member.id();
        var node = context.observed().node(id);
        if (!(node.contact() instanceof Contact.Detached gone)
                || (node.report().isEmpty() && node.isBeingInstalled())
                || (gone.hostAnswers() && !context.isUnreachableFor(id, FOR_AGENT))) {
            return false;
        }
        var isMissed = node.report().isPresent() || node.hasFailedLogin();
        return state.isLedBy(id)
                ? (isMissed || state.suspicion().isPresent())
                        && state.change().isEmpty()
                        && context.isUnreachableFor(id, state.settings().rto())
                : (isMissed || member.membership() == Membership.LOST) && context.isLost(id);
    }
}
