package io.matriarch.orchestrator.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.core.observation.Timings;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.orchestrator.testing.TestSshd;
import io.matriarch.orchestrator.tls.CertificateNames;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.ClusterSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SshRoutesIT {

    private final TestSshd sshd = TestSshd.start();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicLong nanos = new AtomicLong();

    @AfterEach
    void stop() {
        threads.shutdownNow();
        sshd.close();
    }

    @Test
    void connectsToTheRecordedAddressAndTrustsTheKeyOfItsName() throws Exception {
        Files.writeString(
                sshd.knownHostsFile(), Files.readString(sshd.knownHostsFile()).replace(TestSshd.ADDRESS, "db1.test"));
        var routes = routes(sshd.identityFile());
        var named = profile(Map.of("host_names", "db1.test=" + TestSshd.ADDRESS, "ansible_host", "db1.test"));

        assertThatThrownBy(() -> routes.connect(profile(Map.of()))).hasMessageContaining("not recorded");
        try (var session = routes.connect(named)) {
            assertThat(session.route().host()).isEqualTo(TestSshd.ADDRESS);
        }
        assertThat(CertificateNames.of(named)).contains("db1.test");
        sshd.changeHostKey();
        assertThatThrownBy(() -> routes.connect(named)).hasMessageContainingAll("db1.test", "not the one recorded");
    }

    @Test
    void refusedLoginsAreSpacedSoThatSshdDoesNotBlockThisMachine(@TempDir Path directory) throws Exception {
        var key = Files.writeString(
                directory.resolve("key"), SshKeys.generate().privateKey().value());
        var routes = routes(key);
        var profile = profile(Map.of());
        for (var i = 0; i < 10; i++) {
            assertThatThrownBy(() -> routes.connect(profile)).hasMessageContaining("refuses the login");
        }
        Files.writeString(key, Files.readString(sshd.identityFile()));

        assertThatThrownBy(() -> routes.connect(profile)).hasMessageContaining("refuses the login");
        try (var fence = routes.connect(profile, Duration.ofSeconds(15))) {
            assertThat(fence.peer()).contains(profile.address());
        }
        nanos.addAndGet(Duration.ofSeconds(5).toNanos());
        try (var link = routes.connect(profile)) {
            assertThat(link.peer()).contains(profile.address());
        }
    }

    private SshRoutes routes(Path key) {
        return new SshRoutes(SshSettings.of(sshd.user(), sshd.port(), key, sshd.knownHostsFile()), threads, nanos::get);
    }

    private static NodeProfile profile(Map<String, String> named) {
        var settings = ClusterSettings.defaults().withNamed(new TreeMap<>(named));
        return new NodeProfile(
                InstanceId.parse("pg-1"),
                new NodeAddress(TestSshd.ADDRESS),
                settings,
                List.of(),
                Timings.of(settings).lease());
    }
}
