package io.matriarch.http.wire;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.internal.schema.Is;
import io.matriarch.protocol.internal.schema.Schema;
import java.util.List;
import java.util.Optional;

/**
 * The plan of an adoption or a release.
 *
 * @param members a line for each instance
 * @param steps what is done, in order
 * @param notes what behaves differently afterwards
 * @param answer absent in a dry run
 */
@Schema("Handover")
public record HandoverBody(
        @Is(ClusterName.class) String cluster,
        boolean dryRun,
        List<String> members,
        List<String> steps,
        List<String> notes,
        Optional<AnswerBody> answer) {}
