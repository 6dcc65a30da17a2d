package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.id.NodeAddress;
import java.util.List;
import java.util.Optional;

/**
 * What a cluster has around its PostgreSQL servers, run by the agents. A part that is absent is not run; so is everything in a
 * cluster that was declared before there was any of it.
 *
 * @param services in the order in which they were declared; each with a port of its own
 * @param balancer HAProxy on every node, which opens the ports of the services
 * @param virtualAddress an address that goes with the leader
 * @param metrics exporters on every node
 * @param backups pgBackRest, and the archive of WAL
 * @param pooler PgBouncer on every node, to which services may lead
 * @param logs where the logs of all nodes go
 * @param dns what the cluster is called in DNS, where that is not the usual
 * @param listen where its servers and poolers listen, where that is not the node's own address alone
 * @param extensions what its hosts have ready for databases, beyond what those are declared to have
 * @param names of other hosts that DNS is to know, where its inventory has any
 */
@Withers
public record Periphery(
        List<ServiceSpec> services,
        Optional<BalancerSpec> balancer,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<VirtualAddressSpec> virtualAddress,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<MetricsSpec> metrics,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<BackupSpec> backups,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<PoolerSpec> pooler,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<LogsSpec> logs,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DnsSpec> dns,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ListenSpec> listen,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> extensions,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<HostLine>> names)
        implements PeripheryBuilder.With {

    /** PostgreSQL alone. */
    public static final Periphery NONE = new Periphery(List.of(), Optional.empty());

    public Periphery {
        services = List.copyOf(services);
        extensions = extensions.map(List::copyOf);
        names = names.map(List::copyOf);
    }

    /** Services, and who opens their ports. */
    public Periphery(List<ServiceSpec> services, Optional<BalancerSpec> balancer) {
        this(
                services,
                balancer,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** The same with these rules for the pooler, if there is one. */
    public Periphery withAccessToPooler(AccessSpec access) {
        return withPooler(pooler.map(one -> one.withAccess(access)));
    }

    /** Whether servers and poolers have to answer at the virtual address themselves, for there is no HAProxy that does. */
    public boolean answersThereItself() {
        return virtualAddress.isPresent() && balancer.isEmpty();
    }

    /** The service of that suffix. */
    public Optional<ServiceSpec> service(String suffix) {
        return services.stream()
                .filter(service -> service.suffix().equals(suffix))
                .findFirst();
    }

    /** The same with exporters like these. */
    public Periphery withMetrics(MetricsSpec wanted) {
        return withMetrics(Optional.of(wanted));
    }

    /** Where each node tells of its logs, also while they are sent nowhere. */
    public int logsPort() {
        return logs.map(LogsSpec::metricsPort)
                .or(() -> metrics.flatMap(MetricsSpec::logsPort))
                .orElse(MetricsSpec.DEFAULT_LOGS_PORT);
    }

    /**
     * Where the server of a node listens, and its pooler.
     *
     * @param nodes the addresses of all nodes
     */
    public String listenAddresses(NodeAddress own, List<NodeAddress> nodes) {
        if (answersThereItself() && listen.map(ListenSpec::hasVirtual).orElse(true)) {
            // It comes and goes, so it cannot be listened to by name.
            return "*";
        }
        return listen.map(declared -> declared.on(
                        own,
                        other -> nodes.contains(other)
                                || virtualAddress
                                        .filter(shared -> shared.address().equals(other))
                                        .isPresent()))
                .orElse(own.value());
    }
}
