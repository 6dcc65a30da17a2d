package io.matriarch.protocol.site;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;

/**
 * What an agent knows of the pair.
 *
 * @param own the record in its configuration
 * @param servers those of the other site that answer, with this cluster's system identifier
 * @param problems one for each of the others; for one that has never answered, only after several attempts
 * @param lastPrimary the last answer of a primary there
 * @param writable the newest record with which the other site was seen to be writable
 * @param rebuilding whether this standby leader is being rewound or cloned from the other site, so far without a failure other than that of a rewind
 */
@Withers
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record SiteReport(
        SiteRecord own,
        List<PeerServer> servers,
        List<String> problems,
        Optional<PeerServer> lastPrimary,
        Optional<SiteRecord> writable,
        boolean rebuilding)
        implements SiteReportBuilder.With {

    public SiteReport {
        servers = List.copyOf(servers);
        problems = List.copyOf(problems);
    }

    /** The same without what changes all the time. */
    public SiteReport withoutFigures() {
        return with().servers(servers.stream().map(PeerServer::withoutFigures).toList())
                .lastPrimary(lastPrimary.map(PeerServer::withoutFigures))
                .build();
    }
}
