package io.matriarch.orchestrator.risk;

import io.matriarch.agent.access.AcceptedRules;
import io.matriarch.agent.access.AccessRules;
import io.matriarch.agent.access.AdmittedNetworks;
import io.matriarch.agent.access.LostAccess;
import io.matriarch.agent.access.PoolerHba;
import io.matriarch.agent.access.RoleCatalog;
import io.matriarch.agent.access.RuleFiles;
import io.matriarch.agent.access.ServiceGaps;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.service.ServiceMembers;
import io.matriarch.core.service.VirtualIpServices;
import io.matriarch.orchestrator.inventory.ApplyPlan;
import io.matriarch.orchestrator.inventory.Inventory;
import io.matriarch.orchestrator.inventory.PlanStep;
import io.matriarch.orchestrator.inventory.SettingDifference;
import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Puts PgBouncer's derived rules in force with each {@code apply}, and says what follows from them. It knows only declared roles and rules.
 * The agents add what their servers have.
 */
public final class AccessNotices {

    /** The rules of an instance while it is the primary, or while it is not. */
    private record RoleRules(RuleFiles files, ClusterSettings settings, boolean primary) {}

    private AccessNotices() {}

    /**
     * @param current every cluster that was ever registered, whatever its lifecycle
     * @param reported the roles that bypass a rule, as the agents report them
     */
    public static Inventory decided(
            Inventory inventory, Map<ClusterName, ClusterState> current, Map<ClusterName, List<String>> reported) {
        var clusters = new TreeMap<ClusterName, DeclaredCluster>();
        var notices = new ArrayList<>(inventory.notices());
        inventory.clusters().forEach((name, declared) -> {
            clusters.put(name, inForce(declared));
            // First, because the command line shows only so many.
            Optional.ofNullable(current.get(name))
                    .flatMap(state -> transition(declared.spec(), state, reported.getOrDefault(name, List.of())))
                    .ifPresent(sentence -> notices.addFirst(notice(name, sentence)));
            gaps(declared.spec()).forEach(sentence -> notices.add(notice(name, sentence)));
        });
        return new Inventory(inventory.file(), clusters, inventory.etcdEndpoints(), notices);
    }

    private static Optional<String> transition(ClusterSpec declared, ClusterState state, List<String> reported) {
        if (!isBehind(state)) {
            return Optional.empty();
        }
        var lost = losing(declared, state);
        var others = new TreeSet<>(reported);
        others.removeAll(lost);
        others.removeAll(bypassing(state, List.of()));
        return Optional.of("PgBouncer follows the access rules and locked roles from now on; "
                + (lost.isEmpty()
                        ? "no declared rule takes access from a declared role"
                        : "these lose access through it: " + LostAccess.list(lost))
                + (others.isEmpty()
                        ? ""
                        : "; unless a new rule admits them, these lose access: " + LostAccess.list(others)));
    }

    public static DeclaredCluster inForce(DeclaredCluster declared) {
        var settings = declared.spec().settings();
        if (settings.sidecars().pooler().isEmpty()) {
            return declared;
        }
        var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
        named.put(NamedSetting.POOLER_FOLLOWS_RULES.key(), "true");
        return Declarations.with(declared, settings.withNamed(named));
    }

    /** Adds a step for each cluster in which a role loses access, even if its inventory is unchanged. */
    public static ApplyPlan withSteps(ApplyPlan plan, Inventory inventory, Map<ClusterName, ClusterState> current) {
        var steps = new ArrayList<>(plan.steps());
        inventory.clusters().forEach((name, declared) -> {
            if (!losing(declared.spec(), current.getOrDefault(name, ClusterState.unknown(name)))
                    .isEmpty()) {
                steps.remove(new PlanStep.Unchanged(name));
                steps.add(new PlanStep.ChangeSettings(
                        name,
                        List.of(new SettingDifference("PgBouncer's access rules", "bypassed by members", "enforced"))));
            }
        });
        return new ApplyPlan(steps);
    }

    /** The roles that lose access if {@code declared} is the first apply that derives PgBouncer's rules. */
    private static SortedSet<String> losing(ClusterSpec declared, ClusterState state) {
        return isBehind(state) ? lost(declared.settings(), declared.instances()) : new TreeSet<>();
    }

    /** The roles that bypass a rule now, by the declaration and by the agents' conditions. */
    public static SortedSet<String> bypassing(ClusterState state, List<String> reported) {
        var roles = new TreeSet<String>();
        if (isBehind(state)) {
            var instances = state.instances().values().stream().map(InstanceState::spec);
            roles.addAll(lost(state.settings(), instances.toList()));
            roles.addAll(reported);
        }
        return roles;
    }

    /** The agents also know undeclared roles, and the rules that a server was adopted with. */
    public static List<String> reported(LiveInputs live) {
        return live.reported().stream()
                .flatMap(all -> all.values().stream().flatMap(List::stream))
                .filter(condition -> condition.is(Condition.Code.ACCESS_RULE_BYPASSED))
                .flatMap(condition -> condition.list(LostAccess.ROLES).stream())
                .toList();
    }

    private static boolean isBehind(ClusterState state) {
        return Declarations.exists(state)
                && state.settings().sidecars().pooler().isPresent()
                && !PoolerHba.isInForce(state.settings());
    }

    private static SortedSet<String> lost(ClusterSettings settings, List<InstanceSpec> instances) {
        var lost = new TreeSet<String>();
        rulesByRole(settings, instances)
                .forEach(one -> lost.addAll(LostAccess.of(one.files(), one.settings(), RoleCatalog.UNKNOWN)));
        return lost;
    }

    private static List<String> gaps(ClusterSpec spec) {
        var around = spec.settings().sidecars();
        if (around.balancer().isEmpty()) {
            return List.of();
        }
        var services = Stream.concat(around.services().stream(), VirtualIpServices.of(spec.settings()).stream())
                .toList();
        var members = spec.instances().stream().map(Member::of).toList();
        var gaps = new ServiceGaps(Optional.of(spec.settings())
                .filter(AdmittedNetworks::areInForce)
                .map(settings -> AccessRules.admitted(settings, members, Optional.empty(), AcceptedRules.UNKNOWN)));
        for (var one : rulesByRole(spec.settings(), spec.instances())) {
            gaps.add(
                    one.files(),
                    one.settings(),
                    services.stream()
                            .filter(service -> leadsTo(service, one.primary()))
                            .toList());
        }
        return gaps.sentences();
    }

    private static boolean leadsTo(ServiceSpec service, boolean primary) {
        return primary
                ? !ServiceMembers.isReplicaOnly(service)
                : !ServiceMembers.PRIMARY_CHECKS.contains(service.check());
    }

    /** One instance stands for all that have the same rules. Without any rule, nothing differs between the ports. */
    private static List<RoleRules> rulesByRole(ClusterSettings cluster, List<InstanceSpec> instances) {
        var members = instances.stream().map(Member::of).toList();
        var seen = new LinkedHashSet<List<Object>>();
        var rulesByRole = new ArrayList<RoleRules>();
        for (var instance : instances) {
            var settings = instance.settingsIn(cluster);
            var rules = List.of(
                    settings.databaseSettings().access(),
                    settings.sidecars().pooler().flatMap(PoolerSpec::access));
            var kind = List.of(instance.role(), instance.tags().map(InstanceTags::offlineQuery));
            for (var primary : instance.role().mayBePromoted() ? List.of(true, false) : List.of(false)) {
                if (rules.stream().anyMatch(Optional::isPresent) && seen.add(List.of(rules, kind, primary))) {
                    var files = AccessRules.files(settings, members, Member.of(instance), primary, Optional.empty());
                    rulesByRole.add(new RoleRules(files, settings, primary));
                }
            }
        }
        return rulesByRole;
    }

    private static InventoryNotice notice(ClusterName cluster, String sentence) {
        return new InventoryNotice(
                InventoryNotice.Kind.ADJUSTED, cluster + ".pg_hba_rules", 0, cluster + ": " + sentence);
    }
}
