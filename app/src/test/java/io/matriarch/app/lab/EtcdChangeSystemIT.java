package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.system.AddressSudoRules;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabFiles;
import io.matriarch.simulator.lab.LabNetwork;
import io.matriarch.simulator.lab.Namespaces;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** etcd changes in every way while clients write. The server's configuration names only the first member throughout. Needs root. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class EtcdChangeSystemIT {

    private static final String VIRTUAL_IP = "10.97.47.99";
    private static final int REPLACEMENT = 4;
    private static final int OTHER = 5;
    private static final int AFTER_LOSS = 6;

    private final LabNetwork net = new LabNetwork("mxec", "10.97.47");
    private final AdoptionLab lab = new AdoptionLab(net, AdoptionLab.BIN);
    private final String first = net.addressOfEtcd(1);
    private final String replacement = lab.address(REPLACEMENT);
    private final String other = lab.address(OTHER);
    private final AddressSudoRules sudoRules;
    private long rpo;

    EtcdChangeSystemIT() throws IOException {
        sudoRules = new AddressSudoRules(net, 3);
    }

    @AfterEach
    void removeLab() throws IOException {
        lab.printLogs("agent.log");
        lab.close();
        sudoRules.close();
    }

    @Test
    void inQuorumMode() throws Exception {
        run(0);
    }

    @Test
    void inAsyncMode() throws Exception {
        run(1 << 20);
    }

    private void run(long rpoBytes) throws Exception {
        rpo = rpoBytes;
        lab.build("");
        applied(first);
        assertThat(sql(1, "create table writes (client text); grant all on writes to app"))
                .isEmpty();
        lab.await("the virtual IP", () -> agentLog(1).contains("added virtual IP"));
        var writers = List.of(
                new Pgbench(lab, "session", lab.address(1), 5432, false),
                new Pgbench(lab, "logins", VIRTUAL_IP, 5432, true));
        var logged = agentLog(1).length();
        var lease = lease(first);
        var agent = AdoptionLab.read(home(1).resolve("agent/agent.pid"));

        replaceTheOnlyMember();
        lab.crash(3);
        changeTheLogin();
        move();

        assertThat(lease(other)).isEqualTo(lease);
        assertThat(home(1).resolve("agent/agent.pid")).hasContent(agent);
        assertThat(agentLog(1).substring(logged)).doesNotContain("added virtual IP");
        var commits = 0;
        for (var writer : writers) {
            var result = writer.stop();
            System.out.printf("%s: %d commits, longest gap %s%n", writer.name(), result.commits(), result.longestGap());
            assertThat(result.failed()).as(result.output()).isFalse();
            commits += result.commits();
        }

        lab.orchestrator().kill();
        lab.boot(3);
        lab.orchestrator().start();
        awaitInUse(other, 3);
        changeThePassword();
        loseEtcd();
        lab.crash(1);
        lab.await("a failover with the virtual IP", () -> (agentLog(2) + agentLog(3)).contains("added virtual IP"));
        assertThat(Integer.parseInt(sql(2, "select count(*) from writes"))).isGreaterThanOrEqualTo(commits);
    }

    private void replaceTheOnlyMember() throws InterruptedException {
        var peer = "http://%s:2380".formatted(replacement);
        etcdctl(first, "member", "add", "etcd" + REPLACEMENT, "--learner", "--peer-urls", peer);
        startEtcd(REPLACEMENT, "existing", "%s=http://%s:2380,".formatted(net.etcd(1), first));
        lab.await("the promotion", () -> succeeds(first, "member", "promote", idOf(replacement)));
        applied(first, replacement);
        awaitInUse(replacement, 1, 2, 3);
        etcdctl(first, "move-leader", idOf(replacement));
        var old = idOf(first);
        lab.await("the removal", () -> succeeds(replacement, "member", "remove", old));
        applied(replacement);
    }

    private void changeTheLogin() throws InterruptedException {
        configureLogin("root", "first-secret");
        applied(replacement);
        awaitInUse("first-secret", 1, 2);
        enableLogins(replacement);

        configureLogin("next", "wrong-secret");
        assertThat(apply(List.of(), replacement).output())
                .contains("authentication failed", "nothing was changed")
                .doesNotContain("wrong-secret");

        configureLogin("next", "second-secret");
        applied(replacement);
        awaitInUse("second-secret", 1, 2);
    }

    private void move() throws InterruptedException {
        assertThat(apply(List.of(), other).output()).contains("etcd is unreachable", "nothing was changed");
        startEtcd(OTHER, "new", "");
        lab.await("the other etcd", () -> succeeds(other, "get", "/"));
        assertThat(apply(List.of(), other).output()).contains("--move-etcd", "nothing was changed");
        assertThat(apply(List.of("--move-etcd", "--dry-run"), other).output()).contains("move to the etcd");
        assertThat(etcdctl(other, "get", "--prefix", "/")).isBlank();
        cancelAMoveThatThePrimaryCannotMake();

        assertThat(apply(List.of("--move-etcd", "--no-wait"), other).exitCode()).isZero();

        lab.crash(REPLACEMENT);
        lab.await("the end of the move", () -> !operations().contains("etcd-move"));
        awaitInUse(other, 1, 2);
    }

    /** One mode cancels with {@code abort}, the other with the previous inventory. */
    private void cancelAMoveThatThePrimaryCannotMake() {
        Programs.output(List.of("ip", "-n", net.node(1), "route", "add", "unreachable", other));
        assertThat(apply(List.of("--move-etcd", "--no-wait"), other).output()).contains("has not moved yet");
        assertThat(operations()).contains("etcd-move", "the primary's agent to copy the keys", "matriarch abort");
        assertThat(permit()).isNotBlank();

        if (rpo == 0) {
            assertThat(lab.matriarch("abort", "pg-live", "etcd-move").exitCode())
                    .isZero();
        } else {
            applied(replacement);
        }

        assertThat(operations()).doesNotContain("etcd-move");
        assertThat(permit()).isBlank();
        Programs.output(List.of("ip", "-n", net.node(1), "route", "del", "unreachable", other));
        assertThat(apply(List.of(), other).output()).contains("--move-etcd", "nothing was changed");
    }

    private String permit() {
        return etcdctl(replacement, "--user=root:first-secret", "get", "/pg/pg-live/move");
    }

    private String operations() {
        return lab.matriarch("operations", "pg-live").output();
    }

    private void changeThePassword() throws InterruptedException {
        enableLogins(other);
        etcdctl(other, "--user=root:first-secret", "user", "delete", "next");
        etcdctl(other, "--user=root:first-secret", "user", "add", "next:third-secret");
        etcdctl(other, "--user=root:first-secret", "user", "grant-role", "next", "root");
        configureLogin("next", "third-secret");
        applied(other);
        awaitInUse("third-secret", 1, 2, 3);
    }

    private void loseEtcd() throws InterruptedException {
        var empty = lab.address(AFTER_LOSS);
        lab.crash(OTHER);
        startEtcd(AFTER_LOSS, "new", "");
        lab.await("the empty etcd", () -> succeeds(empty, "get", "/"));
        assertThat(apply(List.of("--move-etcd"), empty).output()).contains("cannot move there");
        etcdctl(empty, "put", "/pg/pg-live/epoch", "1 pg-live-1");
        applied(empty);
        awaitInUse(empty, 1, 2, 3);
        lab.await(
                "the leader key",
                () -> etcdctl(empty, "get", "/pg/pg-live/leader").contains("pg-live-1"));
        lab.await(
                "the standby set",
                () -> rpo > 0 || etcdctl(empty, "get", "/pg/pg-live/sync").contains("\"former\":[]"));
    }

    private static void enableLogins(String etcd) {
        etcdctl(etcd, "user", "add", "root:first-secret");
        etcdctl(etcd, "user", "add", "next:second-secret");
        etcdctl(etcd, "auth", "enable");
        etcdctl(etcd, "--user=root:first-secret", "user", "grant-role", "next", "root");
    }

    private void configureLogin(String user, String password) {
        var file = lab.files().configuration();
        lab.files()
                .write(
                        file,
                        AdoptionLab.read(file)
                                + "matriarch.etcd { user = %s, password = %s }\n".formatted(user, password));
    }

    private void applied(String... etcd) {
        var isComplete = !Namespaces.processes(net.node(3)).isEmpty();
        assertThat(apply(isComplete ? List.of() : List.of("--no-wait"), etcd).exitCode())
                .isZero();
    }

    private AdoptionLab.Run apply(List<String> options, String... etcd) {
        lab.files().write(lab.files().inventory(), """
                all:
                  children:
                    etcd: { hosts: { %s: {} } }
                    pg-live:
                      hosts:
                        %s: { pg_seq: 1, pg_role: primary }
                        %s: { pg_seq: 2, pg_role: replica }
                        %s: { pg_seq: 3, pg_role: replica }
                      vars:
                        pg_cluster: pg-live
                        pg_rpo: %d
                        pg_parameters: { shared_buffers: 64MB }
                        pgbackrest_enabled: false
                        pg_vip_enabled: true
                        pg_vip_address: %s/24
                        pg_users: [ { name: app, password: app-secret } ]
                """.formatted(
                        String.join(": {}, ", etcd), lab.address(1), lab.address(2), lab.address(3), rpo, VIRTUAL_IP));
        return lab.matriarch(
                Stream.concat(Stream.of("apply", lab.files().inventory().toString()), options.stream())
                        .toArray(String[]::new));
    }

    private void startEtcd(int host, String state, String peers) {
        lab.addHost(host);
        var name = "etcd" + host;
        var command =
                """
                etcd --name %1$s --data-dir %3$s/%1$s --listen-client-urls %2$s:2379 --advertise-client-urls %2$s:2379
                --listen-peer-urls %2$s:2380 --initial-advertise-peer-urls %2$s:2380
                --initial-cluster-state %4$s --initial-cluster %5$s%1$s=%2$s:2380
                """.formatted(name, "http://" + lab.address(host), lab.files().etcd(), state, peers);
        lab.start(name, lab.on(host, command.strip().split("\\s", -1)));
    }

    private void awaitInUse(String text, int... hosts) throws InterruptedException {
        for (var host : hosts) {
            lab.await(
                    text + " on host " + host,
                    () -> AdoptionLab.read(home(host).resolve("agent/etcd.json"))
                            .contains(text));
        }
    }

    private String idOf(String address) {
        return etcdctl(first, "member", "list")
                .lines()
                .filter(line -> line.contains(address + ":"))
                .findFirst()
                .orElseThrow()
                .replaceFirst(",.*", "");
    }

    private static String lease(String etcd) {
        return etcdctl(etcd, "get", "/pg/pg-live/leader", "-w", "fields")
                .lines()
                .filter(line -> line.contains("Lease"))
                .findFirst()
                .orElseThrow();
    }

    private static boolean succeeds(String etcd, String... arguments) {
        try {
            etcdctl(etcd, arguments);
            return true;
        } catch (InstallationFailure notYet) {
            return false;
        }
    }

    private static String etcdctl(String etcd, String... arguments) {
        return Programs.output(
                Stream.concat(Stream.of("etcdctl", "--endpoints=" + etcd + ":2379"), Stream.of(arguments))
                        .toList());
    }

    private String sql(int host, String sql) {
        return lab.ask(host, home(host).resolve("sockets"), sql);
    }

    private String agentLog(int host) {
        return AdoptionLab.read(home(host).resolve("agent/agent.log"));
    }

    private Path home(int host) {
        return lab.files().node(LabFiles.CLUSTER.instance(host));
    }
}
