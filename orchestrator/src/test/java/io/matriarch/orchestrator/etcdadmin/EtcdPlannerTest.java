package io.matriarch.orchestrator.etcdadmin;

import static io.matriarch.orchestrator.prepare.Hosts.bare;
import static io.matriarch.orchestrator.prepare.Hosts.declared;
import static io.matriarch.orchestrator.prepare.Hosts.problems;
import static io.matriarch.orchestrator.prepare.Hosts.steps;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.prepare.Hosts;
import io.matriarch.orchestrator.survey.HostPlan;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.HostSpec.EtcdPorts;
import io.matriarch.orchestrator.survey.HostSpec.SshOptions;
import io.matriarch.orchestrator.survey.Topology;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class EtcdPlannerTest {

    private static final List<HostSpec> MEMBERS = declared();
    private static final String INITIAL_CLUSTER =
            "etcd-10.0.0.1=http://10.0.0.1:2380,etcd-10.0.0.2=http://10.0.0.2:2380,etcd-10.0.0.3=http://10.0.0.3:2380";
    private static final String CONFIGURED = "etcd|initial-cluster|" + INITIAL_CLUSTER;

    /** The plan of the first member. */
    private static HostPlan plan(Set<String> answering, List<String> first, List<String> second) {
        var hosts = List.of(
                bare(MEMBERS.get(0), first.toArray(String[]::new)),
                bare(MEMBERS.get(1), second.toArray(String[]::new)),
                bare(MEMBERS.get(2)));
        return new EtcdPlanner(MEMBERS, hosts, answering).plan(hosts.getFirst());
    }

    @Test
    void bootstrapsAClusterWithCompaction() {
        var plan = plan(Set.of(), List.of(), List.of());

        assertThat(steps(plan))
                .containsExactly(
                        "install etcd-server, etcd-client; mask etcd.service",
                        "write /etc/default/matriarch-etcd",
                        "write /etc/systemd/system/matriarch-etcd.service",
                        "enable and start matriarch-etcd.service");
        assertThat(plan.steps().get(1).arguments().getLast().lines())
                .contains(
                        "ETCD_NAME=etcd-10.0.0.1",
                        "ETCD_LISTEN_CLIENT_URLS=https://10.0.0.1:2379",
                        "ETCD_INITIAL_CLUSTER=" + INITIAL_CLUSTER.replace("http:", "https:"),
                        "ETCD_CLIENT_CERT_AUTH=true",
                        "ETCD_PEER_CLIENT_CERT_AUTH=true",
                        "ETCD_AUTO_COMPACTION_RETENTION=1h");
    }

    @Test
    void continuesAnInterruptedBootstrap() {
        assertThat(steps(plan(Set.of(), List.of(), List.of(CONFIGURED)))).hasSize(4);
        assertThat(steps(plan(Set.of(), List.of(CONFIGURED, "etcd|package|yes"), List.of())))
                .containsExactly(
                        "write /etc/systemd/system/matriarch-etcd.service", "enable and start matriarch-etcd.service");
    }

    @Test
    void continuesAnInterruptedBootstrapWithTheSchemeThatItBeganWith() {
        var encrypted = CONFIGURED.replace("http:", "https:");

        assertThat(plan(Set.of(), List.of(), List.of(CONFIGURED)).steps()).noneMatch(EtcdPlanner::enablesTls);
        assertThat(plan(Set.of(), List.of(), List.of(encrypted)).steps()).anyMatch(EtcdPlanner::enablesTls);
        assertThat(plan(Set.of(), List.of(encrypted), List.of()).findings()).isEmpty();
    }

    @Test
    void refusesAConfigurationForOtherMembersBeforeTheFirstStart() {
        var plan = plan(Set.of(), List.of("etcd|initial-cluster|one=http://10.0.0.1:2380"), List.of());

        assertThat(plan.steps()).isEmpty();
        assertThat(problems(plan.findings())).singleElement().asString().contains("names other members");
    }

    @Test
    void keepsTheEditedFilesOfARunningMember() {
        var running = List.of(
                "etcd|initial-cluster|edited",
                "etcd|data|yes",
                "etcd|package|yes",
                "checksum|/etc/systemd/system/matriarch-etcd.service|edited",
                "unit-enabled|matriarch-etcd.service|enabled",
                "unit-active|matriarch-etcd.service|active");

        assertThat(plan(Set.of("10.0.0.1"), running, List.of())).isEqualTo(HostPlan.NOTHING);
    }

    @Test
    void replacesTheUnitOfAnEarlierReleaseWithoutARestart() {
        var running = List.of(
                CONFIGURED,
                "etcd|data|yes",
                "etcd|package|yes",
                "checksum|/etc/systemd/system/matriarch-etcd.service|" + EtcdPlanner.RELEASED_UNIT,
                "unit-enabled|matriarch-etcd.service|enabled",
                "unit-active|matriarch-etcd.service|active");

        assertThat(steps(plan(Set.of("10.0.0.1"), running, List.of())))
                .containsExactly("write /etc/systemd/system/matriarch-etcd.service");
    }

    @Test
    void leavesAnotherEtcdAlone() {
        var other = List.of("etcd|other|/var/lib/etcd/default/member");
        var silent = plan(Set.of(), other, List.of());

        assertThat(plan(Set.of("10.0.0.1"), other, List.of())).isEqualTo(HostPlan.NOTHING);
        assertThat(silent.steps()).isEmpty();
        assertThat(problems(silent.findings()))
                .singleElement()
                .asString()
                .contains("does not answer at http://10.0.0.1:2379");
    }

    @Test
    void neverBootstrapsBesideAnExistingMember() {
        assertThat(List.of(
                        plan(Set.of("10.0.0.2"), List.of(), List.of()),
                        plan(Set.of(), List.of(), List.of(CONFIGURED, "etcd|data|yes")),
                        plan(Set.of(), List.of(), List.of("etcd|other|/etc/etcd/etcd.conf"))))
                .allSatisfy(plan -> {
                    assertThat(plan.steps()).isEmpty();
                    assertThat(problems(plan.findings()))
                            .containsExactly(
                                    "ERROR etcd: the host has no etcd, but other hosts of the group etcd have one");
                });
    }

    @Test
    void readsTheLoginAndPortsOfHostsThatRunOnlyEtcd() {
        var inventory = Hosts.inventory("""
                all:
                  vars: { ansible_user: everywhere, ansible_port: 22 }
                  children:
                    etcd:
                      vars: { ansible_port: 2222, etcd_port: 12379 }
                      hosts:
                        10.0.0.1: { ansible_host: one.example.org, ansible_user: own, etcd_peer_port: 12380 }
                        10.0.0.2:
                    other: { vars: { ansible_user: unrelated }, hosts: { 10.0.0.7: {} } }
                """);

        assertThat(Topology.of(inventory, Map.of()).hosts())
                .map(host -> List.of(host.ssh(), host.etcd().orElseThrow()))
                .containsExactly(
                        List.of(
                                new SshOptions(
                                        Optional.of("own"),
                                        Optional.of("one.example.org"),
                                        Optional.of(2222),
                                        List.of()),
                                new EtcdPorts(12379, 12380)),
                        List.of(
                                new SshOptions(
                                        Optional.of("everywhere"), Optional.empty(), Optional.of(2222), List.of()),
                                new EtcdPorts(12379, 2380)));
    }
}
