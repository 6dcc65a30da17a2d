package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.orchestrator.explain.DestructionBody;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.explain.Planned;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.List;
import java.util.Optional;

/**
 * What a takeover of a cluster's repositories would do.
 *
 * @param repositories one sentence for each: the age of its newest WAL
 * @param destroys the backups that the cluster's retention deletes afterwards
 * @param plans what the command does, for each cluster or host
 */
@Schema("StanzaTakeoverPlan")
public record StanzaTakeoverPlanBody(
        @Is(ClusterName.class) String cluster,
        List<String> repositories,
        List<DestructionBody> destroys,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<PlanBody>> plans)
        implements Planned {

    public StanzaTakeoverPlanBody {
        repositories = List.copyOf(repositories);
        destroys = List.copyOf(destroys);
    }
}
