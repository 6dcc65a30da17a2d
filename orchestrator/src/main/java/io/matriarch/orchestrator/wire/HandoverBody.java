package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.orchestrator.explain.DestructionBody;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.explain.Planned;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;

/**
 * The plan of an adoption or a release.
 *
 * @param members a line for each instance
 * @param steps what is done, in order
 * @param notes what behaves differently afterwards
 * @param answer absent in a dry run
 * @param destroys what the command deletes, overwrites or gives up; empty if nothing
 * @param plans what the command does, for each cluster or host
 */
@Withers
@Schema("Handover")
public record HandoverBody(
        @Is(ClusterName.class) String cluster,
        boolean dryRun,
        List<String> members,
        List<String> steps,
        List<String> notes,
        Optional<AnswerBody> answer,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<DestructionBody>> destroys,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<PlanBody>> plans)
        implements Planned, HandoverBodyBuilder.With {}
