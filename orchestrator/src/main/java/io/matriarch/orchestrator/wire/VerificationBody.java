package io.matriarch.orchestrator.wire;

import io.matriarch.persistence.audit.Verification;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.util.List;

/**
 * Whether a cluster's live state equals the replay of its journal.
 *
 * @param sequence the number of the event after which both were compared
 * @param holds whether the live state matches the replayed state
 * @param differences empty if they match
 */
@Schema("Verification")
public record VerificationBody(
        @Is(ClusterName.class) String cluster,
        @Range(min = 0) long sequence,
        boolean holds,
        List<Difference> differences) {

    public VerificationBody {
        differences = List.copyOf(differences);
    }

    public static VerificationBody of(ClusterName cluster, Verification verification) {
        return switch (verification) {
            case Verification.Holds holds -> new VerificationBody(cluster.value(), holds.sequence(), true, List.of());
            case Verification.Differs differs ->
                new VerificationBody(
                        cluster.value(),
                        differs.sequence(),
                        false,
                        differs.differences().stream().map(Difference::of).toList());
        };
    }

    /**
     * One part in which the two states differ.
     *
     * @param path a JSON pointer
     * @param live as JSON; empty when the part is absent
     * @param replayed as JSON; empty when the part is absent
     */
    @Schema("Difference")
    public record Difference(String path, String live, String replayed) {
        static Difference of(Verification.Difference difference) {
            return new Difference(difference.path(), difference.live(), difference.replayed());
        }
    }
}
