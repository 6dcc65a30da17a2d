package io.matriarch.protocol.event;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.upgrade.StepResult;
import java.time.Instant;

/** An agent has answered a step of a major upgrade. */
public record MajorUpgradeStepEnded(OperationId operation, InstanceId instance, StepResult result, Instant at)
        implements ClusterEvent {}
