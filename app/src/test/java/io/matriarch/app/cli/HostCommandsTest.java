package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code doctor} and {@code prepare} with input that stops them before they connect anywhere. */
final class HostCommandsTest {

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit fills it in
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private String invalidConfig = "";

    @BeforeEach
    void writeConfiguration() throws IOException {
        invalidConfig = file("matriarch.conf", "matriarch.ssh.prot = 22");
    }

    @Test
    void doctorReportsAnInvalidConfigurationAsJson() throws IOException {
        assertThat(matriarch("doctor", "--config", invalidConfig, "--output", "json"))
                .isEqualTo(1);

        var report = new ObjectMapper().readTree(out.toString());
        var finding = report.path("findings").path(0);
        assertThat(report.path("errors").asInt()).isEqualTo(1);
        assertThat(finding.fieldNames())
                .toIterable()
                .containsExactly("severity", "subject", "check", "message", "remedy");
        assertThat(finding.path("severity").asText()).isEqualTo("error");
        assertThat(finding.path("message").asText()).contains("matriarch.ssh.prot");
    }

    @Test
    void prepareRefusesAnInvalidConfiguration() throws IOException {
        assertThat(matriarch("prepare", file("empty.yml", "all: {}"), "--config", invalidConfig))
                .isEqualTo(1);

        assertThat(out.toString()).contains("matriarch.ssh.prot", "remedy:");
        assertThat(err.toString()).contains("1 error, 0 warnings; nothing was changed");
    }

    @Test
    void prepareRefusesAnInvalidInventory() throws IOException {
        var inventory = file("bad.yml", "all: { children: { etcd: { hosts: { not-an-address: {} } } } }");

        assertThat(matriarch("prepare", inventory, "--config", invalidConfig)).isEqualTo(1);

        assertThat(err.toString()).contains("the inventory is invalid", "not-an-address");
    }

    @Test
    void aMissingKeyIsAUsageError() {
        var key = directory.resolve("missing").toString();

        assertThat(matriarch("doctor", "--config", invalidConfig, "--ssh-key", key))
                .isEqualTo(2);

        assertThat(err.toString()).contains("--ssh-key: cannot read " + key);
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private int matriarch(String... arguments) {
        return Main.run(
                new Shell(new PrintWriter(out), new PrintWriter(err), Map.of(), Ticker.system(), Pause.real()),
                arguments);
    }
}
