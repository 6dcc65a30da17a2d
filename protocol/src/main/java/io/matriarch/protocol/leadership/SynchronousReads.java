package io.matriarch.protocol.leadership;

import io.matriarch.protocol.postgres.DatabaseDetails;
import io.matriarch.protocol.postgres.RoleDetails;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Under Patroni, a standby that passes {@code /sync} with {@code synchronous_commit = remote_apply} shows every acknowledged commit. That
 * holds here only if each commit waits for all synchronous standbys.
 */
public final class SynchronousReads {

    private static final Pattern CHECK = Pattern.compile("/(read-only-)?sync(hronous)?/?(\\?.*)?");

    private SynchronousReads() {}

    /** Whether the cluster, a role or a database has its commits wait for the standbys' replay. */
    public static boolean arePromised(ClusterSettings settings) {
        return settings.rpoBytes() == 0
                && Stream.of(
                                Stream.of(settings.parameters()),
                                settings.roles().stream()
                                        .flatMap(role -> role.details().stream())
                                        .map(RoleDetails::parameters),
                                settings.databases().stream()
                                        .flatMap(database -> database.details().stream())
                                        .map(DatabaseDetails::parameters))
                        .flatMap(all -> all)
                        .anyMatch(
                                parameters -> parameters.entrySet().stream().anyMatch(SynchronousReads::isRemoteApply));
    }

    private static boolean isRemoteApply(Map.Entry<String, String> parameter) {
        return parameter.getKey().equalsIgnoreCase("synchronous_commit")
                && parameter.getValue().equalsIgnoreCase("remote_apply");
    }

    /** A sentence for each service that can miss a commit, with the cure. */
    public static List<String> staleServices(ClusterSettings settings, List<InstanceSpec> members) {
        var standbys = members.stream()
                .filter(InstanceSpec::mayBePromoted)
                .mapToInt(primary -> (int) members.stream()
                        .filter(other -> !other.equals(primary) && other.mayBeSynchronous())
                        .count())
                .max()
                .orElse(0);
        var awaited = SyncPolicy.of(settings).acknowledgements(standbys);
        var isAsked = members.stream().anyMatch(member -> arePromised(member.settingsIn(settings)));
        return settings.sidecars().services().stream()
                .filter(service -> isAsked && awaited < standbys)
                .filter(service -> CHECK.matcher(service.check()).matches())
                .map(service ->
                        "the service %s checks %s under remote_apply, and can return old rows, because a commit waits for only %d of %d standbys; declare pg_sync_node_count: %d, or check /quorum to accept old rows"
                                .formatted(service.suffix(), service.check(), awaited, standbys, standbys))
                .toList();
    }
}
