package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.core.host.EtcdHosts;
import io.matriarch.core.host.FleetHost;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.explain.Planned;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Hosts, in the order in which they would be maintained.
 *
 * @param operation that a command has started
 * @param plans what the command does, for each cluster or host
 */
@Schema("Hosts")
public record HostsBody(
        Optional<String> operation,
        List<Entry> hosts,
        List<String> warnings,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<PlanBody>> plans)
        implements Planned {

    /** Without plans. */
    public HostsBody(Optional<String> operation, List<Entry> hosts, List<String> warnings) {
        this(operation, hosts, warnings, Optional.empty());
    }

    /**
     * @param etcd {@code leader}, {@code member} or {@code down}, if it has a member of an etcd
     * @param etcdHosts the hosts of all members of that etcd
     * @param differs how its collations or libraries differ from the primary's, or on the primary from what its data need
     * @param operation its last drain, maintenance or replacement, which the next fields describe
     * @param busy whether that goes on by itself
     */
    @Schema("Host")
    public record Entry(
            String host,
            @Is(ClusterName.class) String cluster,
            @Is(InstanceId.class) String instance,
            boolean leader,
            Optional<String> zone,
            Optional<String> etcd,
            List<String> etcdHosts,
            Optional<String> differs,
            Optional<String> operation,
            Optional<String> kind,
            @OneOf(constantsOf = HostWork.Phase.class) Optional<String> phase,
            Optional<Instant> since,
            boolean busy,
            Optional<String> successor,
            Optional<String> obstacle,
            Optional<String> failure) {

        /** This host for an operation that no longer works on it. */
        public Entry endedBy(String why) {
            return new Entry(
                    host,
                    cluster,
                    instance,
                    leader,
                    zone,
                    etcd,
                    etcdHosts,
                    differs,
                    operation,
                    kind,
                    phase,
                    since,
                    false,
                    successor,
                    obstacle,
                    Optional.of(why));
        }

        public static Entry of(FleetHost host, List<EtcdHosts> etcds) {
            var voters = etcds.stream()
                    .filter(etcd -> etcd.isOn(host.address()))
                    .flatMap(etcd -> etcd.voters().stream())
                    .toList();
            var work = host.work();
            var order = work.map(HostWork::order);
            return new Entry(
                    host.address(),
                    host.cluster().name().value(),
                    host.id().value(),
                    host.leads(),
                    host.member().spec().zone(),
                    voters.stream()
                            .filter(voter -> voter.host().equals(host.address()))
                            .findFirst()
                            .map(voter -> voter.leads() ? "leader" : voter.isHealthy() ? "member" : "down"),
                    voters.stream()
                            .map(EtcdHosts.Voter::host)
                            .distinct()
                            .sorted()
                            .toList(),
                    new HostEligibility(host.cluster(), host.member()).finding(),
                    order.map(one -> one.operation().value()),
                    order.map(HostOrder::kind),
                    work.map(one -> one.phase().word()),
                    work.map(HostWork::since),
                    host.isBusy(),
                    order.flatMap(HostOrder::successor).map(InstanceId::value),
                    work.flatMap(HostWork::obstacle),
                    work.flatMap(HostWork::failure));
        }
    }
}
