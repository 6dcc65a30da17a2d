package io.matriarch.orchestrator.inventory;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.postgres.PendingDrop;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** One step in the plan of an {@code apply}, for one cluster. */
public sealed interface PlanStep {

    ClusterName cluster();

    /** Whether the step changes anything. */
    default boolean changes() {
        return switch (this) {
            case RegisterCluster _,
                    AddInstance _,
                    ChangeSettings _,
                    TakeDefault _,
                    Drop _,
                    Promote _,
                    Restart _,
                    ChangeInstance _,
                    ChangeOwnSettings _ -> true;
            case Drift _, KeepUndeclared _, Unchanged _ -> false;
        };
    }

    /** The step as the plan prints it. */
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
                switch (s.drop().kind()) {
                    case DATABASE ->
                        "%s: DROP database %s with all its data, and terminate its sessions"
                                .formatted(s.cluster(), s.drop().name());
                    case ROLE ->
                        "%s: DROP role %s and terminate its sessions; its objects go to a new role without login, dropped_NAME_OID, or to postgres if it is a superuser"
                                .formatted(s.cluster(), s.drop().name());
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

    /** Role and tags for display: {@code replica (weight 50, nofailover)}. */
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

    /** Registers and creates a new cluster with all its instances. */
    record RegisterCluster(ClusterSpec spec) implements PlanStep {
        @Override
        public ClusterName cluster() {
            return spec.name();
        }
    }

    record AddInstance(InstanceSpec instance) implements PlanStep {
        @Override
        public ClusterName cluster() {
            return instance.id().cluster();
        }
    }

    /** Changes cluster settings. Changed passwords are not included: only the secret store can detect them. */
    record ChangeSettings(ClusterName cluster, List<SettingDifference> differences) implements PlanStep {
        public ChangeSettings {
            differences = List.copyOf(differences);
        }
    }

    /** An existing cluster gets a default that it did not have. */
    record TakeDefault(ClusterName cluster, String what) implements PlanStep {}

    /** Drops a role or database that is declared absent, if it exists. */
    record Drop(ClusterName cluster, PendingDrop drop) implements PlanStep {}

    /** Promotes a standby cluster. */
    record Promote(ClusterName cluster, UpstreamSpec from) implements PlanStep {}

    /**
     * A rolling restart for parameters that PostgreSQL reads only at server start.
     *
     * @param instances the affected instances, the primary last
     * @param certain false if the parameters belong to extensions and may need no restart
     */
    record Restart(ClusterName cluster, List<InstanceId> instances, List<String> parameters, boolean certain)
            implements PlanStep {
        public Restart {
            instances = List.copyOf(instances);
            parameters = List.copyOf(parameters);
        }
    }

    /** A running server differs from the last applied declaration. */
    record Drift(InstanceId instance, String what) implements PlanStep {
        @Override
        public ClusterName cluster() {
            return instance.cluster();
        }
    }

    /** Changes the role or the tags of an instance. */
    record ChangeInstance(InstanceSpec present, InstanceSpec next) implements PlanStep {
        @Override
        public ClusterName cluster() {
            return next.id().cluster();
        }
    }

    /** Changes the settings of one instance only. */
    record ChangeOwnSettings(InstanceId instance, List<SettingDifference> differences) implements PlanStep {
        public ChangeOwnSettings {
            differences = List.copyOf(differences);
        }

        @Override
        public ClusterName cluster() {
            return instance.cluster();
        }
    }

    /** An instance is missing from the inventory, and is kept. */
    record KeepUndeclared(InstanceId instance) implements PlanStep {
        @Override
        public ClusterName cluster() {
            return instance.cluster();
        }
    }

    /** Nothing to change. */
    record Unchanged(ClusterName cluster) implements PlanStep {}
}
