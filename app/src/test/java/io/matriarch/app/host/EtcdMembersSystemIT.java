package io.matriarch.app.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.testing.TestHosts;
import io.matriarch.simulator.installation.OrchestratorProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code prepare} changes the members of its etcd, on bare hosts with systemd. Needs root. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class EtcdMembersSystemIT {

    private static final String SUBNET = "10.213.47";
    private static final String REMOVE = "--remove-etcd-members";

    private final Path directory;
    private final TestHosts hosts = TestHosts.boot("members", SUBNET, 11, 3);

    private String clusters = "";
    private String certificate = "member.pem";

    EtcdMembersSystemIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void removeHosts() {
        hosts.close();
    }

    @Test
    void addsReplacesAndRemovesMembers() throws Exception {
        assertThat(prepare(List.of(1))).contains("the hosts are ready");
        etcdctl(1, "put kept yes");

        // What a run leaves that is interrupted after its first request to etcd.
        etcdctl(1, "member add any --learner --peer-urls https://%s.13:2380".formatted(SUBNET));
        assertThat(prepare(List.of(1, 2, 3))).contains("the hosts are ready");
        assertVoters(3, 3);

        // From here on etcd requires users, also for an inventory that has no cluster.
        clusters =
                ", pg-a: { hosts: { %s.11: { pg_seq: 1, pg_role: primary } }, vars: { pg_cluster: pg-a, pg_etcd_login: true } }"
                        .formatted(SUBNET);
        assertThat(prepare(List.of(1, 2, 3))).contains("turn on authentication", "the hosts are ready");
        clusters = "";
        certificate = "root.pem";

        hosts.run(2, "systemctl stop matriarch-etcd; rm -r /var/lib/matriarch-etcd")
                .orThrow();
        assertThat(prepare(List.of(1, 2, 3))).contains("remove the member", "the hosts are ready");
        assertVoters(2, 3);

        assertThat(prepare(List.of(2, 3))).contains(REMOVE, "nothing was changed");
        hosts.run(3, "systemctl stop matriarch-etcd").orThrow();
        assertThat(prepare(List.of(2, 3), REMOVE)).contains("would lose its quorum", "nothing was changed");
        hosts.run(3, "systemctl start matriarch-etcd").orThrow();
        assertThat(prepare(List.of(2, 3), REMOVE)).contains("the hosts are ready");
        assertVoters(2, 2);
        assertThat(hosts.run(1, "systemctl is-enabled matriarch-etcd").output()).contains("disabled");
        assertThat(prepare(List.of(1, 2, 3))).contains("move its data away", "nothing was changed");

        // Only etcd's leader promotes a member now, and here it is the one that leaves the group.
        hosts.run(1, "rm -r /var/lib/matriarch-etcd /etc/default/matriarch-etcd")
                .orThrow();
        var follower = etcdctl(2, "endpoint status").contains(", true, ") ? 3 : 2;
        assertThat(prepare(List.of(1, follower), REMOVE)).contains("the hosts are ready");
        assertVoters(1, 2);
    }

    private void assertVoters(int host, int count) {
        assertThat(etcdctl(host, "member list").lines()).hasSize(count).allMatch(line -> line.endsWith("false"));
        assertThat(etcdctl(host, "get kept")).contains("yes");
    }

    private String etcdctl(int host, String arguments) {
        return hosts.run(
                        host,
                        "cd /etc/matriarch-etcd; etcdctl --cacert ca.crt --cert %s --key %s --endpoints https://%s.1%d:2379 %s"
                                .formatted(certificate, certificate, SUBNET, host, arguments))
                .orThrow();
    }

    private String prepare(List<Integer> group, String... options) throws Exception {
        var members =
                group.stream().map(host -> "%s.1%d: {}".formatted(SUBNET, host)).collect(Collectors.joining(", "));
        Files.writeString(
                directory.resolve("inventory.yml"),
                "all: { children: { etcd: { hosts: { %s } }%s } }".formatted(members, clusters));
        Files.writeString(
                directory.resolve("matriarch.conf"),
                "matriarch { data-directory = \"%1$s\", ssh { identity-file = \"%2$s\", known-hosts = \"%3$s\" } }"
                        .formatted(directory, hosts.adminKey(), hosts.knownHosts()));
        var command = new ArrayList<>(List.of(
                OrchestratorProcess.javaHome().resolve("bin/java").toString(),
                "-XX:-UseBASE64Intrinsics",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                OrchestratorProcess.ownJar().toAbsolutePath().toString()));
        command.addAll(List.of("prepare", "inventory.yml", "--config=matriarch.conf"));
        command.addAll(List.of("--ssh-user=" + TestHosts.ADMIN, "--ssh-key=" + hosts.adminKey()));
        command.addAll(List.of(options));
        var process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        System.out.printf("prepare %s: exit code %d%n%s%n", group, process.waitFor(), output);
        return output;
    }
}
