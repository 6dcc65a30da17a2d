package io.matriarch.inventory;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.Farewell;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.UpstreamSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** One thing that applying an inventory does, or leaves alone, to one cluster. */
public sealed interface PlanStep {

    ClusterName cluster();

    /** Whether anything is changed by it. */
    default boolean changes() {
        return switch (this) {
            case RegisterCluster s -> true;
            case AddInstance s -> true;
            case ChangeSettings s -> true;
            case TakeDefault s -> true;
            case Drop s -> true;
            case Promote s -> true;
            case Restart s -> true;
            case Drift s -> false;
            case ChangeInstance s -> true;
            case ChangeOwnSettings s -> true;
            case KeepUndeclared s -> false;
            case Unchanged s -> false;
        };
    }

    /** The step for people. */
    default String sentence() {
        return switch (this) {
            case RegisterCluster s ->
                "%s: create the cluster: %s"
                        .formatted(
                                s.cluster(),
                                s.spec().instances().stream()
                                        .map(PlanStep::describe)
                                        .collect(Collectors.joining(", ")));
            case AddInstance s -> "%s: add %s".formatted(s.cluster(), describe(s.instance()));
            case ChangeSettings s -> "%s: change %s".formatted(s.cluster(), SettingDifference.list(s.differences()));
            case TakeDefault s -> "%s: %s".formatted(s.cluster(), s.what());
            case Promote s ->
                "%s: PROMOTE the standby cluster: it starts accepting writes and stops replicating from %s"
                        .formatted(s.cluster(), s.from());
            case Drop s ->
                switch (s.farewell().kind()) {
                    case DATABASE ->
                        "%s: DROP database %s with all its data, and terminate its sessions"
                                .formatted(s.cluster(), s.farewell().name());
                    case ROLE ->
                        "%s: DROP role %s and terminate its sessions; its objects are reassigned to postgres"
                                .formatted(s.cluster(), s.farewell().name());
                };
            case Restart s ->
                "%s: rolling restart %s %s: %s"
                        .formatted(
                                s.cluster(),
                                s.certain() ? "for" : "if required for",
                                String.join(", ", s.parameters()),
                                s.instances().stream().map(InstanceId::value).collect(Collectors.joining(", ")));
            case Drift s -> "%s: %s: %s".formatted(s.cluster(), s.instance(), s.what());
            case ChangeInstance s ->
                "%s: change %s to %s (currently %s)"
                        .formatted(s.cluster(), s.next().id(), use(s.next()), use(s.present()));
            case ChangeOwnSettings s ->
                "%s: on %s only, change %s"
                        .formatted(s.cluster(), s.instance(), SettingDifference.list(s.differences()));
            case KeepUndeclared s ->
                "%s: %s is not in the inventory and is kept; remove it with 'matriarch remove %s %s'"
                        .formatted(s.cluster(), s.instance(), s.cluster(), s.instance());
            case Unchanged s -> "%s: no changes".formatted(s.cluster());
        };
    }

    /** Role and tags for people: {@code replica (weight 50, nofailover)}. */
    static String use(InstanceSpec instance) {
        var words = new ArrayList<String>();
        instance.tags().ifPresent(tags -> {
            if (tags.offlineQuery()) {
                words.add("also serving offline queries");
            }
            if (tags.weight() != InstanceTags.DEFAULT_WEIGHT) {
                words.add("weight " + tags.weight());
            }
        });
        instance.delay().map(late -> "by " + InstanceTags.words(late)).ifPresent(words::add);
        instance.zone().map(zone -> "zone " + zone).ifPresent(words::add);
        words.addAll(instance.patroni().words());
        return word(instance.role()) + (words.isEmpty() ? "" : " (" + String.join(", ", words) + ")");
    }

    private static String describe(InstanceSpec instance) {
        return "%s on %s (%s)".formatted(instance.id(), instance.address(), word(instance.role()));
    }

    private static String word(DeclaredRole role) {
        return role.name().toLowerCase(Locale.ROOT);
    }

    /** A cluster that is not there yet is registered with all its instances, and built. */
    record RegisterCluster(ClusterSpec spec) implements PlanStep {
        @Override
        public ClusterName cluster() {
            return spec.name();
        }
    }

    /** One more instance. */
    record AddInstance(InstanceSpec instance) implements PlanStep {
        @Override
        public ClusterName cluster() {
            return instance.id().cluster();
        }
    }

    /** Settings become what the file says. Whether a password is another one only who keeps them can tell. */
    record ChangeSettings(ClusterName cluster, List<SettingDifference> differences) implements PlanStep {
        public ChangeSettings {
            differences = List.copyOf(differences);
        }
    }

    /** An existing cluster gets a default that it did not have. */
    record TakeDefault(ClusterName cluster, String what) implements PlanStep {}

    /** What the file declares to be absent goes, if it is there. */
    record Drop(ClusterName cluster, Farewell farewell) implements PlanStep {}

    /** A standby cluster is one no more. */
    record Promote(ClusterName cluster, UpstreamSpec from) implements PlanStep {}

    /**
     * Parameters that PostgreSQL reads only when it starts.
     *
     * @param instances those whose parameters they are, the leader last
     * @param certain whether it is known that these are
     */
    record Restart(ClusterName cluster, List<InstanceId> instances, List<String> parameters, boolean certain)
            implements PlanStep {
        public Restart {
            instances = List.copyOf(instances);
            parameters = List.copyOf(parameters);
        }
    }

    /** A server that runs is not as the cluster was declared before. */
    record Drift(InstanceId instance, String what) implements PlanStep {
        @Override
        public ClusterName cluster() {
            return instance.cluster();
        }
    }

    /** An instance that runs gets another role, or other tags. */
    record ChangeInstance(InstanceSpec present, InstanceSpec next) implements PlanStep {
        @Override
        public ClusterName cluster() {
            return next.id().cluster();
        }
    }

    /** An instance that runs gets other settings, and the rest of its cluster does not. */
    record ChangeOwnSettings(InstanceId instance, List<SettingDifference> differences) implements PlanStep {
        public ChangeOwnSettings {
            differences = List.copyOf(differences);
        }

        @Override
        public ClusterName cluster() {
            return instance.cluster();
        }
    }

    /** The file lacks an instance of the cluster; nothing is done about it. */
    record KeepUndeclared(InstanceId instance) implements PlanStep {
        @Override
        public ClusterName cluster() {
            return instance.cluster();
        }
    }

    /** Nothing to change. */
    record Unchanged(ClusterName cluster) implements PlanStep {}
}
