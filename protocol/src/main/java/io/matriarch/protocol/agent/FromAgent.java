package io.matriarch.protocol.agent;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.drain.Reconnection;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import java.util.Optional;

/** The messages from an agent. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = FromAgent.Welcome.class, name = "welcome"),
    @JsonSubTypes.Type(value = FromAgent.Reported.class, name = "report"),
    @JsonSubTypes.Type(value = FromAgent.StaleEpoch.class, name = "stale-epoch"),
    @JsonSubTypes.Type(value = FromAgent.Upgrade.class, name = "upgrade"),
    @JsonSubTypes.Type(value = FromAgent.Linked.class, name = "linked"),
    @JsonSubTypes.Type(value = FromAgent.Rejected.class, name = "rejected"),
    @JsonSubTypes.Type(value = FromAgent.Requested.class, name = "requested"),
    @JsonSubTypes.Type(value = FromAgent.DriftFound.class, name = "drift-found"),
    @JsonSubTypes.Type(value = FromAgent.CatalogRead.class, name = "catalog"),
    @JsonSubTypes.Type(value = FromAgent.Reconnected.class, name = "reconnected"),
    @JsonSubTypes.Type(value = FromAgent.AssignmentRequested.class, name = "assignment-requested")
})
public sealed interface FromAgent {

    /** Answer to {@link ToAgent.Hello}; {@code build} is the hash of the agent's jar. */
    record Welcome(int protocolVersion, String build, InstanceId instance, long processId) implements FromAgent {}

    /** The node's present state; sent on every change, on request, and at least once a second. */
    record Reported(AgentReport report) implements FromAgent {}

    /** A message of a lower epoch than the agent has accepted was refused. */
    record StaleEpoch(Epoch offered, Epoch accepted) implements FromAgent {}

    /** A primary that hears nothing asks whether the orchestrator is reachable; answered by {@link ToAgent.Assign}. */
    record AssignmentRequested() implements FromAgent {}

    /** About a major upgrade. */
    record Upgrade(UpgradeMessage message) implements FromAgent {}

    /** About a logical link. */
    record Linked(LinkReport report) implements FromAgent {}

    /** A message was not understood or work was refused, and why. */
    record Rejected(Optional<OperationId> operation, String reason) implements FromAgent {}

    /**
     * A client of the REST port asks for something; answered by {@link ToAgent.Replied}. Sent only with a {@code PatroniApi}, which
     * orchestrators of earlier releases never issue.
     *
     * @param client its IP address
     */
    record Requested(long number, RestRequest request, Optional<String> client) implements FromAgent {}

    /** Answer to {@link ToAgent.FindDrift}. */
    record DriftFound(long question, DriftReport drift) implements FromAgent {}

    /** Answer to {@link ToAgent.Reconnect}. */
    record Reconnected(long question, Reconnection answer) implements FromAgent {}

    /** Answer to {@link ToAgent.ReadCatalog}. */
    record CatalogRead(long question, BackupCatalog catalog) implements FromAgent {}
}
