package io.matriarch.protocol.event;

import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.upgrade.UpgradePlan;
import java.time.Instant;

/** A major upgrade, or its rehearsal alone, begins with a check on every member. */
public record MajorUpgradeStarted(OperationId operation, UpgradePlan plan, Instant at) implements ClusterEvent {}
