package io.matriarch.core.cluster;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.disk.DiskFullSwitchover;
import io.matriarch.core.observation.HostAge;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.core.site.SiteStatus;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.drain.ClientsReport;
import io.matriarch.protocol.evidence.Observed;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a cluster's actor would decide on now, for forecasts and dry runs outside of it.
 *
 * @param at by the actor's clock
 * @param replication the primary's {@code pg_stat_replication}, from the same moment as its WAL position
 * @param refusal why the actor would take no command that changes the primary, whatever the policy says
 * @param conditions what reachable agents report as wrong around PostgreSQL, each beginning with the instance
 * @param disks of the instances whose agents report them
 * @param reported all conditions of the reachable agents that have any, with their codes
 */
public record LiveInputs(
        Instant at,
        Observed observed,
        List<PostgresReport.StandbyLink> replication,
        Optional<Refusal> refusal,
        Optional<List<String>> conditions,
        Optional<SortedMap<InstanceId, DiskReport>> disks,
        Optional<SiteStatus> site,
        Optional<SortedMap<InstanceId, ClientsReport>> clients,
        Optional<SortedMap<InstanceId, HostAge>> ages,
        Optional<SortedMap<InstanceId, List<Condition>>> reported,
        Optional<Absences> absences,
        Optional<List<Observations.SeenLink>> links) {

    public LiveInputs {
        replication = List.copyOf(replication);
    }

    /** What the agent of that instance reports, if it is reachable. */
    public List<Condition> conditionsOf(InstanceId id) {
        return reported.map(all -> all.get(id)).orElse(List.of());
    }

    public static LiveInputs of(ClusterState state, Observations observations, Instant now, Optional<Refusal> refusal) {
        var disks = new TreeMap<InstanceId, DiskReport>();
        state.instances()
                .keySet()
                .forEach(
                        id -> DiskFullSwitchover.space(observations.node(id)).ifPresent(space -> disks.put(id, space)));
        var clients = new TreeMap<InstanceId, ClientsReport>();
        observations
                .nodes()
                .forEach((id, node) -> node.currentReport()
                        .flatMap(AgentReport::clients)
                        .ifPresent(report -> clients.put(id, report)));
        var ages = new TreeMap<InstanceId, HostAge>();
        observations.nodes().forEach((id, node) -> HostAge.of(node).ifPresent(age -> ages.put(id, age)));
        var reported = new TreeMap<InstanceId, List<Condition>>();
        observations
                .nodes()
                .forEach((id, node) -> node.currentReport()
                        .map(Condition::in)
                        .filter(all -> !all.isEmpty())
                        .ifPresent(all -> reported.put(id, all)));
        return new LiveInputs(
                now,
                RecordedObservations.of(state, observations, true),
                state.leader()
                        .flatMap(leader -> observations.node(leader.instance()).postgres())
                        .map(PostgresReport::standbys)
                        .orElse(List.of()),
                refusal,
                Optional.of(state.instances().keySet().stream()
                        .flatMap(id -> observations.node(id).currentReport().stream())
                        .flatMap(LiveInputs::faults)
                        .toList()),
                Optional.of(disks),
                SiteStatus.of(DecisionContext.preview(state, observations, now), ClusterDecider.RULES),
                Optional.of(clients),
                Optional.of(ages),
                Optional.of(reported),
                Absences.of(DecisionContext.preview(state, observations, now)),
                Optional.of(observations.links().stream()
                                .filter(seen -> seen.isValidAt(now))
                                .toList())
                        .filter(some -> !some.isEmpty()));
    }

    private static Stream<String> faults(AgentReport report) {
        return Condition.in(report).stream()
                .filter(Condition::isFault)
                .map(one -> report.instance() + ": " + one.message());
    }
}
