package io.matriarch.core.site;

import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteReport;
import io.matriarch.protocol.site.SiteRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A pair as one of its clusters sees it.
 *
 * @param peerRecord absent while no server of the other site shows one
 * @param streaming whether the standby site streams from the writable one
 * @param refusal why this cluster would not take part in a planned switch now
 * @param plan what such a switch changes for it
 * @param problems why its leader cannot log in to hosts of the other site
 */
public record SiteStatus(
        ClusterName peer,
        SiteRecord record,
        Optional<SiteRecord> peerRecord,
        Optional<NodeAddress> peerPrimary,
        boolean streaming,
        Optional<Long> lagBytes,
        Optional<Duration> lag,
        Optional<String> refusal,
        List<String> plan,
        List<String> problems) {

    public SiteStatus {
        plan = List.copyOf(plan);
        problems = List.copyOf(problems);
    }

    /** Empty for a cluster that belongs to no pair, or is being built. */
    public static Optional<SiteStatus> of(DecisionContext context, CommandDecider decider) {
        var view = new SiteView(context);
        var state = context.state();
        return view.pair().filter(_ -> state.leader().isPresent()).map(pair -> {
            var request = state.isStandby() ? new SiteRequest.Check(false) : new SiteRequest.Demote(false, false);
            var decision = decider.decide(context, new ClusterCommand.Site(request, true));
            var lag = new SiteLag(view);
            return new SiteStatus(
                    pair.peer(),
                    view.record(),
                    view.peerRecord(),
                    view.peerPrimary().map(PeerServer::address),
                    state.isStandby() ? view.follows() : view.link().isPresent(),
                    lag.bytes(),
                    lag.time(),
                    decision instanceof Decision.Refused(var refusal)
                            ? Optional.of(refusal.sentence())
                            : Optional.empty(),
                    new SiteChecks(view).plan(),
                    view.report(view.leader())
                            .flatMap(AgentReport::site)
                            .map(SiteReport::problems)
                            .orElse(List.of()));
        });
    }
}
