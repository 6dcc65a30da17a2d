package io.matriarch.orchestrator.risk;

import io.matriarch.core.site.SiteStatus;
import io.matriarch.protocol.id.ClusterName;
import java.util.Optional;

/** Findings about the other site. */
final class SiteRisk {

    private SiteRisk() {}

    static Optional<Risk.Finding> of(ClusterName cluster, SiteStatus site) {
        return switch (site.record().role()) {
            case WRITABLE ->
                site.peerPrimary()
                        .map(primary -> Risk.Finding.critical(
                                "two-writable-sites",
                                "%s accepts writes too, on %s; the commits of one site will be lost"
                                        .formatted(site.peer(), primary)))
                        .or(() -> ofLink(site));
            case STANDBY -> ofLink(site);
            case DEMOTED ->
                site.peerPrimary().isPresent()
                        ? ofLink(site)
                        : Optional.of(Risk.Finding.critical(
                                "site-demoted",
                                "this site has issued a token, and sees no primary at %s; see `matriarch operations %s`"
                                        .formatted(site.peer(), cluster)));
            case FENCED ->
                Optional.of(Risk.Finding.critical(
                        "site-fenced",
                        "%s has been promoted, and has no standby site until you run `matriarch site rejoin %s`"
                                .formatted(site.peer(), cluster)));
        };
    }

    private static Optional<Risk.Finding> ofLink(SiteStatus site) {
        return site.streaming()
                ? Optional.empty()
                : Optional.of(Risk.Finding.warning(
                        "site-link-broken",
                        "no WAL is streamed between this cluster and %s%s"
                                .formatted(
                                        site.peer(),
                                        site.problems().isEmpty() ? "" : ": " + String.join(", ", site.problems()))));
    }
}
