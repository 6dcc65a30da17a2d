package io.matriarch.protocol.upgrade;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.util.List;
import java.util.Optional;

/** What an orchestrator and agents say about a major upgrade. Any of them may be lost or repeated. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = UpgradeMessage.Order.class, name = "order"),
    @JsonSubTypes.Type(value = UpgradeMessage.Answer.class, name = "answer"),
    @JsonSubTypes.Type(value = UpgradeMessage.Fetch.class, name = "fetch"),
    @JsonSubTypes.Type(value = UpgradeMessage.Chunk.class, name = "chunk")
})
public sealed interface UpgradeMessage {

    /** The operation that started the upgrade. */
    OperationId upgrade();

    /**
     * Run this step. Repeated until it is answered.
     *
     * @param epoch in which the agent has to keep PostgreSQL stopped, if the step needs that
     * @param upgraded once pg_upgrade has succeeded on the primary
     */
    record Order(
            OperationId upgrade,
            Epoch epoch,
            UpgradeStep step,
            int from,
            int to,
            Optional<UpgradedData> upgraded,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UpgradeConsent> consent)
            implements UpgradeMessage {

        public boolean reversible() {
            return consent.flatMap(UpgradeConsent::reversible).isPresent();
        }

        public List<String> trustedRoles() {
            return consent.orElse(UpgradeConsent.NONE).trusted();
        }
    }

    /** The step has ended. */
    record Answer(OperationId upgrade, StepResult result) implements UpgradeMessage {}

    /** A standby asks for the archive of new files from {@code offset} on; the orchestrator passes it to the instance that has it. */
    record Fetch(OperationId upgrade, InstanceId by, long offset) implements UpgradeMessage {}

    /** Part of that archive; empty if the archive cannot be read. */
    record Chunk(OperationId upgrade, InstanceId to, long offset, String base64) implements UpgradeMessage {

        /** The archive contains pg_authid. */
        @Override
        public String toString() {
            return "Chunk[upgrade=%s, to=%s, offset=%s]".formatted(upgrade, to, offset);
        }
    }
}
