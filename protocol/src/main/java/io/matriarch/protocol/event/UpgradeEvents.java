package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradePlan;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The events of a major upgrade. */
public interface UpgradeEvents {

    /** A major upgrade, or its rehearsal alone, begins with a check on every member. */
    record MajorUpgradeStarted(OperationId operation, UpgradePlan plan, Instant at) implements ClusterEvent {}

    /** An agent has answered a step of a major upgrade. */
    record MajorUpgradeStepEnded(OperationId operation, InstanceId instance, StepResult result, Instant at)
            implements ClusterEvent {}

    /**
     * A major upgrade has entered {@code phase}, or goes on in it with other orders.
     *
     * @param operation the upgrade, its confirmation or its rollback
     * @param epoch the cluster's epoch from now on
     * @param held all instances whose PostgreSQL is to be stopped from now on
     * @param orders all steps that are outstanding from now on
     * @param summary a description of what happens next
     * @param endOfWal where the WAL of the old version ends, once the primary has stopped
     * @param failure why the upgrade is aborted, or what has gone wrong after it; where a primary is about to start, the
     *     commits that it lacks
     * @param primary the primary from now on, and its data
     * @param clonesDiffering true if, at the abort that {@code failure} describes, other standbys have confirmed the
     *     primary's files, so those that differ are cloned
     */
    record MajorUpgradeAdvanced(
            OperationId operation,
            UpgradePhase phase,
            Epoch epoch,
            SortedSet<InstanceId> held,
            SortedMap<InstanceId, UpgradeStep> orders,
            String summary,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Lsn> endOfWal,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> failure,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Primary> primary,
            Instant at,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> clonesDiffering)
            implements ClusterEvent {

        public MajorUpgradeAdvanced {
            held = Collections.unmodifiableSortedSet(new TreeSet<>(held));
            orders = Collections.unmodifiableSortedMap(new TreeMap<>(orders));
        }

        /** @param version the major version of its data */
        public record Primary(InstanceId instance, SystemIdentifier system, int version, Timeline timeline) {}
    }

    /** A major upgrade, its confirmation or its rollback has ended, as {@code summary} says. */
    record MajorUpgradeEnded(OperationId operation, boolean succeeded, String summary, Instant at)
            implements ClusterEvent {}
}
