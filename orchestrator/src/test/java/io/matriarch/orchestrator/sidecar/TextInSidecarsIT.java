package io.matriarch.orchestrator.sidecar;

import static io.matriarch.orchestrator.testing.SpecialText.SEED;
import static io.matriarch.orchestrator.testing.SpecialText.accepted;
import static io.matriarch.orchestrator.testing.SpecialText.assignment;
import static io.matriarch.orchestrator.testing.SpecialText.sequence;
import static io.matriarch.orchestrator.testing.SpecialText.sh;
import static io.matriarch.orchestrator.testing.SpecialText.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.agent.patroni.PatroniKeys;
import io.matriarch.agent.pgbouncer.TestSidecars;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.core.testing.Eventually;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.etcd.runtime.FreePort;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.risk.AccessNotices;
import io.matriarch.orchestrator.testing.SpecialText;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.PoolerSpec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AfterProperty;
import org.jspecify.annotations.Nullable;

/** Whatever text the inventory accepts reaches a real PgBouncer and HAProxy unchanged, and changes nothing else. */
@PropertyDefaults(tries = 1, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
final class TextInSidecarsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String LOOPBACK = "127.0.0.1";

    private final Path directory = SpecialText.sharedDirectory();
    private final int port = FreePort.on(List.of(LOOPBACK)).orElseThrow();
    private @Nullable Process process;

    TextInSidecarsIT() throws IOException {}

    @AfterProperty
    void stop() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
        sh(directory, "rm -r \"$PWD\"");
    }

    @Provide
    Arbitrary<List<String>> texts() {
        return SpecialText.batches(100);
    }

    @Property(seed = SEED)
    void namesInPgbouncer(@ForAll("texts") List<String> texts) throws IOException {
        Function<List<String>, String> variables = some -> """
                pg_users: %s
                pg_databases: %s
                pgbouncer_auth_query: true
                """.formatted(
                sequence(
                        some,
                        (name, i) -> "{ name: %s, password: p, roles: [pg_monitor]%s }"
                                .formatted(
                                        yaml(name),
                                        PoolerSpec.canBeNamed(name) || i % 2 == 0 ? ", pool_mode: session" : "")),
                sequence(some, (name, _) -> "{ name: %s }".formatted(yaml(name))));
        var names = accepted(texts, variables);
        var declared = Inventories.orders(variables.apply(names), "pgbouncer_port: " + port);
        var pooler = declared.spec().settings().sidecars().pooler().orElseThrow();

        startPgbouncer(declared);

        var users = pooler.users().stream().map(user -> user.name().value()).toList();
        var databases =
                pooler.databases().stream().map(one -> one.name().value()).toList();
        assertThat(users).hasSizeGreaterThan(100);
        assertThat(databases).hasSizeGreaterThan(10);
        assertThat(console("SHOW USERS"))
                .containsAll(users)
                .isSubsetOf(Stream.concat(users.stream(), Stream.of("pgbouncer", "dbuser_monitor"))
                        .toList());
        assertThat(console("SHOW DATABASES"))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(databases.stream(), Stream.of("pgbouncer", "postgres"))
                                .toList());
        assertThat(log()).doesNotContain("ERROR", "WARNING");
    }

    @Property(seed = SEED)
    void passwordsInPgbouncer(@ForAll("texts") List<String> texts) throws IOException {
        Function<List<String>, String> users = some -> "pg_users: "
                + sequence(
                        some,
                        (text, i) -> "{ name: u%03d, password: %s, roles: [pg_monitor] }".formatted(i, yaml(text)));
        var longest = Stream.of("x".repeat(1024), "x" + "\"".repeat(1023), "\"".repeat(1024), "\u65e5".repeat(1024));
        var passwords = accepted(
                Stream.concat(longest, SpecialText.sample(texts).stream()).toList(), users);
        var declared = Inventories.orders(users.apply(passwords), "pgbouncer_port: " + port);
        var pooled = declared.spec().settings().sidecars().pooler().orElseThrow().users().stream()
                .map(PoolerSpec.PooledUser::name)
                .toList();

        startPgbouncer(declared);

        var script = pooled.stream()
                .map(user -> assignment(
                                "PGPASSWORD",
                                declared.passwords()
                                        .getOrDefault(user, new Secret(""))
                                        .value())
                        + "psql -XAtw -h %s -p %d -U %s -c 'SHOW VERSION' pgbouncer || true\n"
                                .formatted(LOOPBACK, port, user))
                .collect(Collectors.joining());
        assertThat(pooled).as("all but the two longest").hasSize(passwords.size() - 2);
        assertThat(sh(directory, script).lines()).hasSameSizeAs(pooled).allMatch(line -> line.startsWith("PgBouncer"));
        assertThat(log()).doesNotContain("ERROR", "WARNING");
    }

    /** PgBouncer skips a rule that it cannot parse, with a warning. */
    @Property(seed = SEED)
    void namesInPgbouncersAccessRules(@ForAll("texts") List<String> texts) throws IOException {
        Function<List<String>, String> rules = some -> "pgb_hba_rules: "
                + sequence(
                        some,
                        (text, _) -> "{ title: %1$s, user: %1$s, db: %1$s, addr: 192.0.2.1, auth: deny }"
                                .formatted(yaml(text)));
        var names = accepted(
                texts.stream()
                        .flatMap(text -> Stream.of(text, '"' + text + '"'))
                        .toList(),
                rules);

        startPgbouncer(AccessNotices.inForce(Inventories.orders(rules.apply(names), "pgbouncer_port: " + port)));

        assertThat(log()).doesNotContain("ERROR", "WARNING");
    }

    @Property(seed = SEED)
    void namesAndCheckPathsInHaproxy(@ForAll("texts") List<String> texts) throws IOException {
        var names = accepted(texts, some -> "pg_services: [{ name: %s, port: 7000 }]".formatted(yaml(some.getFirst())));
        var paths = accepted(
                texts.stream().map(text -> "/" + text).toList(),
                some -> "pg_services: [{ name: a, port: 7000, check: %s }]".formatted(yaml(some.getFirst())));
        var services = sequence(
                paths,
                (path, i) -> "{ name: %s, port: %d, check: %s, dest: postgres }"
                        .formatted(yaml(i < names.size() ? names.get(i) : "service" + i), 7000 + i, yaml(path)));

        try (var agent = new ServerSocket(0, 1024, InetAddress.ofLiteral(LOOPBACK))) {
            var files = TestSidecars.haproxy(situation(Inventories.orders(
                            "pg_default_services: " + services,
                            "patroni_port: " + agent.getLocalPort(),
                            "haproxy_exporter_port: " + port)))
                    .orElseThrow();
            write(files);
            sh(directory, "PATH=$PATH:/usr/sbin; " + String.join(" ", files.check()));
            // Only the checks are of interest, so no service needs a free port.
            sh(directory, "sed -i -E 's/bind 127.0.0.1:(7...)$/bind unix@\\1.sock/' haproxy.cfg");
            start("haproxy -f haproxy.cfg");

            var asked = new TreeSet<String>();
            var expected =
                    paths.stream().map(path -> "OPTIONS " + path + " HTTP/1.0").toList();
            agent.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
            Eventually.within(TIMEOUT, () -> {
                requestLines(agent, expected.size()).forEach(asked::add);
                return asked.size() >= expected.size();
            });
            assertThat(asked).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    /** Options are HAProxy's own syntax, which it may refuse; they must stay on their line. */
    @Property(seed = SEED)
    void serverOptionsInHaproxy(@ForAll("texts") List<String> texts) {
        Function<List<String>, String> services = some -> "pg_default_services: "
                + sequence(
                        some, (text, i) -> "{ name: s%d, port: %d, options: %s }".formatted(i, 7000 + i, yaml(text)));
        var options = accepted(texts, services);
        Function<List<String>, List<String>> otherLines =
                some -> TestSidecars.haproxy(situation(Inventories.orders(services.apply(some))))
                        .orElseThrow()
                        .files()
                        .getOrDefault("haproxy.cfg", "")
                        .lines()
                        .filter(line -> !line.matches(" *(default-server|description) .*"))
                        .toList();

        assertThat(otherLines.apply(options))
                .isEqualTo(otherLines.apply(Collections.nCopies(options.size(), "rise 1")));
    }

    /** Tags are published as JSON, and appear in no file of a sidecar. */
    @Property(seed = SEED)
    void tags(@ForAll("texts") List<String> texts) {
        Function<List<String>, String> values = some -> "patroni_tags: "
                + sequence(some, (text, i) -> "t%04d: %s".formatted(i, yaml(text)))
                        .replaceAll("^.(.*).$", "{$1}");
        var accepted = accepted(texts, values);
        var tagged = situation(Inventories.orders(values.apply(accepted)));
        var plain = situation(Inventories.orders());

        assertThat(ProtocolJson.read(PatroniKeys.tags(tagged.config()).toString(), JsonNode.class))
                .map(JsonNode::textValue)
                .isEqualTo(accepted);
        assertThat(TestSidecars.haproxy(tagged)).isEqualTo(TestSidecars.haproxy(plain));
        assertThat(TestSidecars.poolers(tagged)).isEqualTo(TestSidecars.poolers(plain));
    }

    private static List<String> requestLines(ServerSocket agent, int count) {
        return IntStream.range(0, count)
                .mapToObj(_ -> {
                    try (var check = agent.accept()) {
                        return new BufferedReader(new InputStreamReader(check.getInputStream(), StandardCharsets.UTF_8))
                                .readLine();
                    } catch (IOException failed) {
                        throw new UncheckedIOException(failed);
                    }
                })
                .filter(Objects::nonNull)
                .toList();
    }

    private void startPgbouncer(DeclaredCluster declared) throws IOException {
        write(TestSidecars.poolers(situation(declared)).getFirst());
        start("pgbouncer $([ \"$(id -u)\" != 0 ] || echo -u postgres) pgbouncer.ini");
        Eventually.asserting(TIMEOUT, () -> assertThat(log()).containsAnyOf("process up", "FATAL"));
        assertThat(log()).contains("process up");
    }

    /** The first column. */
    private List<String> console(String command) {
        return sh(
                        directory,
                        "psql -XAtw -F \"$(printf '\\1')\" -h \"$PWD\" -p %d -U pgbouncer -c '%s'"
                                .formatted(port, command))
                .lines()
                .map(line -> line.substring(0, line.indexOf('\1')))
                .toList();
    }

    private void write(Sidecar sidecar) throws IOException {
        for (var file : sidecar.files().entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue());
        }
        sh(directory, "chmod a+r *");
    }

    private void start(String command) throws IOException {
        process = new ProcessBuilder("sh", "-c", "PATH=$PATH:/usr/sbin; exec " + command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    private String log() {
        return sh(directory, "cat log");
    }

    /** The cluster's first instance alone, on loopback. */
    private static SidecarFacts situation(DeclaredCluster declared) {
        var first = Member.of(declared.spec().instances().getFirst());
        var self = new Member(first.instance(), new NodeAddress(LOOPBACK))
                .with()
                .declared(first.declared())
                .tags(first.tags())
                .build();
        var second = Duration.ofSeconds(1);
        var config = new AgentConfig(
                self.instance(),
                self.address(),
                "/base",
                Optional.empty(),
                List.of(),
                new LeaseTimings(second.multipliedBy(10), second, second),
                declared.spec().settings(),
                List.of(self),
                new Secret("s"),
                new Secret("s"),
                declared.passwords());
        return new SidecarFacts(config, Optional.of(self.instance()), false, Optional.empty(), false, Optional.empty());
    }
}
