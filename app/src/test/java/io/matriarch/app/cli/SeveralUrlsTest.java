package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code MATRIARCH_URL} with more than one server. The time between rounds is virtual. */
@Timeout(60)
class SeveralUrlsTest {

    private final TestApi api = TestApi.start();
    private final String working = api.url("").toString();
    private final AtomicLong nanos = new AtomicLong();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private Runnable whileItWaits = () -> {};

    /** Holds a port on which nothing listens. */
    private final Socket unused = new Socket();

    private final String refusing;

    SeveralUrlsTest() throws Exception {
        unused.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        refusing = "http://127.0.0.1:" + unused.getLocalPort();
        api.clusters.react(
                (cluster, _) -> api.clusters.accepted(cluster, null, new ClusterResumed(TestApi.START.plusSeconds(9))));
    }

    @AfterEach
    void stop() throws IOException {
        unused.close();
        api.close();
    }

    @Test
    void skipsAServerThatRefusesTheConnection() {
        assertThat(matriarch(refusing + ", " + working + "/", "list")).isZero();
        assertThat(out.toString()).contains("pg-test-1");
    }

    @Test
    void leavesAServerThatAcceptsAndNeverResponds() throws IOException {
        try (var frozen = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            assertThat(matriarch("http://127.0.0.1:" + frozen.getLocalPort() + "," + working, "resume", "pg-test"))
                    .isZero();
        }
        assertThat(api.clusters.commands()).hasSize(1);
    }

    @Test
    void doesNotRepeatACommandWhoseResponseWasLost() throws IOException {
        var losing = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        losing.createContext("/v1", exchange -> {
            try (exchange) {
                api.post(
                        exchange.getRequestURI().getPath(),
                        new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8),
                        "Idempotency-Key",
                        exchange.getRequestHeaders().getFirst("Idempotency-Key"));
                out.write("forwarded\n");
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        });
        losing.start();
        try {
            var urls = "http://127.0.0.1:" + losing.getAddress().getPort() + "," + working;
            assertThat(matriarch(urls, "resume", "pg-test")).isZero();
        } finally {
            losing.stop(0);
        }
        assertThat(out.toString()).contains("forwarded");
        assertThat(api.clusters.commands()).hasSize(1);
    }

    @Test
    void waitsForAServerThatIsNotReady() {
        api.ready = false;
        whileItWaits = () -> api.ready = true;
        assertThat(matriarch(working + "," + refusing, "resume", "pg-test")).isZero();
    }

    @Test
    void givesUpAfterHalfAMinuteWithTheReasonOfEach() {
        api.ready = false;
        whileItWaits = () -> nanos.addAndGet(10_000_000_000L);
        assertThat(matriarch(working + "," + refusing, "list")).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(err.toString()).contains(working + ": the server is not ready", "cannot connect to " + refusing);
    }

    @Test
    void givesUpAtOnceWhenNoneAcceptsAConnection() {
        assertThat(matriarch(refusing + "," + refusing + "/other", "list")).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(nanos).hasValue(0);
    }

    @Test
    void reportsAnUnknownOutcomeWithoutTryingTheNext() {
        api.clusters.react((_, _) -> FakeClusters.silence());
        assertThat(matriarch(working + "," + working, "resume", "pg-test")).isEqualTo(ExitCode.FAILED);
        assertThat(api.clusters.commands()).hasSize(1);
    }

    @Test
    void namesTheInvalidUrl() {
        assertThat(matriarch(working + ",ftp://other", "list")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("'ftp://other' is not a valid URL");
    }

    private int matriarch(String urls, String... arguments) {
        var shell = new Shell(
                new PrintWriter(out, true),
                new PrintWriter(err, true),
                Map.of("MATRIARCH_URL", urls),
                nanos::get,
                duration -> {
                    nanos.addAndGet(duration.toNanos());
                    whileItWaits.run();
                });
        return Main.run(shell, arguments);
    }
}
