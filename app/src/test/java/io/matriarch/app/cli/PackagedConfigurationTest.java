package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.config.ConfigLoader;
import io.matriarch.orchestrator.config.ConfigReading;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PackagedConfigurationTest {

    @Test
    void prometheusAndDnsmasqReadTheDirectoriesThatTheOrchestratorWrites() {
        var loaded =
                (ConfigReading.Loaded) ConfigLoader.load(Path.of("../packaging/examples/matriarch.conf"), Map.of());
        var targets = loaded.config().monitoring().targetsDirectory();

        assertThat(Path.of("../monitoring/prometheus.yml"))
                .content()
                .contains(targets + "/pgsql/", targets + "/matriarch/");
        assertThat(Path.of("../dns/dnsmasq.conf"))
                .content()
                .contains("hostsdir=" + loaded.config().dns().hostsDirectory());
    }
}
