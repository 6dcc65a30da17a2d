package io.matriarch.protocol.sidecar;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a cluster's sidecars, which the agents run. An absent one is not run, and older journals have none.
 *
 * @param services in the order in which they were declared; each with a port of its own
 * @param balancer HAProxy on every node, which opens the ports of the services
 * @param virtualAddress the virtual IP, which follows the primary
 * @param metrics exporters on every node
 * @param backups pgBackRest, and the archive of WAL
 * @param pooler PgBouncer on every node, to which services may lead
 * @param logs where the logs of all nodes go
 * @param dns the cluster's DNS names, unless they are the default
 * @param listen where its servers and poolers listen, unless that is only the node's own address
 * @param extensions the extensions to install on its hosts, besides those of the declared databases
 * @param names the inventory's DNS entries for other hosts, if any
 */
@Withers
public record SidecarSettings(
        List<ServiceSpec> services,
        Optional<BalancerSpec> balancer,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<VirtualIpSpec> virtualAddress,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<MetricsSpec> metrics,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<BackupSpec> backups,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<PoolerSpec> pooler,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<LogsSpec> logs,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DnsSpec> dns,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ListenSpec> listen,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> extensions,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<HostLine>> names)
        implements SidecarSettingsBuilder.With {

    /** No sidecar. */
    public static final SidecarSettings NONE = new SidecarSettings(List.of(), Optional.empty());

    public SidecarSettings {
        services = List.copyOf(services);
        extensions = extensions.map(List::copyOf);
        names = names.map(List::copyOf);
    }

    /** With only services and HAProxy. */
    public SidecarSettings(List<ServiceSpec> services, Optional<BalancerSpec> balancer) {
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
    public SidecarSettings withAccessToPooler(AccessSpec access) {
        return withPooler(pooler.map(one -> one.withAccess(access)));
    }

    /** Whether servers and poolers have to listen on the virtual IP themselves, because there is no HAProxy. */
    public boolean listensOnVirtualIp() {
        return virtualAddress.isPresent() && balancer.isEmpty();
    }

    /** The service of that suffix. */
    public Optional<ServiceSpec> service(String suffix) {
        return services.stream()
                .filter(service -> service.suffix().equals(suffix))
                .findFirst();
    }

    public SidecarSettings withMetrics(MetricsSpec wanted) {
        return withMetrics(Optional.of(wanted));
    }

    /** The port for the metrics of log shipping, also while no logs are shipped. */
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
        if (listensOnVirtualIp() && listen.map(ListenSpec::hasVirtualIp).orElse(true)) {
            // The virtual IP moves between hosts, so it cannot be bound by its address.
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
