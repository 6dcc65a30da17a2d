package io.matriarch.protocol.site;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A server of the other site, as it answers the replication role.
 *
 * @param record absent if its cluster does not name this one as its peer
 * @param poolerPort of the PgBouncer that leads to that server; the next port leads to the leader
 * @param mismatches the reasons against a planned switch to it
 * @param slots the names of its valid replication slots
 * @param position what it has flushed as a primary, or replayed as a standby
 * @param behind the age of the last commit that a standby has replayed
 * @param warnings the differences that do not prevent a switch; absent if there are none
 */
@Withers
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record PeerServer(
        NodeAddress address,
        SystemIdentifier system,
        boolean primary,
        Timeline timeline,
        Optional<SiteRecord> record,
        Optional<Integer> poolerPort,
        Optional<NodeAddress> virtualIp,
        List<String> mismatches,
        List<String> slots,
        Lsn position,
        Optional<Duration> behind,
        Optional<List<String>> warnings)
        implements PeerServerBuilder.With {

    public PeerServer {
        mismatches = List.copyOf(mismatches);
        slots = List.copyOf(slots);
    }

    /** Without warnings. */
    public PeerServer(
            NodeAddress address,
            SystemIdentifier system,
            boolean primary,
            Timeline timeline,
            Optional<SiteRecord> record,
            Optional<Integer> poolerPort,
            Optional<NodeAddress> virtualIp,
            List<String> mismatches,
            List<String> slots,
            Lsn position,
            Optional<Duration> behind) {
        this(
                address,
                system,
                primary,
                timeline,
                record,
                poolerPort,
                virtualIp,
                mismatches,
                slots,
                position,
                behind,
                Optional.empty());
    }

    PeerServer withoutFigures() {
        return with().position(Lsn.ZERO).behind(Optional.empty()).build();
    }
}
