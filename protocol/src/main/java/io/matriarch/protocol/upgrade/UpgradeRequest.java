package io.matriarch.protocol.upgrade;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;

/** What an operator asks about a major upgrade. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "action")
@JsonSubTypes({
    @JsonSubTypes.Type(value = UpgradeRequest.Start.class, name = "start"),
    @JsonSubTypes.Type(value = UpgradeRequest.Confirm.class, name = "confirm"),
    @JsonSubTypes.Type(value = UpgradeRequest.Rollback.class, name = "rollback")
})
public sealed interface UpgradeRequest {

    /**
     * Upgrade to the major version {@code to}.
     *
     * @param fallback the standby to keep on the old version; chosen when absent
     * @param noFallback keep none
     */
    record Start(
            int to,
            Optional<InstanceId> fallback,
            boolean noFallback,
            boolean dryRun,
            boolean dropSlots,
            UpgradeConsent consent)
            implements UpgradeRequest {}

    /** Upgrade the fallback too, which rules out a rollback. */
    record Confirm() implements UpgradeRequest {}

    /**
     * Promote the fallback; all writes since the upgrade are lost, unless it is reversible.
     *
     * @param force for a reversible upgrade: accepts the loss of what has not arrived at the fallback
     */
    record Rollback(boolean force) implements UpgradeRequest {}
}
