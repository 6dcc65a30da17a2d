package io.matriarch.orchestrator.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class OutputStartTest {
    @Test
    void whatTheShellPrintsIsLeftOut() throws IOException {
        var shell = new ProcessBuilder("sh", "-c", "printf 'error x\\n@matri@'; " + OutputStart.marking("echo ready"))
                .start();
        var output = shell.getInputStream().readAllBytes();
        var stream = new ByteArrayInputStream(output);

        OutputStart.skip(stream);

        assertThat(stream).hasContent("ready\n");
        assertThat(OutputStart.after(new String(output, StandardCharsets.UTF_8)))
                .isEqualTo("ready\n");
    }

    @Test
    void aShellThatRunsNothingIsQuoted() {
        assertThat(OutputStart.after("This account is not available.")).isEqualTo("This account is not available.");
    }
}
