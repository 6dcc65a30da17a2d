package io.matriarch.http.wire.internal;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.cluster.internal.DecisionContext;
import io.matriarch.cluster.internal.catalog.CatalogPlans;
import io.matriarch.cluster.internal.job.DrillHistory;
import io.matriarch.explain.internal.discard.DestructionBody;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.discard.Destruction;
import io.matriarch.protocol.internal.schema.Is;
import io.matriarch.protocol.internal.schema.Schema;
import io.matriarch.protocol.internal.site.SitePair;
import io.matriarch.protocol.spec.RecoveryTarget;
import io.matriarch.protocol.spec.Restoration;
import io.matriarch.recovery.internal.RestoreEstimate;
import io.matriarch.recovery.internal.RestorePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a restore would do.
 *
 * @param instance where it would run, and the primary afterwards
 * @param repository repo1, repo2, or former-HASH for one that is no longer declared
 * @param estimatedFrom the basis of {@code expected_seconds}, in words
 * @param discards what the restore discards, as a sentence
 * @param destroys what the command deletes, overwrites or gives up; empty if nothing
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
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<DestructionBody>> destroys) {

    public static RestorePlanBody of(
            DecisionContext context, Restoration asked, RestorePlan plan, List<String> warnings) {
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
                warnings,
                Optional.of(DestructionBody.of(state.name(), destroys(context, asked, plan))));
    }

    /** Everything that the restore deletes, overwrites or gives up. */
    private static List<Destruction> destroys(DecisionContext context, Restoration asked, RestorePlan plan) {
        var state = context.state();
        var all = new ArrayList<Destruction>();
        all.add(new Destruction(Destruction.Kind.WAL, lostCommits(state, asked, plan)));
        SitePair.of(state.settings())
                .ifPresent(pair -> all.add(new Destruction(
                        Destruction.Kind.WAL, "the same commits at the other site, %s".formatted(pair.peer()))));
        for (var id : state.instances().keySet()) {
            all.add(new Destruction(
                    Destruction.Kind.DATA_DIRECTORY,
                    "the data directory of %s is %s"
                            .formatted(
                                    id,
                                    id.equals(plan.host())
                                            ? "replaced; it is kept as data.before-restore-*"
                                            : "rewound, or replaced with a clone")));
        }
        context.seen().node(state.leader().orElseThrow().instance()).postgres().stream()
                .flatMap(server -> server.userSlots().ready().stream())
                .forEach(slot -> all.add(new Destruction(
                        Destruction.Kind.SLOT, "replication slot %s, which no backup contains".formatted(slot))));
        all.addAll(CatalogPlans.ofRestore(state.settings()));
        return all;
    }

    private static String lostCommits(ClusterState state, Restoration asked, RestorePlan plan) {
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
