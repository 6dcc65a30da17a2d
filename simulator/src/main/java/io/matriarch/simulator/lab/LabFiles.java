package io.matriarch.simulator.lab;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.LocalEtcd;
import io.matriarch.simulator.installation.LocalHost;
import io.matriarch.simulator.installation.WorkDirectory;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What a user would write: the inventory of the cluster, and the orchestrator's configuration. */
public final class LabFiles {

    public static final ClusterName CLUSTER = new ClusterName("pg-live");
    public static final int SSH = 2222;
    public static final int HTTP = 7400;
    static final int AKKA = 25520;

    /** The clients' user, its password and its database. */
    static final String CLIENTS = "live";

    private LabFiles() {}

    /** The inventory, in YAML. */
    static String inventory(List<LocalHost> hosts, ClusterSettings settings) {
        return """
                all:
                  vars: { pgbouncer_poolmode: transaction }
                  children:
                    %1$s:
                      hosts:
                %2$s      vars:
                        pg_cluster: %1$s
                        pg_rto: %3$s
                        pg_rpo: %4$d
                %6$s        pg_parameters: { shared_buffers: 64MB, max_connections: 60 }
                        pgbackrest_enabled: false
                        pg_users: [ { name: %5$s, password: %5$s } ]
                        pg_databases: [ { name: %5$s, owner: %5$s } ]
                """.formatted(
                        CLUSTER,
                        hosts.stream().map(LabFiles::host).collect(Collectors.joining()),
                        seconds(settings.rto()),
                        settings.rpoBytes(),
                        CLIENTS,
                        settings.named().orElseGet(TreeMap::new).entrySet().stream()
                                .map(setting -> "        %s: %s\n".formatted(setting.getKey(), setting.getValue()))
                                .collect(Collectors.joining()));
    }

    private static String host(LocalHost host) {
        return "        %s: { pg_seq: %d, pg_role: %s }\n"
                .formatted(
                        host.address(), host.instance().seq(), host.instance().seq() == 1 ? "primary" : "replica");
    }

    private static String seconds(Duration duration) {
        return duration.toMillis() % 1_000 == 0
                ? Long.toString(duration.toSeconds())
                : Double.toString(duration.toMillis() / 1e3);
    }

    /**
     * The orchestrator's configuration, in HOCON.
     *
     * @param user the operating system user of the nodes' processes
     * @param javaHome the agents' Java; empty to let them search for one
     */
    public static String configuration(
            LabNetwork net,
            WorkDirectory workDirectory,
            String user,
            List<LocalEtcd.Member> etcd,
            String javaHome,
            String token) {
        return """
                matriarch {
                  http { listen = "%1$s:%2$d", token = "%3$s" }
                  cluster.listen = "%1$s:%4$d"
                  data-directory = "%5$s"
                  journal.url = "jdbc:h2:file:%5$s/journal"
                  etcd.endpoints = [%6$s]
                  ssh {
                    user = "%7$s"
                    port = %8$d
                    identity-file = "%9$s"
                    known-hosts = "%10$s"
                  }
                  node.base-directory = "%11$s"
                  %12$s
                }
                """.formatted(
                        net.addressOfOrchestrator(),
                        HTTP,
                        token,
                        AKKA,
                        workDirectory.orchestrator(),
                        etcd.stream().map(member -> '"' + member.url() + '"').collect(Collectors.joining(", ")),
                        user,
                        SSH,
                        workDirectory.identity(),
                        workDirectory.knownHosts(),
                        workDirectory.nodes(),
                        javaHome.isEmpty() ? "" : "node.java-home = \"%s\"".formatted(javaHome));
    }
}
