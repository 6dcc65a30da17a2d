package io.matriarch.http.wire.internal;

import io.matriarch.explain.internal.discard.DestructionBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.internal.schema.Is;
import io.matriarch.protocol.internal.schema.Schema;
import java.util.List;

/**
 * What a takeover of a cluster's repositories would do.
 *
 * @param repositories one sentence for each: the age of its newest WAL
 * @param destroys the backups that the cluster's retention deletes afterwards
 */
@Schema("StanzaTakeoverPlan")
public record StanzaTakeoverPlanBody(
        @Is(ClusterName.class) String cluster, List<String> repositories, List<DestructionBody> destroys) {

    public StanzaTakeoverPlanBody {
        repositories = List.copyOf(repositories);
        destroys = List.copyOf(destroys);
    }
}
