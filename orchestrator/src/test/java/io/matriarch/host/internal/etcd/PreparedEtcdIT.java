package io.matriarch.host.internal.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.host.Finding;
import io.matriarch.host.Hosts;
import io.matriarch.host.InventorySource;
import io.matriarch.host.internal.etcd.EtcdCertificates.Changes;
import io.matriarch.host.internal.etcd.EtcdCertificates.Member;
import io.matriarch.host.internal.survey.Account;
import io.matriarch.host.internal.survey.HostSpec;
import io.matriarch.host.internal.survey.HttpCall;
import io.matriarch.host.internal.survey.Installation;
import io.matriarch.host.internal.survey.Resources;
import io.matriarch.host.internal.survey.Step;
import io.matriarch.host.internal.survey.Topology;
import io.matriarch.lease.EtcdChoice;
import io.matriarch.lease.EtcdClientFiles;
import io.matriarch.lease.EtcdLock;
import io.matriarch.protocol.agent.EtcdAccess;
import io.matriarch.runtime.FreePort;
import io.matriarch.runtime.SecureChance;
import io.matriarch.runtime.Ticker;
import io.matriarch.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real etcd with the configuration and the certificates of {@code prepare}, whose scripts run below a temporary directory. */
final class PreparedEtcdIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration YEAR = Duration.ofDays(365);

    private final Path root;
    private final int peerPort = freePort();
    private final InventorySource inventory = Hosts.inventory("""
            all:
              children:
                etcd: { hosts: { 127.0.0.1: { etcd_port: %d, etcd_peer_port: %d } } }
            """.formatted(freePort(), peerPort));
    private final List<String> declared = inventory.inventory().etcdEndpoints();
    private HostSpec host = Topology.of(inventory, Map.of()).hosts().getFirst();
    private final EtcdClientFiles files;
    private final EtcdChoice server;
    private final Instant now = Clock.systemUTC().instant();
    private @Nullable Process etcd;

    PreparedEtcdIT(@TempDir Path root) {
        this.root = root;
        files = EtcdClientFiles.in(root.resolve("data"));
        server = orchestrator(files);
    }

    @AfterEach
    void stopEtcd() throws InterruptedException {
        if (etcd != null) {
            etcd.destroyForcibly().waitFor();
        }
    }

    @Test
    void admitsOnlyClientsAndPeersWithItsCertificates() throws Exception {
        try (var startedBeforePrepare = new EtcdLock(declared, server.admission(declared), Ticker.system())) {
            assertThat(acquire(startedBeforePrepare)).isInstanceOf(EtcdLock.Outcome.Unknown.class);
            bootstrap(now);
            assertThat(acquire(startedBeforePrepare)).isInstanceOf(EtcdLock.Outcome.Held.class);
        }
        var client = server.access(declared);
        var anonymous = new EtcdAccess(client.authorities(), Optional.empty(), Optional.empty());
        for (var refused : List.of(EtcdAccess.OPEN, anonymous)) {
            var choice = new EtcdChoice(List.of(), refused);
            try (var lock = new EtcdLock(choice.endpoints(declared), choice.admission(declared), Ticker.system())) {
                assertThat(acquire(lock)).isInstanceOf(EtcdLock.Outcome.Unknown.class);
            }
        }

        var member = Files.readString(local(EtcdCertificates.DIRECTORY + "/member.pem"));
        var peers = new EtcdClientFiles(Files.createDirectory(root.resolve("peer")));
        Files.writeString(
                peers.file(declared.getFirst()), member + client.authorities().orElseThrow());
        assertThat(askPeerPort(peers.find(declared).orElseThrow())).contains("etcdserver");
        assertThatIOException().isThrownBy(() -> askPeerPort(client));
        assertThatIOException().isThrownBy(() -> askPeerPort(anonymous));

        assertThat(Stream.of(local(EtcdCertificates.DIRECTORY + "/ca.pem"), files.file(declared.getFirst())))
                .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .isEqualTo("rw-------"));
    }

    @Test
    void doctorWarnsOfExpiryAndPrepareRenewsWithoutARestart() throws Exception {
        bootstrap(now.minus(YEAR.multipliedBy(9)));

        assertThat(certificateProblems(now))
                .satisfiesExactly(
                        client -> assertThat(client).startsWith("WARNING certificates: the client certificate expires"),
                        member -> assertThat(member).startsWith("WARNING certificates: the certificate of https://"));
        assertThat(certificateProblems(now.plus(YEAR.multipliedBy(2))))
                .hasSize(2)
                .allMatch(problem -> problem.startsWith("ERROR"));
        var ofAgents = server.access(declared);

        assertThat(steps(prepare(now))).containsExactly("write /etc/matriarch-etcd/member.pem");

        assertThat(certificateProblems(now)).isEmpty();
        assertThat(server.access(declared)).isNotEqualTo(ofAgents);
        assertThat(answers(ofAgents)).isTrue();
        var again = prepare(now);
        assertThat(steps(again)).isEmpty();
        assertThat(again.clients()).isEmpty();
    }

    @Test
    void anOrchestratorWithoutItsFileGetsOneFromPrepareOrFromAnAgent() throws Exception {
        bootstrap(now);
        var agentUrls = server.endpoints(declared);
        var agent = server.access(declared);

        var second = orchestrator(EtcdClientFiles.in(root.resolve("second")));
        var otherEtcd = List.of("http://127.0.0.1:" + freePort());
        second.recover(otherEtcd, agentUrls, agent);
        assertThat(root.resolve("second")).doesNotExist();
        second.recover(declared, agentUrls, agent);
        assertThat(second.access(declared)).isEqualTo(server.access(declared));
        assertThat(second.endpoints(otherEtcd)).isEqualTo(otherEtcd);

        Files.writeString(files.file(declared.getFirst()), "damaged");
        assertThatThrownBy(() -> server.access(declared))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("run matriarch prepare");
        Files.delete(files.file(declared.getFirst()));
        assertThat(steps(prepare(now))).isEmpty();
        assertThat(answers(server.access(declared))).isTrue();
    }

    @Test
    void aMemberThatGetsANameGetsACertificateForIt() throws Exception {
        bootstrap(now);
        var named = Hosts.inventory(inventory.text().replace("127.0.0.1: {", "etcd.test: { ansible_host: 127.0.0.1,"));
        var url = server.endpoints(named.inventory().etcdEndpoints()).getFirst();
        var probe = new EtcdProbe(server.access(declared));
        assertThat(probe.status(url, List.of())).asString().contains("its certificate is not valid for etcd.test");

        host = Topology.of(named, Map.of()).hosts().getFirst();

        assertThat(steps(prepare(now))).containsExactly("write /etc/matriarch-etcd/member.pem");
        assertThat(steps(prepare(now))).isEmpty();
        assertThat(probe.status(url, List.of())).isInstanceOf(EtcdStatus.Answering.class);
        try (var lock = new EtcdLock(List.of(url), server.admission(declared), Ticker.system())) {
            assertThat(acquire(lock)).isInstanceOf(EtcdLock.Outcome.Held.class);
        }
    }

    private static EtcdChoice orchestrator(EtcdClientFiles files) {
        return new EtcdChoice(List.of(), EtcdAccess.OPEN, Optional.of(files));
    }

    private void bootstrap(Instant at) throws Exception {
        var bare = Hosts.bare(host);
        var settings = new EtcdPlanner(List.of(host), List.of(bare), Set.of())
                .plan(bare).steps().stream()
                        .filter(EtcdPlanner::enablesTls)
                        .map(step -> step.arguments().getLast().replace("=/", "=" + root + "/"))
                        .findFirst()
                        .orElseThrow();
        Account.current().replace(local(EtcdPlanner.CONFIG_FILE), settings);
        Files.createDirectories(local(EtcdPlanner.DATA_DIRECTORY).getParent());
        prepare(at);
        etcd = new ProcessBuilder(
                        "sh",
                        "-ac",
                        ". \"$0\"; exec etcd",
                        local(EtcdPlanner.CONFIG_FILE).toString())
                .redirectErrorStream(true)
                .redirectOutput(root.resolve("etcd.log").toFile())
                .start();
        Eventually.within(TIMEOUT, () -> answers(server.access(declared)));
    }

    private Changes prepare(Instant at) throws Exception {
        var paths = EtcdCertificates.PATHS.stream().map(path -> local(path).toString());
        var member = Member.of(host, sh(Resources.ETCD_CERTIFICATES, "", paths), false, files.find(declared));
        var changes = new EtcdCertificates(at, SecureChance.system()).plan(List.of(member), 1);
        var group =
                Files.readAttributes(root, PosixFileAttributes.class).group().getName();
        for (var step : changes.hosts().getFirst().steps()) {
            var secret = (Step.WriteSecret) step;
            var here = new Step.WriteSecret(local(secret.path()).toString(), group, secret.mode(), secret.text());
            sh(Resources.WRITE_SECRET, secret.text().value(), here.arguments().stream());
        }
        for (var client : changes.clients().entrySet()) {
            Account.current()
                    .replace(files.file(client.getKey()), client.getValue().value());
        }
        return changes;
    }

    private static List<String> steps(Changes changes) {
        return changes.hosts().getFirst().steps().stream()
                .map(Step::description)
                .toList();
    }

    private List<String> certificateProblems(Instant at) throws IOException {
        var config = Files.writeString(
                root.resolve("matriarch.conf"), "matriarch.data-directory = \"%s\"".formatted(root.resolve("data")));
        var installation = Installation.load(Optional.of(config), Map.of(), new ArrayList<>())
                .orElseThrow();
        var findings = new EtcdSurvey(installation, Topology.of(inventory, Map.of())).findings(List.of(), at);
        assertThat(findings).map(Finding::check).contains("certificates", "alarms");
        return Hosts.problems(findings).stream()
                .filter(problem -> !problem.startsWith("WARNING members: etcd has 1 member"))
                .toList();
    }

    private boolean answers(EtcdAccess access) {
        return new EtcdProbe(access).status(server.endpoints(declared).getFirst(), List.of())
                        instanceof EtcdStatus.Answering member
                && member.hasLeader();
    }

    private String askPeerPort(EtcdAccess access) throws IOException {
        return new HttpCall("https://127.0.0.1:" + peerPort, Optional.empty(), Optional.of(EtcdTls.of(access)))
                .get("/version")
                .body();
    }

    private static EtcdLock.Outcome acquire(EtcdLock lock) {
        return lock.acquire("/key", "owner", TIMEOUT, TIMEOUT);
    }

    private Path local(String path) {
        return Path.of(root + path);
    }

    private static String sh(String script, String input, Stream<String> arguments) throws Exception {
        var process = new ProcessBuilder(Stream.concat(Stream.of("sh", "-c", script, "sh"), arguments)
                        .toList())
                .redirectErrorStream(true)
                .start();
        try (var stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        }
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private static int freePort() {
        return FreePort.on(List.of("127.0.0.1")).orElseThrow();
    }
}
