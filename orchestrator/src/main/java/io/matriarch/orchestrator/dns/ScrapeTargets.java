package io.matriarch.orchestrator.dns;

import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.sidecar.BalancerSpec;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The Prometheus targets of a cluster, labeled with cluster, instance, address and job.
 *
 * @see <a
 *     href="https://prometheus.io/docs/prometheus/latest/configuration/configuration/#file_sd_config">file_sd_config</a>
 */
final class ScrapeTargets {

    private ScrapeTargets() {}

    /** The text of a file, in YAML. Everything in quotes: a cluster may be called "off" or "1e3". */
    static String of(ClusterState state) {
        return state.instances().values().stream()
                .map(instance -> groups(instance, state.settings()))
                .collect(Collectors.joining());
    }

    /** The scheme is a label of a whole group. */
    private static String groups(InstanceState instance, ClusterSettings settings) {
        var ports = ports(settings);
        return instance.spec().settingsIn(settings).servesHttps()
                ? group(instance, ports.subList(0, 1), ", __scheme__: \"https\"")
                        + group(instance, ports.subList(1, ports.size()), "")
                : group(instance, ports, "");
    }

    private static String group(InstanceState instance, List<Port> ports, String moreLabels) {
        var address = instance.spec().address();
        var targets = ports.stream()
                .map(port -> "    - \"%s:%d\" # %s%n".formatted(address.inUrl(), port.number(), port.whose()))
                .collect(Collectors.joining());
        return """
                - labels: { cls: "%s", ins: "%s", ip: "%s", job: "pgsql"%s }
                  targets:
                %s""".formatted(instance.id().cluster(), instance.id(), address, moreLabels, targets);
    }

    private record Port(int number, String whose) {}

    /** The agent's comes first. */
    private static List<Port> ports(ClusterSettings settings) {
        var ports = new ArrayList<Port>();
        ports.add(new Port(settings.restPort(), "agent"));
        settings.sidecars()
                .metrics()
                .flatMap(MetricsSpec::postgresPort)
                .ifPresent(port -> ports.add(new Port(port, "PostgreSQL")));
        settings.sidecars()
                .metrics()
                .flatMap(MetricsSpec::poolerPort)
                .filter(_ -> settings.sidecars().pooler().isPresent())
                .ifPresent(port -> ports.add(new Port(port, "PgBouncer")));
        settings.sidecars()
                .balancer()
                .map(BalancerSpec::statsPort)
                .ifPresent(port -> ports.add(new Port(port, "HAProxy")));
        ports.add(new Port(settings.sidecars().logsPort(), "logs"));
        return ports;
    }
}
