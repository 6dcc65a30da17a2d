package io.matriarch.core.site;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.wal.Destruction;
import java.util.List;
import java.util.stream.Stream;

/** What a {@code site} command would destroy. */
public final class SiteDestructions {

    private SiteDestructions() {}

    /** @param events those with which the request was accepted */
    public static List<Destruction> of(DecisionContext before, SiteRequest request, List<ClusterEvent> events) {
        var view = new SiteView(before);
        var lost = switch (request) {
            case SiteRequest.Check _ -> unreadySlots(view);
            case SiteRequest.Demote _ -> new SiteChecks(view).missingSlots().map(SiteDestructions::slot);
            case SiteRequest.Promote _ ->
                events.isEmpty()
                        ? Stream.<Destruction>empty()
                        : Stream.concat(unreceivedWal(view, events), unreadySlots(view));
            case SiteRequest.Rejoin _ ->
                Stream.of(new Destruction(
                        Destruction.Kind.WAL,
                        "the commits that %s lacks; their WAL goes to quarantine".formatted(view.peer())));
            case SiteRequest.Refuse _, SiteRequest.Supersede _ -> Stream.<Destruction>empty();
        };
        return lost.toList();
    }

    /** With a token the site catches up first. Only a forced promotion changes the leader at once. */
    private static Stream<Destruction> unreceivedWal(SiteView view, List<ClusterEvent> events) {
        return events.stream().anyMatch(FailoverStarted.class::isInstance)
                ? Stream.of(new Destruction(Destruction.Kind.WAL, new SiteLag(view).possibleLoss()))
                : Stream.empty();
    }

    private static Stream<Destruction> unreadySlots(SiteView view) {
        return view.server(view.leader()).stream()
                .flatMap(server -> server.userSlots().unready().keySet().stream())
                .map(SiteDestructions::slot);
    }

    private static Destruction slot(String name) {
        return new Destruction(
                Destruction.Kind.SLOT, "replication slot %s, which is not ready at the standby site".formatted(name));
    }
}
