package io.matriarch.core.site;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.site.SiteToken;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** How far the standby site is behind, as seen from either site. */
record SiteLag(SiteView view) {

    /** WAL that the standby site has not replayed; empty while the other site is unreachable. */
    Optional<Long> bytes() {
        var own = view.server(view.leader());
        return view.state().isStandby()
                ? view.peerPrimary()
                        .filter(_ -> view.record().role() != SiteRole.FENCED)
                        .flatMap(
                                primary -> own.flatMap(PostgresReport::replayed).map(primary.position()::bytesAheadOf))
                : view.link()
                        .flatMap(PostgresReport.StandbyLink::replayed)
                        .or(() -> standbys().map(PeerServer::position).max(Comparator.naturalOrder()))
                        .flatMap(replayed ->
                                own.flatMap(PostgresReport::position).map(end -> end.bytesAheadOf(replayed)));
    }

    /** The age of the last commit that it has replayed. The primary's heartbeat write keeps that low in an idle cluster. */
    Optional<Duration> time() {
        return view.state().isStandby()
                ? view.server(view.leader()).flatMap(server -> server.supplies().behind())
                : standbys().flatMap(server -> server.behind().stream()).min(Comparator.naturalOrder());
    }

    private Stream<PeerServer> standbys() {
        return view.peerServers()
                .filter(server -> server.record()
                        .filter(record -> record.role() == SiteRole.STANDBY)
                        .isPresent());
    }

    /** WAL that is known to exist, and that the member to be promoted has not received. */
    long missingBytes() {
        var own = view.server(view.furthest());
        var end = Stream.of(
                        Stream.concat(view.lastPrimaries(), view.peerServers()).map(PeerServer::position),
                        own.flatMap(PostgresReport::replay).flatMap(PostgresReport.Replay::upstreamEnd).stream(),
                        view.state().siteSwitch().flatMap(SiteSwitch::token).map(SiteToken::end).stream())
                .flatMap(all -> all)
                .reduce(Lsn.ZERO, Lsn::max);
        return own.flatMap(PostgresReport::position).map(end::bytesAheadOf).orElse(0L);
    }

    /** A site that has not been rewound yet has a position on its own fork, which says nothing about those. */
    private String laterTimelines() {
        return view.server(view.furthest())
                .flatMap(PostgresReport::timeline)
                .filter(own -> Stream.concat(view.lastPrimaries(), view.peerServers())
                        .anyMatch(server -> server.timeline().compareTo(own) > 0))
                .map(own -> "on timelines after %d, and ".formatted(own.value()))
                .orElse("");
    }

    /** What a promotion without a token loses, for people. */
    String possibleLoss() {
        if (view.record().role() == SiteRole.FENCED) {
            return "all that %s has committed since its promotion".formatted(view.peer());
        }
        return "all that %s has committed %safter %s%s: at least %d bytes of WAL, and there is no upper bound"
                .formatted(
                        view.peer(),
                        laterTimelines(),
                        view.server(view.furthest())
                                .flatMap(PostgresReport::position)
                                .map(Lsn::toString)
                                .orElse("the end of this site's WAL"),
                        time().map(age -> " (the last commit replayed here is of %s)"
                                        .formatted(view.now().minus(age).truncatedTo(ChronoUnit.SECONDS)))
                                .orElse(""),
                        missingBytes());
    }
}
