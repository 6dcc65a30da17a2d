package io.matriarch.orchestrator.apply;

import io.matriarch.agent.access.AcceptedRules;
import io.matriarch.agent.access.AccessRules;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.orchestrator.defaults.ChangedDefaults;
import io.matriarch.orchestrator.defaults.ConnectedClients;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.protocol.drain.ClientsReport.Connected;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.DurabilityReport;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.state.ClusterState;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Adds up what the agents of a cluster report of their sidecars' clients. */
final class ClientCounts {
    private ClientCounts() {}

    static ConnectedClients of(DeclaredCluster declared, ClusterView view) {
        var state = view.state();
        var reports = view.live().flatMap(LiveInputs::clients).orElseGet(TreeMap::new);
        var members = new TreeMap<InstanceId, Connected>();
        reports.forEach((id, report) -> report.connected().ifPresent(connected -> members.put(id, connected)));
        // A client that one pooler passes to another can count twice.
        var ofPrimary = members.values().stream().mapToInt(Connected::toPrimary).sum();
        var most = members.entrySet().stream()
                .mapToInt(member -> member.getValue().toMember() + (state.isLedBy(member.getKey()) ? ofPrimary : 0))
                .reduce(ofPrimary, Math::max);
        var outsiders = members.values().stream()
                .flatMap(member -> member.outsiders().stream())
                .distinct()
                .filter(address -> !isAdmitted(declared, state, address));
        var sidecars = state.settings().sidecars();
        var hasNoSidecars = sidecars.pooler().isEmpty() && sidecars.balancer().isEmpty();
        var isKnown =
                hasNoSidecars || members.keySet().containsAll(state.instances().keySet());
        return new ConnectedClients(isKnown, most, outsiders.toList(), asyncSubscriptions(view));
    }

    private static Optional<List<String>> asyncSubscriptions(ClusterView view) {
        var leader = view.state().leader();
        if (leader.isEmpty() || view.live().isEmpty()) {
            return Optional.of(List.of());
        }
        return view.live()
                .map(live -> RecordedObservations.restore(live.observed())
                        .node(leader.get().instance()))
                .flatMap(primary -> primary.storage().integrityOrNone().durability())
                .map(report -> report.lowered().stream()
                        .filter(setting -> setting.subscription().isPresent())
                        .map(DurabilityReport.LoweredCommit::subject)
                        .toList());
    }

    private static boolean isAdmitted(DeclaredCluster declared, ClusterState state, String address) {
        var members = ChangedDefaults.members(declared, state).stream().map(Member::of);
        return AccessRules.admitted(
                        declared.spec().settings(), members.toList(), Optional.empty(), AcceptedRules.UNKNOWN)
                .admits(InetAddress.ofLiteral(address));
    }
}
