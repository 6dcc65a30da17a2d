package io.matriarch.orchestrator.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.testing.TestSshd;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SlowUploadIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int WINDOW_BYTES = 2 << 20;
    private static final int PACKET_BYTES = 32 << 10;

    @Test
    void aFileThatEndsWhileTheWindowIsClosedArrivesWhole(@TempDir Path directory) throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var sshd = TestSshd.start()) {
            var settings = new SshSettings(
                    sshd.user(),
                    sshd.port(),
                    sshd.identityFile(),
                    sshd.knownHostsFile(),
                    LIMIT,
                    LIMIT,
                    LIMIT,
                    LIMIT,
                    SshAccess.PLAIN);
            var route = new SshRoute(TestSshd.ADDRESS, sshd.port(), sshd.user(), List.of());
            var session = SshSession.connect(settings, route, threads);
            try {
                var fifo = sshd.nodes().resolve("slow").toString();
                session.feed("mkfifo \"$1\"", List.of(fifo), new byte[0]);
                // The window closes after what sshd's pipe holds.
                for (var packets = 0; packets <= 2; packets++) {
                    var bytes = WINDOW_BYTES + packets * PACKET_BYTES + 1;
                    var reader = new ProcessBuilder("sh", "-c", "sleep 1; timeout 30 cat \"$0\" | wc -c", fifo).start();

                    session.upload(Files.write(directory.resolve("file"), new byte[bytes]), fifo, _ -> {});

                    assertThat(reader.getInputStream()).hasContent(String.valueOf(bytes));
                }
            } finally {
                session.close();
            }
        }
    }
}
