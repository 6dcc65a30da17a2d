package io.matriarch.core.site;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.site.SiteSwitch.Phase;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;

/** What one cluster of an installation tells the other. It follows from the state, so a restarted orchestrator says it again. */
public final class SiteMessages {

    private SiteMessages() {}

    /** To be repeated until it is {@link #isFinal answered for good}. */
    public static Optional<SiteRequest> due(ClusterState state) {
        var record = SiteRecord.of(state.settings());
        if (record.supersedes(0)) {
            return state.system().map(system -> new SiteRequest.Supersede(system, record));
        }
        var token = record.token()
                .filter(_ -> state.siteSwitch().filter(SiteSwitch::coordinated).isPresent());
        return state.siteSwitchIn(Phase.DEMOTED)
                .flatMap(_ -> token)
                .<SiteRequest>map(_ -> new SiteRequest.Promote(token, SiteRequest.Force.NEVER))
                .or(() -> state.siteSwitchIn(Phase.WITHDRAWING)
                        .flatMap(_ -> token)
                        .map(SiteRequest.Refuse::new));
    }

    public static boolean isFinal(CommandAnswer answer) {
        return !(answer instanceof CommandAnswer.Refused(var refusal)
                && (refusal instanceof Refusal.NotReady || refusal instanceof Refusal.Busy));
    }

    /** The events that follow from the final answer to the message that is due. */
    public static List<ClusterEvent> answered(DecisionContext context, CommandAnswer answer) {
        var view = new SiteView(context);
        var steps = new SiteSteps(view);
        var next = switch (answer) {
            case CommandAnswer.Accepted _ ->
                context.state()
                        .siteSwitchIn(Phase.WITHDRAWING)
                        .map(running -> steps.resume(running, view.peer() + " has refused the token"));
            case CommandAnswer.Refused(var refusal) ->
                context.state().siteSwitchIn(Phase.DEMOTED).map(running -> steps.withdraw(running, refusal.sentence()));
        };
        return next.stream().toList();
    }
}
