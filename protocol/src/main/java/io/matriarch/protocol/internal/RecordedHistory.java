package io.matriarch.protocol.internal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.util.Optional;

/**
 * The WAL that the primary must have, by the journal. No member discards any of it to follow that primary.
 *
 * @param timeline the primary's; no decision has given up anything on it
 * @param reliedOn the position on which the decision to promote it relied; absent after a bootstrap, a restore or an adoption
 * @param replaces the system of another major version whose data a restore has given up
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record RecordedHistory(Timeline timeline, Optional<Lsn> reliedOn, Optional<SystemIdentifier> replaces) {}
