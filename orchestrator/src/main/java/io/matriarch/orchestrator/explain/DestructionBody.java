package io.matriarch.orchestrator.explain;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import io.matriarch.protocol.wal.Destruction;
import java.util.List;
import java.util.Locale;

/**
 * One thing that a command would delete, overwrite or give up.
 *
 * @param cluster the cluster whose plan this is
 * @param what the object, in words
 */
@Schema("Destruction")
public record DestructionBody(
        @Is(ClusterName.class) String cluster,
        @OneOf(constantsOf = Destruction.Kind.class) String kind,
        String what) {

    public static List<DestructionBody> of(ClusterName cluster, List<Destruction> destructions) {
        return destructions.stream()
                .map(one -> new DestructionBody(
                        cluster.value(),
                        one.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                        one.what()))
                .toList();
    }
}
