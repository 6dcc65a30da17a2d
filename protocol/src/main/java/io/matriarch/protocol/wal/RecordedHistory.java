package io.matriarch.protocol.wal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.util.Optional;

/**
 * What the journal says of the cluster's WAL.
 *
 * @param timeline the primary's; 1 in a standby cluster
 * @param reliedOn the position on which the decision to promote it relied; stored, and read by no decision
 * @param replaces the system of another major version whose data a restore has given up
 * @param givenUp absent before the system is known, and in what 0.3.0 has stored
 * @param standbyCluster whether what its upstream has given up counts too
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record RecordedHistory(
        Timeline timeline,
        Optional<Lsn> reliedOn,
        Optional<SystemIdentifier> replaces,
        Optional<DiscardableWal> givenUp,
        Optional<Boolean> standbyCluster) {

    public static RecordedHistory ofStandbyCluster(Optional<DiscardableWal> givenUp) {
        return new RecordedHistory(new Timeline(1), Optional.empty(), Optional.empty(), givenUp, Optional.of(true));
    }

    public boolean followsUpstream() {
        return standbyCluster.orElse(false);
    }
}
