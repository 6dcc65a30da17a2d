package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Plan;
import io.matriarch.core.job.DrillHistory;
import io.matriarch.core.recovery.RestoreEstimate;
import io.matriarch.core.recovery.RestorePlan;
import io.matriarch.orchestrator.explain.DestructionBody;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.explain.Planned;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a restore would do.
 *
 * @param instance where it would run, and the primary afterwards
 * @param repository repo1, repo2, or former-HASH for one that is no longer declared
 * @param estimatedFrom the basis of {@code expected_seconds}, in words
 * @param discards what the restore discards, as a sentence
 * @param destroys what the command deletes, overwrites or gives up; empty if nothing
 * @param plans what the command does, for each cluster or host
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
        List<String> warnings,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<DestructionBody>> destroys,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<PlanBody>> plans)
        implements Planned {

    public static RestorePlanBody of(DecisionContext context, RestoreSpec asked, RestorePlan plan, Plan made) {
        var state = context.state();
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
                "%s; %s keeps its present data directory".formatted(lostCommits(state, asked, plan), plan.host()),
                made.warnings(),
                Optional.of(DestructionBody.of(state.name(), made.destroys())),
                PlanBody.all(Stream.of(made)));
    }

    private static String lostCommits(ClusterState state, RestoreSpec asked, RestorePlan plan) {
        var after = switch (asked.target()) {
            case RecoveryTarget.EndOfWal _ ->
                "%s, archived at %s".formatted(plan.end(), plan.reach().archivedAt());
            case RecoveryTarget.EndOfBackup _ -> plan.backup().endedAt().toString();
            case RecoveryTarget.Moment _,
                    RecoveryTarget.Position _,
                    RecoveryTarget.Transaction _,
                    RecoveryTarget.RestorePoint _ -> asked.target().sentence();
        };
        return "every commit after %s, up to the end of the restore (the cluster is on timeline %s now)"
                .formatted(after, state.leader().orElseThrow().timeline());
    }
}
