package io.matriarch.protocol.handover;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The ids that an adoption gives a Patroni cluster and its members. */
public final class AdoptedNames {

    private AdoptedNames() {}

    public static Optional<ClusterName> cluster(String scope) {
        try {
            return Optional.of(
                    new ClusterName(scope.replaceAll("[^a-zA-Z0-9]+", "-").replaceAll("^-|-$", "")));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    /** Names are the ids if all have that form; otherwise the members are numbered.
     *
     * @param members sorted
     */
    public static List<InstanceId> instances(ClusterName cluster, List<String> members) {
        return members.stream().allMatch(name -> name.matches(cluster + "-(0|[1-9]\\d{0,8})"))
                ? members.stream().map(InstanceId::parse).toList()
                : IntStream.rangeClosed(1, members.size())
                        .mapToObj(cluster::instance)
                        .toList();
    }
}
