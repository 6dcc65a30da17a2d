package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.core.observation.Timings;
import io.matriarch.orchestrator.explain.DestructionBody;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.explain.Planned;
import io.matriarch.orchestrator.inventory.PlanStep;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import io.matriarch.protocol.value.Withers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * The plan or the result of applying an inventory.
 *
 * @param dryRun if true, nothing was changed
 * @param changes whether the plan contains changes
 * @param steps in the order in which they are done
 * @param notices remarks on the inventory that are not errors
 * @param clusters every cluster of the file; with {@code answer} unless this is a dry run or another part has the cluster
 * @param continueAfter present if clusters remain to be applied: repeat the request with this as {@code after}
 * @param destroys what the command deletes, overwrites or gives up; empty if nothing
 * @param plans what the command does, for each cluster or host
 */
@Withers
@Schema("ApplyAnswer")
public record ApplyBody(
        String file,
        boolean dryRun,
        boolean changes,
        List<Step> steps,
        List<Notice> notices,
        List<Cluster> clusters,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> continueAfter,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<DestructionBody>> destroys,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<PlanBody>> plans)
        implements Planned, ApplyBodyBuilder.With {

    /** The kind of a step that repairs what was changed by hand. */
    public static final String REPAIR = "repair";

    public ApplyBody {
        steps = List.copyOf(steps);
        notices = List.copyOf(notices);
        clusters = List.copyOf(clusters);
    }

    /** This plan with the answers of the next part too. */
    public ApplyBody continuedBy(ApplyBody next) {
        var all = new LinkedHashMap<String, Cluster>();
        clusters.forEach(cluster -> all.put(cluster.name(), cluster));
        next.clusters().stream()
                .filter(cluster -> cluster.answer().isPresent())
                .forEach(cluster -> all.put(cluster.name(), cluster));
        return with().clusters(List.copyOf(all.values()))
                .continueAfter(next.continueAfter())
                .build();
    }

    /** The sentences of the steps that repair manual changes. */
    public List<String> repairs() {
        return steps.stream()
                .filter(step -> step.kind().equals(REPAIR))
                .map(Step::sentence)
                .toList();
    }

    /** One step of the plan. */
    @Schema("ApplyStep")
    public record Step(
            @Is(ClusterName.class) String cluster,

            @OneOf({
                "register-cluster",
                "add-instance",
                "change-settings",
                "change-passwords",
                "repair",
                "drop",
                "restart",
                "drift",
                "promote",
                "change-instance",
                "change-own-settings",
                "keep-undeclared",
                "unchanged"
            })
            String kind,

            boolean changes,
            String sentence) {

        public static Step of(PlanStep step) {
            var kind = switch (step) {
                case PlanStep.RegisterCluster s -> "register-cluster";
                case PlanStep.AddInstance s -> "add-instance";
                case PlanStep.ChangeSettings s -> "change-settings";
                case PlanStep.TakeDefault s -> "change-settings";
                case PlanStep.Drop s -> "drop";
                case PlanStep.Promote s -> "promote";
                case PlanStep.Restart s -> "restart";
                case PlanStep.Drift s -> "drift";
                case PlanStep.ChangeInstance s -> "change-instance";
                case PlanStep.ChangeOwnSettings s -> "change-own-settings";
                case PlanStep.KeepUndeclared s -> "keep-undeclared";
                case PlanStep.Unchanged s -> "unchanged";
            };
            return new Step(step.cluster().value(), kind, step.changes(), step.sentence());
        }
    }

    /**
     * A remark on the inventory that is not an error.
     *
     * @param line line number, starting at 1; 0 if unknown
     * @param suggestion the known key that is closest to an unknown key
     */
    @Schema("ApplyNotice")
    public record Notice(
            @OneOf(constantsOf = InventoryNotice.Kind.class) String kind,
            String path,
            @Range(min = 0) int line,
            String sentence,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> suggestion) {

        /** Without a suggestion. */
        public Notice(String kind, String path, int line, String sentence) {
            this(kind, path, line, sentence, Optional.empty());
        }

        public static Notice of(InventoryNotice notice) {
            return new Notice(
                    EnumNames.kebab(notice.kind()),
                    notice.path(),
                    notice.line(),
                    notice.sentence(),
                    notice.suggestion());
        }
    }

    /** A cluster of the inventory, and the answer to its command. */
    @Schema("AppliedCluster")
    public record Cluster(
            @Is(ClusterName.class) String name,
            @Is(InstanceId.class) List<String> instances,
            Optional<AnswerBody> answer,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Durability> durability) {

        public Cluster {
            instances = List.copyOf(instances);
        }
    }

    /**
     * What a failover of a cluster may cost, as declared.
     *
     * @param strict in quorum mode, whether commits wait while no synchronous standby is left
     * @param cutOffSeconds in async mode, for how long a primary that is cut off may acknowledge commits that are then lost
     */
    @Schema("Durability")
    public record Durability(
            @OneOf({"quorum", "async"}) String mode,
            long rpoBytes,
            long rtoSeconds,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> strict,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> cutOffSeconds) {

        public static Durability of(ClusterSettings settings) {
            var isQuorum = settings.rpoBytes() == 0;
            return new Durability(
                    isQuorum ? "quorum" : "async",
                    settings.rpoBytes(),
                    settings.rto().toSeconds(),
                    Optional.of(SyncPolicy.of(settings).strict()).filter(_ -> isQuorum),
                    Optional.of(Timings.of(settings).cutOffSeconds()).filter(_ -> !isQuorum));
        }
    }
}
