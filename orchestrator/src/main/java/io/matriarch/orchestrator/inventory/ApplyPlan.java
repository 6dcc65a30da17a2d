package io.matriarch.orchestrator.inventory;

import io.matriarch.core.cluster.ApplyDecider;
import io.matriarch.orchestrator.defaults.ChangedDefaults;
import io.matriarch.orchestrator.inventory.PlanStep.AddInstance;
import io.matriarch.orchestrator.inventory.PlanStep.ChangeInstance;
import io.matriarch.orchestrator.inventory.PlanStep.ChangeSettings;
import io.matriarch.orchestrator.inventory.PlanStep.Drop;
import io.matriarch.orchestrator.inventory.PlanStep.KeepUndeclared;
import io.matriarch.orchestrator.inventory.PlanStep.RegisterCluster;
import io.matriarch.orchestrator.inventory.PlanStep.Unchanged;
import io.matriarch.orchestrator.settings.ReplicationRole;
import io.matriarch.orchestrator.settings.SystemPasswordReader;
import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.IgnoredKeys;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.orchestrator.variable.InventoryKeys;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.leadership.SynchronousReads;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DefaultParameters;
import io.matriarch.protocol.spec.HostNames;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.ParameterChange;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The steps that apply an inventory to the existing clusters, in order: cluster by cluster, and settings before
 * instances.
 */
public record ApplyPlan(List<PlanStep> steps) {

    public ApplyPlan {
        steps = List.copyOf(steps);
    }

    /** The result of planning. */
    public sealed interface Outcome {

        record Planned(ApplyPlan plan) implements Outcome {}

        /** The inventory contradicts an existing cluster, so nothing is applied. */
        record Contradicted(List<InventoryError> errors) implements Outcome {
            public Contradicted {
                errors = List.copyOf(errors);
            }
        }
    }

    /**
     * Compares the inventory with the existing clusters.
     *
     * @param current every cluster that was ever registered, whatever its lifecycle
     * @param running what each running server reports about the parameters that were last applied
     */
    public static Outcome of(
            Inventory inventory,
            Map<ClusterName, ClusterState> current,
            Map<InstanceId, ParameterReport> running,
            Instant now) {
        var errors = new ArrayList<InventoryError>();
        var steps = new ArrayList<PlanStep>();
        var instancesByAddress = instancesByAddress(current);
        var nodes = new TreeSet<>(instancesByAddress.keySet());
        inventory.clusters().values().stream()
                .flatMap(declared -> declared.spec().instances().stream())
                .forEach(instance -> nodes.add(instance.address()));
        inventory.clusters().forEach((name, declared) -> {
            var state = current.getOrDefault(name, ClusterState.unknown(name));
            var contradictions = new Contradictions(inventory.file(), errors);
            contradictions.check(declared.spec(), state, instancesByAddress, running);
            contradictions.checkMode(declared, state);
            DeclarationSize.excess(declared).ifPresent(rule -> contradictions.add(name.value(), "", rule));
            contradictions.checkUpstream(declared, state, nodes);
            SitePairs.contradiction(declared.spec(), current)
                    .ifPresent(rule -> contradictions.add(name.value(), "", rule));
            AdoptedSettings.contradictions(declared.spec(), state)
                    .forEach(rule -> contradictions.add(name.value(), "", rule));
            declared.spec()
                    .settings()
                    .databaseSettings()
                    .upstream()
                    .flatMap(upstream -> Optional.ofNullable(instancesByAddress.get(upstream.address())))
                    .flatMap(copied -> Optional.ofNullable(current.get(copied.cluster())))
                    .ifPresent(copied -> contradictions.checkReplicator(declared.spec(), copied));
            SynchronousReads.staleServices(declared.spec().settings(), ChangedDefaults.members(declared, state))
                    .forEach(rule -> contradictions.add(name.value(), "", rule));
            ChangedDefaults.refusals(declared, state).forEach(rule -> contradictions.add(name.value(), "", rule));
            steps.addAll(steps(declared.spec(), state, running, now));
            ChangedDefaults.planned(declared, state).forEach(what -> steps.add(new PlanStep.TakeDefault(name, what)));
        });
        return errors.isEmpty() ? new Outcome.Planned(new ApplyPlan(steps)) : new Outcome.Contradicted(errors);
    }

    private static SortedMap<NodeAddress, InstanceId> instancesByAddress(Map<ClusterName, ClusterState> current) {
        return current.values().stream()
                .filter(Declarations::exists)
                .flatMap(state -> state.instances().values().stream())
                .map(InstanceState::spec)
                .collect(Collectors.toMap(InstanceSpec::address, InstanceSpec::id, (a, b) -> a, TreeMap::new));
    }

    private static List<PlanStep> steps(
            ClusterSpec declared, ClusterState state, Map<InstanceId, ParameterReport> running, Instant now) {
        if (!Declarations.exists(state)) {
            return List.of(new RegisterCluster(declared));
        }
        var steps = new ArrayList<PlanStep>();
        var settings = declared.settings().keepingDatesOf(state.settings(), now);
        var differences = SettingDifference.between(state.settings(), settings);
        if (!differences.isEmpty()) {
            steps.add(new ChangeSettings(declared.name(), differences));
        }
        if (settings.databaseSettings().upstream().isEmpty()) {
            state.upstream().ifPresent(from -> steps.add(new PlanStep.Promote(declared.name(), from)));
        }
        var next = next(state, declared, settings);
        restart(state, next, running).ifPresent(steps::add);
        settings.databaseSettings().farewells().stream()
                .filter(drop -> drop.since().isEmpty())
                .forEach(drop -> steps.add(new Drop(declared.name(), drop)));
        declared.instances().stream()
                .filter(instance -> state.instance(instance.id()).isEmpty())
                .forEach(instance -> steps.add(new AddInstance(instance)));
        state.instances()
                .forEach((id, instance) -> declared.instance(id)
                        .map(instance.spec()::redeclaredAs)
                        .filter(other -> !other.hasRoleAndTagsOf(instance.spec()))
                        .ifPresent(other -> steps.add(new ChangeInstance(instance.spec(), other))));
        declared.instances()
                .forEach(instance -> state.instance(instance.id())
                        .map(present -> SettingDifference.between(
                                present.spec().settingsIn(settings), instance.settingsIn(settings)))
                        .filter(own -> !own.isEmpty())
                        .ifPresent(own -> steps.add(new PlanStep.ChangeOwnSettings(instance.id(), own))));
        next.forEach((id, after) -> Optional.ofNullable(running.get(id)).stream()
                .flatMap(parameters -> drifts(parameters, after).stream())
                .map(sentence -> new PlanStep.Drift(id, sentence))
                .forEach(steps::add));
        if (steps.isEmpty()) {
            steps.add(new Unchanged(declared.name()));
        }
        state.instances().keySet().stream()
                .filter(id -> declared.instance(id).isEmpty())
                .forEach(id -> steps.add(new KeepUndeclared(id)));
        return List.copyOf(steps);
    }

    /** The settings of each existing instance after the apply. */
    private static SortedMap<InstanceId, ClusterSettings> next(
            ClusterState state, ClusterSpec declared, ClusterSettings settings) {
        var next = new TreeMap<InstanceId, ClusterSettings>();
        state.instances()
                .forEach((id, instance) -> next.put(
                        id, declared.instance(id).orElse(instance.spec()).settingsIn(settings)));
        return next;
    }

    /** Shortfalls of an earlier declaration are ignored, because they say nothing about this one. */
    private static List<String> drifts(ParameterReport running, ClusterSettings declared) {
        var contents = running.contents().filter(report -> report.isOf(declared)).stream()
                .flatMap(report -> report.shortfalls().stream())
                .map(Shortfall::sentence);
        return Stream.concat(running.sentences().stream(), contents).toList();
    }

    /**
     * The restart for parameters that are read only at server start: those that change now, and those already pending.
     */
    private static Optional<PlanStep> restart(
            ClusterState state, SortedMap<InstanceId, ClusterSettings> next, Map<InstanceId, ParameterReport> running) {
        if (state.leader().isEmpty()) {
            return Optional.empty();
        }
        var certain = new TreeMap<InstanceId, Set<String>>();
        var possible = new TreeMap<InstanceId, Set<String>>();
        next.forEach((id, settings) -> {
            var change = ParameterChange.of(state.settingsOf(id), settings);
            var names = new TreeSet<>(change.readAtStart());
            Optional.ofNullable(running.get(id))
                    .ifPresent(parameters -> names.addAll(parameters.pending().keySet()));
            certain.put(id, names);
            possible.put(id, new TreeSet<>(change.ofExtensions()));
        });
        return restart(state, certain, true).or(() -> restart(state, possible, false));
    }

    private static Optional<PlanStep> restart(
            ClusterState state, SortedMap<InstanceId, Set<String>> parameters, boolean certain) {
        parameters.values().removeIf(Set::isEmpty);
        return parameters.isEmpty()
                ? Optional.empty()
                : Optional.of(new PlanStep.Restart(
                        state.name(),
                        parameters.keySet().stream()
                                .sorted(Comparator.comparing(state::isLedBy))
                                .toList(),
                        parameters.values().stream()
                                .flatMap(Set::stream)
                                .distinct()
                                .sorted()
                                .toList(),
                        certain));
    }

    /** Collects the declarations that cannot be applied to an existing cluster. */
    private record Contradictions(String file, List<InventoryError> errors) {

        void check(
                ClusterSpec declared,
                ClusterState state,
                SortedMap<NodeAddress, InstanceId> instancesByAddress,
                Map<InstanceId, ParameterReport> running) {
            if (state.lifecycle() == Lifecycle.LEAVING) {
                add(
                        declared.name().value(),
                        declared.name().value(),
                        "the cluster is being removed; apply again when the removal has finished");
                return;
            }
            for (var instance : declared.instances()) {
                checkAddress(instance, state, instancesByAddress);
                if (Declarations.exists(state)
                        && state.isLedBy(instance.id())
                        && !instance.role().mayBePromoted()) {
                    add(
                            instance.id().value(),
                            instance.role().name().toLowerCase(Locale.ROOT),
                            "this instance is the current primary, and this role is not eligible for promotion; run matriarch switchover first");
                }
            }
            if (Declarations.exists(state) && state.system().isPresent()) {
                var substitute = state.instances().keySet().stream()
                        .flatMap(id -> Optional.ofNullable(running.get(id)).stream())
                        .flatMap(parameters -> parameters.substitute().stream())
                        .findFirst();
                checkFixed(declared.name(), state.settings(), declared.settings(), substitute);
            }
        }

        void checkUpstream(DeclaredCluster declared, ClusterState state, Set<NodeAddress> nodes) {
            var upstream = declared.spec().settings().databaseSettings().upstream();
            var path = declared.spec().name() + ".pg_upstream";
            if (upstream.isEmpty()) {
                return;
            }
            if (Declarations.exists(state)
                    && !state.isStandby()
                    && state.leader().isPresent()) {
                add(path, upstream.get().toString(), ApplyDecider.whyNoUpstream(state));
            } else if (!upstream.equals(state.upstream())
                    && declared.systemPasswords().size() < SystemPasswordReader.KEYS.size()
                    && !nodes.contains(upstream.get().address())) {
                add(
                        path,
                        upstream.get().toString(),
                        "an external upstream requires pg_dbsu_password and pg_replication_password, because the roles are copied from it");
            }
        }

        /** A standby cluster gets its roles from its upstream. */
        void checkReplicator(ClusterSpec copy, ClusterState copied) {
            var present = copied.settings().databaseSettings().replicationRole();
            var declared = copy.settings().databaseSettings().replicationRole();
            if (!declared.equals(present)) {
                add(
                        "%s.%s".formatted(copy.name(), ReplicationRole.KEY),
                        declared.value(),
                        "must match the replication role of the source cluster, which is " + present);
            }
        }

        private void checkAddress(
                InstanceSpec declared, ClusterState state, SortedMap<NodeAddress, InstanceId> instancesByAddress) {
            var present = Declarations.exists(state)
                    ? state.instance(declared.id())
                            .map(instance -> instance.spec().address())
                    : Optional.<NodeAddress>empty();
            present.filter(address -> !address.equals(declared.address()))
                    .ifPresent(
                            address -> add(
                                    declared.id().value(),
                                    declared.address().value(),
                                    "an instance cannot move to another host; it is on %s, %s"
                                            .formatted(
                                                    address,
                                                    HostNames.of(state.settings())
                                                                    .namesOf(address)
                                                                    .isEmpty()
                                                            ? "remove it first"
                                                            : "so correct DNS, set ansible_host to that address, or remove it first")));
            var occupant = instancesByAddress.get(declared.address());
            if (occupant != null
                    && !occupant.equals(declared.id())
                    && !present.equals(Optional.of(declared.address()))) {
                add(declared.id().value(), declared.address().value(), "this host already runs %s".formatted(occupant));
            }
        }

        private void checkFixed(
                ClusterName name, ClusterSettings present, ClusterSettings declared, Optional<Integer> substitute) {
            SettingDifference.between(present, declared).stream()
                    .filter(difference -> switch (difference.field()) {
                        case "pg_version" ->
                            present.majorVersion().isPresent()
                                    && declared.majorVersion().isPresent()
                                    && !declared.majorVersion().equals(substitute);
                        default -> InventoryKeys.isFixed(difference.field());
                    })
                    .forEach(difference -> add(
                            "%s.%s".formatted(name, difference.field()),
                            difference.declared(),
                            "cannot be changed after the cluster is created; the current value is "
                                    + substitute
                                            .filter(_ -> difference.field().equals("pg_version"))
                                            .map(String::valueOf)
                                            .orElse(difference.present())));
        }

        void checkMode(DeclaredCluster declared, ClusterState state) {
            declared.variables().values().stream()
                    .filter(_ -> !Declarations.exists(state)
                            && new DefaultParameters(declared.spec().settings()).apply())
                    .flatMap(variables -> Stream.ofNullable(variables.get("pg_mode")))
                    .filter(mode -> !IgnoredKeys.isHarmless("pg_mode", mode))
                    .findFirst()
                    .ifPresent(mode -> errors.add(new InventoryError(
                            file,
                            declared.spec().name() + ".pg_mode",
                            mode.line(),
                            mode instanceof YamlNode.Scalar name ? name.text() : "",
                            IgnoredKeys.consequence("pg_mode").orElseThrow())));
        }

        private void add(String path, String value, String rule) {
            errors.add(new InventoryError(file, path, 0, value, rule));
        }
    }
}
