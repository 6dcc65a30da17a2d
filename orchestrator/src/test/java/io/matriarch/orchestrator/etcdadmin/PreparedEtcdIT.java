package io.matriarch.orchestrator.etcdadmin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.admin.ClusterLogin;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.admin.EtcdClientFiles;
import io.matriarch.etcd.admin.LoginFiles;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.lease.EtcdLeaderLease;
import io.matriarch.etcd.lease.EtcdLock;
import io.matriarch.etcd.runtime.FreePort;
import io.matriarch.etcd.runtime.SecureRandoms;
import io.matriarch.etcd.vip.EtcdVirtualIpKey;
import io.matriarch.orchestrator.etcd.EtcdSettings;
import io.matriarch.orchestrator.etcdadmin.EtcdCertificates.Member;
import io.matriarch.orchestrator.prepare.Hosts;
import io.matriarch.orchestrator.survey.Account;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostScripts;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.HttpCall;
import io.matriarch.orchestrator.survey.Installation;
import io.matriarch.orchestrator.survey.InventorySource;
import io.matriarch.orchestrator.survey.PrepareStep;
import io.matriarch.orchestrator.survey.Topology;
import io.matriarch.orchestrator.testing.MemorySecrets;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.postgres.Secret;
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
    private Topology topology = Topology.of(inventory, Map.of());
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

    @Test
    void aClusterWithALoginNeitherReadsNorChangesTheKeysOfAnother() throws Exception {
        declareLogins("pg-a", "pg-ab", "root");
        createUsers(bootstrap(now));
        var lease = as("pg-ab", "lease grant 600").split(" ", -1)[1];
        assertThat(as("pg-ab", "put /pg/pg-ab/leader pg-ab-1 --lease " + lease)).isEqualTo("OK");

        assertThat(as("pg-a", "put /pg/pg-a/leader pg-a-1")).isEqualTo("OK");
        for (var request : List.of(
                "get /pg/pg-ab/leader",
                "get --prefix /pg/pg-a",
                "get --from-key /pg/pg-a/",
                "put /pg/pg-ab/leader pg-a-1",
                "del /pg/pg-ab/leader",
                "del --prefix /pg/",
                "lease revoke " + lease,
                "put /pg/.address/pg-ab/leader pg-a-1",
                "put /pg/.orchestrators/lease pg-a-1",
                "auth disable",
                "member remove 1")) {
            assertThat(as("pg-a", request)).as(request).contains("permission denied");
        }
        assertThat(as("pg-a", "watch --rev 1 /pg/pg-ab/leader"))
                .contains("canceled")
                .doesNotContain("pg-ab-1");
        assertThat(as("pg-ab", "get /pg/pg-a/leader")).contains("permission denied");
        assertThat(as("root", "get /pg/pg-a/leader")).contains("permission denied");
        assertThat(as("pg-ab", "get --prefix /pg/pg-ab/")).endsWith("pg-ab-1");

        var own = login("pg-a").find(declared).orElseThrow();
        var withoutPassword = new EtcdAccess(
                own.authorities(), own.identity(), Optional.of(new EtcdAccess.Login("root", new Secret(""))));
        assertThatIOException()
                .isThrownBy(() -> new EtcdProbe(withoutPassword).ask(declared, admin -> admin.keys("/")))
                .withMessageContaining("authentication failed");
        assertThat(etcdctl(local(EtcdCertificates.MEMBER_FILE), "get /pg/pg-a/leader"))
                .contains("permission denied");
        assertThat(etcdctl(files.file(declared.getFirst()), "auth disable")).contains("permission denied");
    }

    @Test
    void agentsAndPatronictlWorkWithAuthentication() throws Exception {
        declareLogins("pg-a");
        var planned = bootstrap(now);
        try (var withoutLogin = new EtcdLock(declared, new EtcdAdmission(server.access(declared)), Ticker.system())) {
            assertThat(acquire(withoutLogin)).isInstanceOf(EtcdLock.Outcome.Held.class);
            createUsers(planned);
            assertThat(acquire(withoutLogin)).isInstanceOf(EtcdLock.Outcome.Held.class);
        }
        as("pg-a", "put /pg/pg-a/config {\"ttl\":17}");

        var admission = new EtcdAdmission(login("pg-a").find(declared).orElseThrow());
        var self = InstanceId.parse("pg-a-1");
        try (var lease = new EtcdLeaderLease(declared, admission, "/pg/", self, Ticker.system());
                var address = new EtcdVirtualIpKey(declared, admission, "/pg/", self, Ticker.system())) {
            assertThat(address.read(TIMEOUT)).isPresent();
            lease.compact(lease.space(TIMEOUT).orElseThrow().revision(), TIMEOUT);
        }
        assertThat(as("pg-a", "get --rev 1 /pg/pg-a/config")).contains("has been compacted");

        var config = local(EtcdCertificates.DIRECTORY + "/patronictl.yml");
        Files.delete(config);
        var again = prepare(now);
        assertThat(steps(again)).containsExactly("write /etc/matriarch-etcd/patronictl.yml");
        assertThat(again.clients()).isEmpty();
        assertThat(again.userSteps()).isEmpty();

        // GettingStartedSystemIT runs patronictl itself.
        var patronictl = config.resolveSibling("patronictl.pem");
        var user = " --user patronictl:" + Files.readAllLines(config).getLast().split("\"", -1)[1];
        assertThat(etcdctl(patronictl, "get /pg/pg-a/config" + user)).contains("ttl");
        assertThat(etcdctl(patronictl, "del /pg/pg-a/config" + user)).contains("permission denied");
        assertThat(etcdctl(patronictl, "get /pg/pg-a/config")).contains("permission denied");
    }

    @Test
    void prepareRestoresTheUsersOfARebuiltEtcdButNotADeletedSharedOne() throws Exception {
        declareLogins("pg-a");
        createUsers(bootstrap(now));
        stopEtcd();
        Files.move(local(EtcdPlanner.DATA_DIRECTORY), root.resolve("lost"));
        declareLogins("pg-b");
        var planned = bootstrap(now);
        assertThat(as("pg-a", "put /pg/pg-a/epoch 1")).isEqualTo("OK");
        assertThat(certificateProblems(now)).singleElement().asString().contains("authentication is off");

        // This is what an interrupted run leaves.
        var admin = local(EtcdCertificates.DIRECTORY + "/root.pem");
        assertThat(etcdctl(admin, "user add matriarch --no-password")).contains("created");
        createUsers(planned);
        assertThat(as("pg-a", "put /pg/pg-a/epoch 2")).isEqualTo("OK");
        assertThat(as("pg-a", "get /pg/pg-b/epoch")).contains("permission denied");
        assertThat(etcdctl(files.file(declared.getFirst()), "put /pg/pg-c/epoch 1"))
                .isEqualTo("OK");

        etcdctl(admin, "user delete matriarch");
        createUsers(planned);
        assertThat(etcdctl(files.file(declared.getFirst()), "get /pg/pg-a/epoch"))
                .contains("permission denied");
        assertThat(certificateProblems(now)).isEmpty();
        try (var splitBrainLease = new EtcdLock(declared, server.admission(declared), Ticker.system())) {
            assertThat(acquire(splitBrainLease)).isInstanceOf(EtcdLock.Outcome.Held.class);
        }
        declare(false, "pg-b");
        assertThat(certificateProblems(now)).singleElement().asString().contains("lacks the user matriarch");
        assertThat(prepare(now).userSteps()).singleElement().asString().startsWith("create the user matriarch,");
    }

    @Test
    void authenticationStaysOffWhileItWouldLockOutARunningPatroni() throws Exception {
        declareLogins("pg-a");
        var plannedBefore = bootstrap(now);
        var admin = local(EtcdCertificates.DIRECTORY + "/root.pem");
        var leased = " --lease " + etcdctl(admin, "lease grant 600").split(" ", -1)[1];
        for (var key : List.of(
                "/pg/pg-b/epoch 1",
                "/pg/pg-b/leader pg-b-1" + leased,
                "/pg/pg-b/members/pg-b-1 {\"version\":\"0.3.0\"}" + leased,
                "/pg/.address/pg-b/leader pg-b-1" + leased,
                "/pg/building/members/building-1 {\"version\":\"0.3.0\"}" + leased,
                "/pg/stopped/members/one {\"version\":\"3.0.2\"}",
                "/pg/released/epoch 1",
                "/pg/released/members/one {\"version\":\"3.0.2\"}" + leased,
                "/service/other/leader one" + leased)) {
            assertThat(etcdctl(admin, "put " + key)).isEqualTo("OK");
        }

        assertThat(Hosts.problems(prepare(now).findings()))
                .singleElement()
                .asString()
                .startsWith("ERROR logins")
                .contains("under /pg/released/, /service/other/,");
        assertThat(plannedBefore.createUsers(_ -> {}, _ -> {})).isPresent();
        assertThat(etcdctl(admin, "user list")).isEmpty();

        for (var request : List.of(
                "user add patroni:secret",
                "role add patroni",
                "user grant-role patroni patroni",
                "role grant-permission patroni --prefix read /",
                "role grant-permission patroni --prefix readwrite /pg/released/",
                "user add matriarch --no-password",
                "role add matriarch",
                "user grant-role matriarch matriarch",
                "role grant-permission matriarch --prefix readwrite /")) {
            etcdctl(admin, request);
        }
        assertThat(prepare(now).findings()).singleElement().asString().contains("under /service/other/,");

        etcdctl(admin, "role grant-permission patroni --prefix readwrite /service/");
        var planned = prepare(now);
        assertThat(planned.findings()).isEmpty();
        createUsers(planned);
        assertThat(as("pg-a", "get /pg/pg-b/leader")).contains("permission denied");
    }

    @Test
    void everyOrchestratorSendsAClusterItsLoginOrNothing() throws Exception {
        declareLogins("pg-a");
        var cluster = new ClusterName("pg-a");
        var settings = topology.instances().findFirst().orElseThrow().settings();
        assertThat(logins(now).plan(List.of(), topology).findings())
                .singleElement()
                .asString()
                .contains("needs an etcd that prepare has set up");
        bootstrap(now);
        var journal = new MemorySecrets();
        var first = new EtcdSettings(() -> server, journal);
        var other = orchestrator(EtcdClientFiles.in(root.resolve("second")));
        var second = new EtcdSettings(() -> other, journal);
        var ofAgents = first.declared(cluster, settings);
        assertThat(login("pg-a").find(declared)).contains(ofAgents.access());
        assertThat(new LoginFiles(files).root().find(declared))
                .contains(first.asOrchestrator(ofAgents).access());

        other.recover(declared, ofAgents.endpoints(), ofAgents.access());
        assertThat(root.resolve("second")).doesNotExist();
        other.recover(declared, ofAgents.endpoints(), server.access(declared));
        assertThatThrownBy(() -> second.declared(cluster, settings)).hasMessageContaining("run matriarch prepare");

        first.shareLogin(cluster, settings);
        assertThat(second.asOrchestrator(second.declared(cluster, settings))).isEqualTo(ofAgents);
        assertThatThrownBy(() -> second.declared(cluster, settings.withEtcdEndpoints(List.of("http://127.0.0.9:1"))))
                .hasMessageContaining("run matriarch prepare");
        Files.writeString(new LoginFiles(files).root().file(declared.getFirst()), "damaged");
        assertThat(first.asOrchestrator(ofAgents)).isEqualTo(ofAgents);
    }

    private void declareLogins(String... clusters) {
        declare(true, clusters);
    }

    private void declare(boolean login, String... clusters) {
        var text = new StringBuilder(inventory.text());
        for (var i = 0; i < clusters.length; i++) {
            text.append(
                    "    %1$s: { hosts: { 127.0.0.%2$d: { pg_seq: 1, pg_role: primary } }, vars: { pg_cluster: %1$s, pg_etcd_login: %3$s } }\n"
                            .formatted(clusters[i], i + 2, login));
        }
        topology = Topology.of(Hosts.inventory(text.toString()), Map.of());
    }

    private EtcdLogins logins(Instant at) {
        return new EtcdLogins(new EtcdCertificates(at, SecureRandoms.system()), new LoginFiles(files));
    }

    private static void createUsers(EtcdCredentials planned) throws InterruptedException {
        assertThat(planned.createUsers(_ -> {}, _ -> {})).isEmpty();
    }

    private EtcdClientFiles login(String cluster) {
        return new LoginFiles(files).of(new ClusterLogin(new ClusterName(cluster), "/pg/"));
    }

    private String as(String cluster, String request) throws Exception {
        return etcdctl(login(cluster).file(declared.getFirst()), request);
    }

    private String etcdctl(Path certificate, String request) throws Exception {
        var arguments = Stream.of(
                server.endpoints(declared).getFirst(),
                local(EtcdCertificates.TRUST_FILE).toString(),
                certificate.toString(),
                request);
        return sh(
                        "timeout 30 etcdctl --endpoints \"$1\" --cacert \"$2\" --cert \"$3\" --key \"$3\" $4 || true",
                        "",
                        arguments)
                .strip();
    }

    private static EtcdChoice orchestrator(EtcdClientFiles files) {
        return new EtcdChoice(List.of(), EtcdAccess.OPEN, Optional.of(files));
    }

    private EtcdCredentials bootstrap(Instant at) throws Exception {
        var bare = Hosts.bare(host);
        var settings = new EtcdPlanner(List.of(host), List.of(bare), Set.of())
                .plan(bare).steps().stream()
                        .filter(EtcdPlanner::enablesTls)
                        .map(step -> step.arguments().getLast().replace("=/", "=" + root + "/"))
                        .findFirst()
                        .orElseThrow();
        Account.current().replace(local(EtcdPlanner.CONFIG_FILE), settings);
        Files.createDirectories(local(EtcdPlanner.DATA_DIRECTORY).getParent());
        var changes = prepare(at);
        etcd = new ProcessBuilder(
                        "sh",
                        "-ac",
                        ". \"$0\"; exec etcd",
                        local(EtcdPlanner.CONFIG_FILE).toString())
                .redirectErrorStream(true)
                .redirectOutput(root.resolve("etcd.log").toFile())
                .start();
        Eventually.within(TIMEOUT, () -> answers(server.access(declared)));
        return changes;
    }

    private EtcdCredentials prepare(Instant at) throws Exception {
        var paths = EtcdCertificates.PATHS.stream().map(path -> local(path).toString());
        var member = Member.of(host, sh(HostScripts.ETCD_CERTIFICATES, "", paths), false, files.find(declared));
        var changes = logins(at).plan(List.of(member), topology);
        var group =
                Files.readAttributes(root, PosixFileAttributes.class).group().getName();
        for (var step : changes.hosts().getFirst().steps()) {
            var secret = (PrepareStep.WriteSecret) step;
            var here =
                    new PrepareStep.WriteSecret(local(secret.path()).toString(), group, secret.mode(), secret.text());
            sh(HostScripts.WRITE_SECRET, secret.text().value(), here.arguments().stream());
        }
        for (var client : changes.clients().entrySet()) {
            Account.current().replace(client.getKey(), client.getValue().value());
        }
        return changes;
    }

    private static List<String> steps(EtcdCredentials changes) {
        return changes.hosts().getFirst().steps().stream()
                .map(PrepareStep::description)
                .toList();
    }

    private List<String> certificateProblems(Instant at) throws IOException {
        var config = Files.writeString(
                root.resolve("matriarch.conf"), "matriarch.data-directory = \"%s\"".formatted(root.resolve("data")));
        var installation = Installation.load(Optional.of(config), Map.of(), new ArrayList<>())
                .orElseThrow();
        var findings = new EtcdSurvey(installation, topology).findings(List.of(), at);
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
