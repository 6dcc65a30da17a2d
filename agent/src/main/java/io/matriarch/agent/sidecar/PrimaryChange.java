package io.matriarch.agent.sidecar;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;

/**
 * A change of primary that has not ended, as this member's assignment shows it.
 *
 * @param successor empty while the standbys detach. In a switchover the other standbys know only the old primary until that has stopped
 * @param isSwitchover whether the assignment says that a healthy primary hands over
 * @param serverMayWrite whether this member's server may still accept writes
 */
public record PrimaryChange(
        Epoch epoch, Optional<InstanceId> successor, boolean isSwitchover, boolean serverMayWrite) {}
