package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.service.Routing;
import io.matriarch.core.service.ServiceMembers;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An HAProxy port on every host, and the instances it routes to.
 *
 * @param service {@code <cluster>-<suffix>}, such as pg-test-primary
 * @param port port that clients connect to, on any host
 * @param destinationPort port on the members that connections are routed to
 * @param check health check path on the members' agents
 * @param leadsTo instances that currently receive new connections; empty if none can serve
 * @param members all members of the service
 * @param backups members that are used only when no other member is available
 */
@Schema("Service")
public record ServiceBody(
        String service,
        int port,
        @JsonProperty("destination_port") int destinationPort,
        String check,
        @Is(InstanceId.class) @JsonProperty("leads_to") List<String> leadsTo,
        @Is(InstanceId.class) List<String> members,
        @Is(InstanceId.class) List<String> backups) {

    public ServiceBody {
        leadsTo = List.copyOf(leadsTo);
        members = List.copyOf(members);
        backups = List.copyOf(backups);
    }

    /** All services of a cluster, in the order in which they were declared. */
    public static List<ServiceBody> all(ClusterView view) {
        return view.state().settings().sidecars().services().stream()
                .map(service -> of(service, view))
                .toList();
    }

    private static ServiceBody of(ServiceSpec service, ClusterView view) {
        var members = HostEligibility.members(view.state());
        var healthy = view.rows().stream()
                .filter(row -> RowBody.of(row).isHealthy())
                .map(ClusterView.Row::instance)
                .toList();
        Optional<InstanceId> leader = view.rows().stream()
                .filter(row -> row.role().equals("leader"))
                .map(ClusterView.Row::instance)
                .findFirst();
        var participants = ServiceMembers.of(service, members, leader);
        return new ServiceBody(
                view.state().name() + "-" + service.suffix(),
                service.port(),
                service.destinationPort(),
                service.check(),
                names(reported(service, view)
                        .orElseGet(() -> Routing.of(
                                service,
                                members,
                                leader,
                                healthy::contains,
                                instance -> view.state().standbys().standbys().contains(instance)))),
                names(participants.stream()
                        .map(participant -> participant.member().instance())
                        .toList()),
                names(participants.stream()
                        .filter(ServiceMembers.Participant::backup)
                        .map(participant -> participant.member().instance())
                        .toList()));
    }

    /** What the HAProxy of any host does; empty if no agent reports that. */
    private static Optional<List<InstanceId>> reported(ServiceSpec service, ClusterView view) {
        var byHost = view.live().flatMap(LiveInputs::clients).stream()
                .flatMap(reports -> reports.values().stream())
                .flatMap(report -> report.targets().stream())
                .flatMap(targets -> Stream.ofNullable(targets.get(service.suffix())))
                .toList();
        return Optional.of(byHost.stream()
                        .flatMap(List::stream)
                        .distinct()
                        .sorted()
                        .toList())
                .filter(_ -> !byHost.isEmpty());
    }

    private static List<String> names(List<InstanceId> instances) {
        return instances.stream().map(InstanceId::value).toList();
    }
}
