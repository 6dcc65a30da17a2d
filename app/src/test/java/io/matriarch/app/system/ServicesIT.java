package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.app.system.ServiceClients.Failure;
import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What clients see through the services of one real cluster, on hosts of its own, while it loses servers and hosts. Needs root. Each test
 * leaves the cluster whole. The third instance is never promoted, so whoever does not lead of the first two is the next to do so.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ServicesIT {

    private static final LabNetwork NET = new LabNetwork("mxsv", "10.97.8");
    private static final String VIRTUAL_ADDRESS = "10.97.8.9";
    private static final int NODES = 3;
    private static final int CLIENTS = 6;

    private static final int WRITES = 5433;
    private static final int READS = 5434;
    private static final int LEADER = 5436;
    private static final int SLOW_READS = 5438;
    private static final int POSTGRES = 5432;
    private static final int POOLER = 6432;
    private static final int POOLER_OF_LEADER = 6433;

    private static final Duration AT_ONCE = Duration.ofSeconds(2);
    private static final Duration STALL = Duration.ofSeconds(5);
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int KNOCK_MILLIS = 100;

    /** Nine watchers that log in or scrape more often take the processors from what they time. */
    private static final Duration POLL = Duration.ofMillis(100);

    private static final Path FILES =
            Path.of("/tmp/matriarch-live-" + ProcessHandle.current().pid());
    private static final Pattern AGENT = Pattern.compile("\"(\\S+)\" # agent");

    private final RealTime time = RealTime.real();
    private final HttpClient http = HttpClient.newBuilder()
            .connectTimeout(Duration.ofMillis(KNOCK_MILLIS))
            .build();
    private final Path patroni;
    private final AddressSudoRules sudoRules;
    private final Lab lab;

    ServicesIT(@TempDir Path directory) throws Exception {
        sudoRules = new AddressSudoRules(NET, NODES);
        lab = Lab.build(NET, ClusterSettings.defaults(), NODES, time, _ -> {});
        patroni = Files.writeString(
                directory.resolve("patronictl.yml"),
                "{ scope: %s, namespace: /pg/, etcd3: { hosts: [ %s ] } }"
                        .formatted(
                                lab.cluster(),
                                lab.etcdAddresses().stream()
                                        .map(address -> '"' + address + ":2379\"")
                                        .collect(Collectors.joining(", "))));
    }

    @BeforeAll
    void declare() throws Exception {
        var inventory = FILES.resolve("inventory.yml");
        var declared = Files.readString(inventory)
                .replace("pg_seq: 3,", "pg_seq: 3, patroni_tags: { nofailover: true },")
                .replace("pg_users: [", "pg_users: [ { name: clerk, password: clerk },")
                .replace("vars:\n", """
                        vars:
                                pg_vip_enabled: true
                                pg_vip_address: %s/24
                                pg_dns_target: primary
                                pg_hba_rules: [ { user: clerk, db: all, addr: world, auth: deny, role: replica } ]
                        """.formatted(VIRTUAL_ADDRESS));
        lab.api().apply(inventory.toString(), declared);
        await(() -> serverOf(VIRTUAL_ADDRESS, POSTGRES).equals(leader().toString()));
        for (var replica : replicas()) {
            // The role and its rule reach a standby separately. Before both, it refuses the password.
            await(() -> refusalOf(replica, "clerk").orElse("").contains("pg_hba.conf"));
        }
        try (var connection = ServiceClients.connect(url(leader().address(), LEADER), "live");
                var statement = connection.createStatement()) {
            statement.execute("create table seen (at timestamptz default now())");
        }
    }

    @AfterAll
    void stop() throws IOException {
        http.close();
        lab.close();
        sudoRules.close();
    }

    /** A cluster is well before its sidecars have started, and before each HAProxy has checked each member. */
    @BeforeEach
    void everyServiceIsUp() throws InterruptedException {
        var leader = leader().toString();
        for (var host : lab.hosts()) {
            await(() -> serverOf(host.address(), POOLER).equals(host.toString()));
            for (var port : List.of(POOLER_OF_LEADER, WRITES, LEADER)) {
                await(() -> serverOf(host.address(), port).equals(leader));
            }
            for (var replica : names(replicas())) {
                await(() -> serverOf(host.address(), READS).equals(replica));
            }
        }
    }

    @AfterEach
    void isWhole() throws InterruptedException {
        await(lab::isHealthy);
    }

    @Test
    @Order(1)
    void readersNoticeALostHostOnlyWhereTheyWereConnectedToIt() throws Exception {
        var leader = leader();
        var replicas = replicas();
        try (var readers = new ServiceClients(url(leader.address(), READS), ServiceClients.READ, CLIENTS)) {
            await(() -> readers.areServedSince(Instant.EPOCH, names(replicas)));
            for (var lost : replicas) {
                var before = readers.failures().size();
                var since = Instant.now();
                lose(lost);
                await(() -> readers.areServedSince(since, othersThan(lost)));
                assertThat(readers.failures().stream().skip(before))
                        .extracting(Failure::server)
                        .isNotEmpty()
                        .containsOnly(lost.toString());
            }
            assertThat(readers.areServedSince(Instant.EPOCH, Set.of(leader.toString())))
                    .isTrue();
            assertThat(serverOf(leader.address(), SLOW_READS)).isEmpty();

            var before = readers.failures().size();
            replicas.forEach(ServicesIT::giveBack);
            await(() -> names(replicas).contains(serverOf(leader.address(), READS)));
            await(() -> names(replicas).contains(serverOf(leader.address(), SLOW_READS)));
            assertThat(readers.failures()).hasSize(before);
        }
    }

    @Test
    @Order(2)
    void aSwitchoverIsNoticedByNobodyButThoseWhoMustNotUseTheLeader() throws Exception {
        var next = next();
        var third = third();
        await(() -> serverOf(third.address(), SLOW_READS).equals(next.toString()));
        try (var writers = new ServiceClients(url(third.address(), WRITES), ServiceClients.WRITE, CLIENTS);
                var readers = new ServiceClients(url(third.address(), READS), ServiceClients.READ, CLIENTS);
                var slow = new ServiceClients(url(third.address(), SLOW_READS), ServiceClients.READ, 1)) {
            await(() -> writers.areServedSince(Instant.EPOCH, Set.of(leader().toString())));
            await(() -> slow.areServedSince(Instant.EPOCH, Set.of(next.toString())));

            lab.api().switchover();
            await(() -> writers.areServedSince(Instant.EPOCH, Set.of(next.toString())));
            var since = Instant.now();
            await(() -> slow.areServedSince(since, othersThan(next)));
            await(lab::isHealthy);
            assertThat(writers.failures()).isEmpty();
            assertThat(readers.failures()).isEmpty();
            assertThat(slow.failures()).extracting(Failure::server).containsExactly(next.toString());

            // Some readers have stayed with the one that leads now, and it is that which stops next.
            lab.api().switchover();
            await(() -> writers.areServedSince(since, othersThan(next)));
            await(lab::isHealthy);
            assertThat(writers.failures()).isEmpty();
            assertThat(readers.failures()).isEmpty();
        }
    }

    /** It is started again, or another takes over. */
    @Test
    @Order(3)
    void writersGoOnAfterACrash() throws Exception {
        var leader = leader();
        try (var writers = new ServiceClients(url(third().address(), WRITES), ServiceClients.WRITE, CLIENTS)) {
            await(() -> writers.areServedSince(Instant.EPOCH, Set.of(leader.toString())));
            var killed = Instant.now();
            assertThat(leader.killPostmaster()).isTrue();
            await(() -> !leader().equals(leader) || hasStartedSince(leader, killed));
            var back = Instant.now();
            await(() -> writers.areServedSince(back, names(lab.hosts())));
            var over = Instant.now();
            await(lab::isHealthy);
            assertThat(writers.failures())
                    .allSatisfy(failure -> assertThat(failure.at()).isBetween(killed, over));
        }
    }

    @Test
    @Order(4)
    void everythingFollowsWhoeverTakesOverFromALostHost() throws Exception {
        var leader = leader();
        var next = next();
        var third = third();
        await(() -> rolesByPatronictl().equals(roles(leader)));
        var name = next.toString();
        try (var writers = new ServiceClients(url(third.address(), WRITES), ServiceClients.WRITE, CLIENTS);
                var watchers = Executors.newVirtualThreadPerTaskExecutor()) {
            await(() -> writers.areServedSince(Instant.EPOCH, Set.of(leader.toString())));
            // Clients that stayed with a former primary's PgBouncer after a switchover leave idle connections in its
            // pool.
            var relay = url(next.address(), POOLER_OF_LEADER);
            try (var earlier = new ServiceClients(relay, ServiceClients.WRITE, CLIENTS)) {
                await(() -> earlier.areServedSince(Instant.EPOCH, Set.of(leader.toString())));
            }
            var lost = Instant.now();
            lose(leader);
            var relayed = watchers.submit(() -> {
                time.sleep(STALL);
                try (var later = new ServiceClients(relay, ServiceClients.WRITE, CLIENTS)) {
                    return firstMoment(() -> later.areServedSince(lost, Set.of(name)));
                }
            });
            var clients = watchers.submit(() -> firstMoment(() -> writers.areServedSince(lost, Set.of(name))));
            var address = watchers.submit(
                    () -> firstMoment(() -> serverOf(VIRTUAL_ADDRESS, POSTGRES).equals(name)));
            var others = whatFollows(next, third).entrySet().stream()
                    .collect(Collectors.toMap(
                            Map.Entry::getKey, sign -> watchers.submit(() -> firstMoment(sign.getValue()))));
            await(() -> leader().equals(next));
            var promoted = lab.api().cluster().leaderSince().orElseThrow();
            assertThat(Duration.between(promoted, clients.get())).as("writers").isLessThan(AT_ONCE);
            assertThat(Duration.between(promoted, relayed.get()))
                    .as("relayed writers")
                    .isLessThan(AT_ONCE);
            for (var other : others.entrySet()) {
                assertThat(Duration.between(promoted, other.getValue().get()))
                        .as(other.getKey())
                        .isLessThan(AT_ONCE);
            }
            assertThat(Duration.between(promoted, address.get()))
                    .as("virtual IP")
                    .isLessThan(AT_ONCE);
            assertThat(letsIn(third, "clerk")).isFalse();

            giveBack(leader);
            await(lab::isHealthy);
            assertThat(writers.failures())
                    .isNotEmpty()
                    .allSatisfy(failure -> assertThat(failure.at()).isBetween(lost, promoted.plus(AT_ONCE)));
        }
        await(() -> rolesByPatronictl().equals(roles(next)));
        assertThat(patronictl("topology").lines().filter(line -> line.contains("pg-live-")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("| " + next + " ", "Leader"),
                        line -> assertThat(line).contains("| + ", "Replica"),
                        line -> assertThat(line).contains("| + ", "Replica"));
        assertThat(patronictl("history").lines().filter(line -> line.contains("pg-live-")))
                .last()
                .asString()
                .contains(name);
    }

    @Test
    @Order(5)
    void aStallOfTheAgentOrOfPostgresClosesNoSession() throws Exception {
        var leader = leader();
        var onlyLeader = Set.of(leader.toString());
        try (var direct = new ServiceClients(url(third().address(), LEADER), ServiceClients.WRITE, CLIENTS);
                var pooled = new ServiceClients(url(third().address(), WRITES), ServiceClients.WRITE, CLIENTS)) {
            for (var stall : List.<Consumer<Boolean>>of(leader::freezeAgent, leader::hangPostgres)) {
                var before = Instant.now();
                await(() -> direct.areServedSince(before, onlyLeader) && pooled.areServedSince(before, onlyLeader));
                stall.accept(true);
                time.sleep(STALL);
                stall.accept(false);
                await(lab::isHealthy);
            }
            var after = Instant.now();
            await(() -> direct.areServedSince(after, onlyLeader) && pooled.areServedSince(after, onlyLeader));
            assertThat(direct.failures()).isEmpty();
            assertThat(pooled.failures()).isEmpty();
        }
        assertThat(leader()).isEqualTo(leader);
    }

    /** Each holds as soon as that is known for the leader. */
    private Map<String, Callable<Boolean>> whatFollows(LabHost next, LabHost third) {
        var name = next.toString();
        return Map.of(
                "service of writers", () -> serverOf(third.address(), WRITES).equals(name),
                "service of the leader", () -> serverOf(third.address(), LEADER).equals(name),
                "DNS", () -> addressInDns().equals(next.address()),
                "rules of access", () -> letsIn(next, "clerk"),
                "monitoring", () -> primariesByTargets().equals(List.of(next.address())));
    }

    private static boolean hasStartedSince(LabHost host, Instant moment) {
        return host.ask("select pg_postmaster_start_time() > '%s'".formatted(moment))
                .filter("t"::equals)
                .isPresent();
    }

    private Instant firstMoment(Callable<Boolean> condition) throws Exception {
        await(condition);
        return Instant.now();
    }

    /** Nobody is told that it goes. */
    private static void lose(LabHost host) {
        host.cut(true);
        host.crash();
    }

    private static void giveBack(LabHost host) {
        host.cut(false);
        host.boot();
    }

    private LabHost leader() {
        var leader = lab.api().cluster().leader().orElseThrow();
        return lab.hosts().stream()
                .filter(host -> host.toString().equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private List<LabHost> replicas() {
        var leader = leader();
        return lab.hosts().stream().filter(host -> !host.equals(leader)).toList();
    }

    private LabHost next() {
        return replicas().getFirst();
    }

    private LabHost third() {
        return lab.hosts().getLast();
    }

    private static Set<String> names(List<LabHost> hosts) {
        return hosts.stream().map(LabHost::toString).collect(Collectors.toSet());
    }

    private Set<String> othersThan(LabHost one) {
        return names(lab.hosts().stream().filter(host -> !host.equals(one)).toList());
    }

    private static String url(String host, int port) {
        return "jdbc:postgresql://%s:%d/live".formatted(host, port);
    }

    /** Whom a new client is led to; empty for one who is led to nobody. */
    private static String serverOf(String host, int port) {
        try (var socket = new Socket()) {
            // Else a packet that was lost on the way to an address without a host would be sent again after a second.
            socket.connect(new InetSocketAddress(host, port), KNOCK_MILLIS);
        } catch (IOException nobody) {
            return "";
        }
        try (var connection = ServiceClients.connect(url(host, port), "live")) {
            return ServiceClients.ask(connection, ServiceClients.READ);
        } catch (SQLException nobody) {
            return "";
        }
    }

    private static boolean letsIn(LabHost host, String user) {
        var refusal = refusalOf(host, user);
        refusal.ifPresent(message -> assertThat(message).contains("pg_hba.conf"));
        return refusal.isEmpty();
    }

    private static Optional<String> refusalOf(LabHost host, String user) {
        try (var connection = ServiceClients.connect(url(host.address(), POSTGRES), user)) {
            assertThat(connection.isValid(0)).isTrue();
            return Optional.empty();
        } catch (SQLException refused) {
            return Optional.of(String.valueOf(refused.getMessage()));
        }
    }

    private String addressInDns() throws IOException {
        try (var lines = Files.lines(
                FILES.resolve("orchestrator/hosts").resolve(lab.cluster().value()))) {
            return lines.map(line -> line.split(" ", -1))
                    .filter(words -> List.of(words).contains(lab.cluster().value()))
                    .map(words -> words[0])
                    .findFirst()
                    .orElse("");
        }
    }

    /** Where Prometheus finds somebody who says that he leads. */
    private List<String> primariesByTargets() throws Exception {
        var targets =
                Files.readString(FILES.resolve("orchestrator/targets/pgsql").resolve(lab.cluster() + ".yml"));
        var agents =
                AGENT.matcher(targets).results().map(match -> match.group(1)).toList();
        assertThat(agents).hasSize(NODES);
        return agents.stream()
                .filter(agent -> metrics(agent).lines().anyMatch(line -> line.matches("patroni_primary\\{.*} 1")))
                .map(agent -> agent.split(":", 2)[0])
                .toList();
    }

    private String metrics(String agent) {
        try {
            var request = HttpRequest.newBuilder(URI.create("http://" + agent + "/metrics"))
                    .timeout(Duration.ofSeconds(1))
                    .build();
            return http.send(request, BodyHandlers.ofString()).body();
        } catch (IOException lost) {
            return "";
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    private Map<String, String> roles(LabHost leader) {
        return lab.hosts().stream()
                .collect(Collectors.toMap(LabHost::toString, host -> host.equals(leader) ? "Leader" : "Replica"));
    }

    private Map<String, String> rolesByPatronictl() throws Exception {
        var members = JsonMapper.builder().build().readTree(patronictl("list", "--format", "json"));
        return StreamSupport.stream(members.spliterator(), false)
                .collect(Collectors.toMap(
                        member -> member.path("Member").asText(),
                        member -> member.path("Role").asText()));
    }

    private String patronictl(String... arguments) throws Exception {
        var command = new ArrayList<>(List.of("patronictl", "-c", patroni.toString()));
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }

    private void await(Callable<Boolean> condition) throws InterruptedException {
        var deadline = System.nanoTime() + LIMIT.toNanos();
        while (!holds(condition)) {
            assertThat(deadline - System.nanoTime())
                    .withFailMessage(() -> "timed out after %s; the logs are in %s; the events:%n%s"
                            .formatted(LIMIT, lab.keepLogs(), events()))
                    .isPositive();
            time.sleep(POLL);
        }
    }

    private String events() {
        return lab.api().events(1).events().stream()
                .flatMap(body -> EventBody.read(body).stream())
                .map(event -> event.at() + " " + EventSentences.sentence(event))
                .collect(Collectors.joining("\n"));
    }

    private static boolean holds(Callable<Boolean> condition) {
        try {
            return condition.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
