package io.matriarch.protocol.event;

import io.matriarch.protocol.cluster.LogPosition;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;

/**
 * The next {@code events} events were decided by an agent while no orchestrator held the decider key, and are copied from etcd. Their times
 * are by that agent's clock.
 *
 * @param decider the instance whose agent held the decider key
 * @param through the last entry of the decision log that is now in the journal
 * @param events 0 if the agent held the key and decided nothing
 * @param importedAt when the orchestrator copied them
 * @param at when the agent stored the first of these entries
 */
public record AgentDecisionsImported(
        InstanceId decider, LogPosition through, int events, Instant importedAt, Instant at) implements ClusterEvent {}
