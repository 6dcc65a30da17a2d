package io.matriarch.orchestrator.defaults;

import io.matriarch.core.service.Routing;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Optional;

/** The services that ask for asynchronous standbys, of which quorum mode may leave none. */
public final class AsyncServices {

    private AsyncServices() {}

    /** A sentence for each service that has a target in async mode, and none once every standby that can be synchronous is. */
    public static List<String> withoutTarget(ClusterSettings settings, List<InstanceSpec> members) {
        return settings.sidecars().services().stream()
                .filter(service -> service.check().startsWith("/async"))
                .filter(service -> members.stream()
                        .filter(InstanceSpec::mayBePromoted)
                        .anyMatch(primary -> isEmptied(service, members, primary.id())))
                .map(service ->
                        "the service %s on port %d may have no target, because synchronous standbys fail its check %s (they pass /replica)"
                                .formatted(service.suffix(), service.port(), service.check()))
                .toList();
    }

    private static boolean isEmptied(ServiceSpec service, List<InstanceSpec> specs, InstanceId primary) {
        var members = specs.stream().map(Member::of).toList();
        // Routing does not compare tags, so a standby that stays asynchronous may fail such a check too.
        var asksForTags = service.check().contains("tag_");
        var synchronous = specs.stream()
                .filter(spec -> spec.mayBeSynchronous()
                        && spec.patroni().replicatefrom().orElse(primary).equals(primary))
                .map(InstanceSpec::id)
                .toList();
        var before = Routing.of(service, members, Optional.of(primary), _ -> true, _ -> false);
        var after = Routing.of(service, members, Optional.of(primary), _ -> true, synchronous::contains);
        return !before.equals(after) && (after.isEmpty() || asksForTags);
    }
}
