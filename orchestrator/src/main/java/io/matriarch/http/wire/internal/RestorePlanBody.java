package io.matriarch.http.wire.internal;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.cluster.internal.job.DrillHistory;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.schema.Is;
import io.matriarch.protocol.internal.schema.Schema;
import io.matriarch.protocol.spec.RecoveryTarget;
import io.matriarch.protocol.spec.Restoration;
import io.matriarch.recovery.internal.RestoreEstimate;
import io.matriarch.recovery.internal.RestorePlan;
import java.util.List;

/**
 * What a restore would do.
 *
 * @param instance where it would run, and the primary afterwards
 * @param repository repo1, repo2, or former-HASH for one that is no longer declared
 * @param estimatedFrom the basis of {@code expected_seconds}, in words
 * @param discards what the restore discards, as a sentence
 */
@Schema("RestorePlan")
@JsonNaming(SnakeCaseStrategy.class)
public record RestorePlanBody(
        @Is(ClusterName.class) String cluster,
        String target,
        @Is(InstanceId.class) String instance,
        String repository,
        String backup,
        int timeline,
        int majorVersion,
        long bytes,
        long walBytes,
        long expectedSeconds,
        String estimatedFrom,
        String discards,
        List<String> warnings) {

    public static RestorePlanBody of(ClusterState state, Restoration asked, RestorePlan plan, List<String> warnings) {
        var wal = plan.walBytes(asked.target());
        var estimate = RestoreEstimate.of(
                plan,
                wal,
                new DrillHistory(state)
                        .lastPassed()
                        .flatMap(drill -> drill.result().restored()));
        return new RestorePlanBody(
                state.name().value(),
                asked.sentence(),
                plan.host().value(),
                plan.repository(),
                plan.backup().label(),
                plan.path().timeline().value(),
                plan.archive().major(),
                plan.backup().bytes(),
                wal,
                estimate.time().toSeconds(),
                estimate.basis(),
                discards(state, asked, plan),
                warnings);
    }

    private static String discards(ClusterState state, Restoration asked, RestorePlan plan) {
        var after = switch (asked.target()) {
            case RecoveryTarget.EndOfWal _ ->
                "%s, archived at %s".formatted(plan.end(), plan.reach().archivedAt());
            case RecoveryTarget.EndOfBackup _ -> plan.backup().endedAt().toString();
            case RecoveryTarget.Moment _,
                    RecoveryTarget.Position _,
                    RecoveryTarget.Transaction _,
                    RecoveryTarget.RestorePoint _ -> asked.target().sentence();
        };
        return "every commit after %s, up to the end of the restore (the cluster is on timeline %s now); %s keeps its present data directory"
                .formatted(after, state.leader().orElseThrow().timeline(), plan.host());
    }
}
