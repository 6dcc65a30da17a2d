package io.matriarch.protocol.upgrade;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A major upgrade, from its first check until every member has cleaned up.
 *
 * @param id the operation that started it
 * @param operation that one, or the confirmation or rollback that followed
 * @param since when the phase began or was repeated, or the rehearsal ended
 * @param oldSystem the system identifier before the upgrade
 * @param pooler whose pooler holds the clients while the cluster is offline: the last primary that served them
 * @param held the instances whose PostgreSQL is to be stopped
 * @param orders the steps that agents have not answered yet
 * @param results each agent's answer to its last order
 * @param failure why it is aborted, or the first thing that has gone wrong after it
 * @param clonesDiffering true if, at the abort that {@code failure} describes, other standbys have confirmed the primary's files, so those that differ are cloned
 */
@Withers
public record MajorUpgrade(
        OperationId id,
        OperationId operation,
        UpgradePlan plan,
        UpgradePhase phase,
        Instant since,
        SystemIdentifier oldSystem,
        InstanceId pooler,
        SortedSet<InstanceId> held,
        SortedMap<InstanceId, UpgradeStep> orders,
        SortedMap<InstanceId, StepResult> results,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Lsn> endOfWal,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UpgradedData> upgraded,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> failure,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> clonesDiffering)
        implements MajorUpgradeBuilder.With {

    public MajorUpgrade {
        held = Collections.unmodifiableSortedSet(new TreeSet<>(held));
        orders = Collections.unmodifiableSortedMap(new TreeMap<>(orders));
        results = Collections.unmodifiableSortedMap(new TreeMap<>(results));
    }

    /** Without a decision to clone. */
    public MajorUpgrade(
            OperationId id,
            OperationId operation,
            UpgradePlan plan,
            UpgradePhase phase,
            Instant since,
            SystemIdentifier oldSystem,
            InstanceId pooler,
            SortedSet<InstanceId> held,
            SortedMap<InstanceId, UpgradeStep> orders,
            SortedMap<InstanceId, StepResult> results,
            Optional<Lsn> endOfWal,
            Optional<UpgradedData> upgraded,
            Optional<String> failure) {
        this(
                id,
                operation,
                plan,
                phase,
                since,
                oldSystem,
                pooler,
                held,
                orders,
                results,
                endOfWal,
                upgraded,
                failure,
                Optional.empty());
    }

    /** After a rollback the fallback cleans up last, so the upgrade lasts for as long as that member has the only copy. */
    public boolean awaitsFirstClone() {
        return phase == UpgradePhase.CLOSING
                && !operation.equals(id)
                && plan.fallback()
                        .filter(member -> !holds(member) && hasOldVersion(member))
                        .isPresent();
    }

    /** Whether that member's last step has left it with data of the old version. */
    public boolean hasOldVersion(InstanceId member) {
        return Stream.of(UpgradeStep.VERIFY, UpgradeStep.UNDO, UpgradeStep.OPEN, UpgradeStep.FORCE)
                .anyMatch(step -> hasDone(member, step));
    }

    /** The fallback, while it is held on the old version. A cancelled rollback may have left the end of its link unanswered, or failed. */
    public Optional<InstanceId> keptFallback() {
        return plan.fallback()
                .filter(this::holds)
                .filter(id -> hasOldVersion(id)
                        || Stream.of(UpgradeStep.OPEN, UpgradeStep.FORCE)
                                .anyMatch(step -> orders.get(id) == step
                                        || result(id, step).isPresent()));
    }

    public boolean holds(InstanceId instance) {
        return held.contains(instance);
    }

    /** The answer of that instance, if its last order was {@code step}. */
    public Optional<StepResult> result(InstanceId instance, UpgradeStep step) {
        return Optional.ofNullable(results.get(instance)).filter(result -> result.step() == step);
    }

    public boolean hasDone(InstanceId instance, UpgradeStep step) {
        return result(instance, step)
                .filter(result -> result.failure().isEmpty())
                .isPresent();
    }
}
