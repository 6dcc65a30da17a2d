package io.matriarch.orchestrator.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Timings;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.orchestrator.node.NodeConnector.LinkEvent;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.orchestrator.ssh.AgentInstallation.JavaRuntime;
import io.matriarch.orchestrator.testing.MemorySecrets;
import io.matriarch.orchestrator.testing.TestSshd;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The runtime that the agent module has linked, sent through a real sshd. The agent is mostly {@link FakeAgent}, and finds no etcd. */
class ShippedRuntimeIT {

    private static final Path SHIPPED = Path.of("../agent/target/shipped");
    private static final Path ARCHIVE = SHIPPED.resolve("runtime.tar.gz");
    private static final InstanceId FIRST = InstanceId.parse("pg-test-1");
    private static final InstanceId SECOND = InstanceId.parse("pg-test-2");

    private final List<SshConnector> connectors = new ArrayList<>();
    private Path local;
    private TestSshd sshd;

    @BeforeEach
    void start(@TempDir Path directory) {
        local = directory;
        sshd = TestSshd.start();
    }

    @AfterEach
    void stop() {
        connectors.forEach(SshConnector::close);
        sshd.close();
    }

    @Test
    void runsAgentsOnOneUploadAndRepairsADamagedRuntime() throws IOException {
        var connector = connector(new JavaRuntime(ARCHIVE, architecture(), Optional.empty()));
        var first = open(connector, FIRST);
        var java = executable(first);
        assertThat(java).isEqualTo(runtimeOf(FIRST, ARCHIVE).resolve("bin/java"));
        var second = open(connector, SECOND);
        assertThat(Files.isSameFile(executable(second), java)).isTrue();
        assertThat(second.steps("uploading")).isEmpty();

        kill(first);
        kill(second);
        Files.writeString(runtimeOf(FIRST, ARCHIVE).resolve("lib/modules"), "damaged");
        var repaired = open(connector, FIRST);
        assertThat(executable(repaired)).isEqualTo(java);
        assertThat(repaired.steps("uploading the Java runtime")).isNotEmpty();
    }

    @Test
    void runsTheRealAgentFromItsCacheAndRepairsThat() throws IOException {
        var runtime = new JavaRuntime(ARCHIVE, architecture(), Optional.of(SHIPPED.resolve("cache.tar.gz")));
        var connector = connector(runtime, SHIPPED.resolve("agent.jar"));
        var first = open(connector, FIRST);
        var cache = mappedCache(first);

        kill(first);
        Files.writeString(cache, "damaged");
        var repaired = open(connector, FIRST);
        assertThat(mappedCache(repaired)).isEqualTo(cache);
        assertThat(repaired.steps("uploading the AOT cache")).isNotEmpty();
    }

    @Test
    void theCacheHasTheLambdasOfAPromotion() throws IOException {
        try (var cache = new GZIPInputStream(Files.newInputStream(SHIPPED.resolve("cache.tar.gz")))) {
            var bytes = new String(cache.readAllBytes(), StandardCharsets.ISO_8859_1);
            assertThat(bytes.indexOf("server/StandbyPromotion$$Lambda")).isPositive();
        }
    }

    @Test
    void aServerWithoutAnAgentWaitsForNoUploadAndGetsNoDamagedCache() throws IOException {
        var archive = SHIPPED.resolve("cache.tar.gz");
        var connector =
                connector(new JavaRuntime(ARCHIVE, architecture(), Optional.of(archive)), SHIPPED.resolve("agent.jar"));
        var first = open(connector, FIRST);
        var cache = mappedCache(first);
        kill(first);
        Files.writeString(cache, "damaged", StandardOpenOption.APPEND);
        Files.createFile(
                Files.createDirectories(sshd.nodes().resolve(FIRST.value()).resolve("data"))
                        .resolve("postmaster.pid"));

        var next = open(connector, FIRST);

        assertThat(Path.of("/proc/" + next.attached().processId() + "/cmdline"))
                .content()
                .contains("-Xshare:auto")
                .doesNotContain("AOTCache");
        assertThat(next.steps("uploading")).isEmpty();
    }

    @Test
    void aServerWithoutAnAgentDoesNotWaitForTheInstallationOfAnotherInstance() throws Exception {
        var slow = wrapper("slow", """
                case "$0 $1" in *pg-test-2*-version) touch "${0%%/agent/*}/installing"; while [ -e "${0%%/agent/*}/installing" ]; do sleep 0.1; done ;; esac
                exec -a "$0" %s/bin/java "$@\"""".formatted(System.getProperty("java.home")));
        var connector = connector(new JavaRuntime(slow, architecture(), Optional.empty()));
        kill(open(connector, FIRST));
        Files.createFile(
                Files.createDirectories(sshd.nodes().resolve("pg-test-1/data")).resolve("postmaster.pid"));
        var installing = sshd.nodes().resolve("pg-test-2/installing");
        var second = open(connector, SECOND);
        Eventually.within(Duration.ofSeconds(30), () -> Files.exists(installing));

        assertThat(open(connector, FIRST).attached().processId()).isPositive();

        Files.delete(installing);
        assertThat(second.attached().processId()).isPositive();
    }

    private static Path mappedCache(RecordedLink heard) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + heard.attached().processId() + "/maps")).stream()
                .filter(line -> line.endsWith("/agent.aot"))
                .map(line -> Path.of(line.substring(line.indexOf('/'))))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void startsTheAgentWithoutACacheThatCannotBeUnpacked() throws IOException {
        var cache = Files.writeString(local.resolve("cache.tar.gz"), "no archive");
        var connector = connector(new JavaRuntime(ARCHIVE, architecture(), Optional.of(cache)));
        var heard = open(connector, FIRST);

        assertThat(executable(heard)).startsWith(runtimeOf(FIRST, ARCHIVE));
        assertThat(heard.steps("going on without the AOT cache")).isNotEmpty();
        assertThat(runtimeOf(FIRST, ARCHIVE).getParent()).isDirectoryNotContaining("glob:**/cache-*");

        kill(heard);
        assertThat(open(connector, FIRST).steps("uploading")).isEmpty();
    }

    @Test
    void replacesTheAgentWhenOnlyTheRuntimeIsNew() throws Exception {
        var old = wrapper("old", "exec -a \"$0\" %s/bin/java \"$@\"".formatted(System.getProperty("java.home")));
        var before = open(connector(new JavaRuntime(old, architecture(), Optional.empty())), FIRST);
        var process = before.attached().processId();
        before.link().close();

        var after = open(connector(new JavaRuntime(ARCHIVE, architecture(), Optional.empty())), FIRST);

        assertThat(after.attached().processId()).isNotEqualTo(process);
        assertThat(executable(after)).startsWith(runtimeOf(FIRST, ARCHIVE));
        assertThat(runtimeOf(FIRST, old)).doesNotExist();
    }

    @Test
    void usesTheJavaOfAHostOfAnotherArchitecture() throws IOException {
        var heard = open(connector(new JavaRuntime(ARCHIVE, "s390x", Optional.empty())), FIRST);

        assertThat(executable(heard).startsWith(sshd.nodes())).isFalse();
        assertThat(heard.steps("uploading the Java runtime")).isEmpty();
    }

    @Test
    void usesTheJavaOfAHostOnWhichTheRuntimeDoesNotRunAndUploadsItOnce() throws Exception {
        var connector = connector(new JavaRuntime(wrapper("broken", "exit 127"), architecture(), Optional.empty()));
        var heard = open(connector, FIRST);
        assertThat(executable(heard).startsWith(sshd.nodes())).isFalse();

        kill(heard);
        var again = open(connector, FIRST);
        again.attached();
        assertThat(again.steps("uploading")).isEmpty();
    }

    /** A runtime whose {@code java} is a script. */
    private Path wrapper(String name, String script) throws Exception {
        var java = Files.createDirectories(local.resolve(name).resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/bash\n" + script + "\n");
        var packing = new ProcessBuilder(
                        "sh", "-ec", "chmod +x bin/java; sha256sum bin/java >SHA256SUMS; tar czf ../$0.tar.gz .", name)
                .directory(local.resolve(name).toFile());
        assertThat(packing.start().waitFor()).isZero();
        return local.resolve(name + ".tar.gz");
    }

    private Path runtimeOf(InstanceId instance, Path archive) {
        return sshd.nodes()
                .resolve(instance.value())
                .resolve("agent/runtime-" + AgentJar.of(archive).build());
    }

    private static String architecture() throws IOException {
        return Files.readString(SHIPPED.resolve("architecture")).strip();
    }

    private static Path executable(RecordedLink heard) throws IOException {
        return Files.readSymbolicLink(Path.of("/proc/" + heard.attached().processId() + "/exe"));
    }

    private static void kill(RecordedLink heard) {
        var process = heard.attached().processId();
        heard.link().close();
        ProcessHandle.of(process).orElseThrow().destroyForcibly();
        Eventually.within(Duration.ofSeconds(30), () -> !Files.exists(Path.of("/proc/" + process + "/cwd")));
    }

    private SshConnector connector(JavaRuntime runtime) throws IOException {
        return connector(runtime, FakeAgent.packedAs("one", local));
    }

    private SshConnector connector(JavaRuntime runtime, Path jar) {
        var installation = new AgentInstallation(
                sshd.nodes().toString(),
                jar,
                Optional.empty(),
                Optional.empty(),
                new EtcdChoice(List.of("http://%s:%d".formatted(TestSshd.ADDRESS, sshd.port()))),
                Duration.ofSeconds(10),
                Optional.of(runtime));
        var settings = SshSettings.of(sshd.user(), sshd.port(), sshd.identityFile(), sshd.knownHostsFile());
        connectors.add(new SshConnector(settings, installation, new MemorySecrets(), Ticker.system()));
        return connectors.getLast();
    }

    private static RecordedLink open(SshConnector connector, InstanceId instance) {
        var address = new NodeAddress(TestSshd.ADDRESS);
        var settings = ClusterSettings.defaults();
        var profile = new NodeProfile(
                instance,
                address,
                settings,
                List.of(new Member(instance, address)),
                Timings.of(settings).lease());
        var events = Collections.synchronizedList(new ArrayList<LinkEvent>());
        return new RecordedLink(connector.open(profile, events::add), events);
    }
}
