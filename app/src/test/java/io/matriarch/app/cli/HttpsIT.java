package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.simulator.installation.RealTime;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The product's server with {@code matriarch.http.tls}, the command line, and curl. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set in @BeforeAll
final class HttpsIT {

    private static final String TOKEN = "a-token-of-sufficient-length";
    private static final String LISTENS = "matriarch server listens on ";

    private Path directory;
    private Process server;
    private String url;
    private Path ca;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        var empty = Files.createFile(directory.resolve("empty"));
        var config = Files.writeString(directory.resolve("matriarch.conf"), """
                matriarch {
                  http { listen = "127.0.0.2:0", tls = true, names = [api.example.com], token = %s }
                  cluster.listen = "127.0.0.1:0"
                  ssh { identity-file = "%s", known-hosts = "%2$s" }
                }
                """.formatted(TOKEN, empty));
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var jar = Path.of("target/matriarch.jar").toAbsolutePath().toString();
        var log = directory.resolve("server.log");
        server = new ProcessBuilder(
                        java,
                        "-XX:-UseBASE64Intrinsics",
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        jar,
                        "server",
                        "--config",
                        config.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        RealTime.real()
                .await(
                        Duration.ofMinutes(2),
                        () -> !server.isAlive() || listensOn(log).isPresent());
        url = listensOn(log).orElseThrow();
        ca = directory.resolve("data/ca.crt");
    }

    private static Optional<String> listensOn(Path log) {
        return contentOf(log.toFile())
                .lines()
                .filter(line -> line.startsWith(LISTENS))
                .findFirst()
                .map(line -> line.substring(LISTENS.length()));
    }

    @AfterAll
    void stop() throws InterruptedException {
        server.destroyForcibly().waitFor();
    }

    @Test
    void caExportPrintsTheRootThatVerifiesTheServer() throws IOException {
        assertThat(url).startsWith("https://127.0.0.2:");
        assertThat(matriarch(url, ca.toString(), "ca", "export")).isEqualTo("0 " + Files.readString(ca));

        var copy = directory.resolve("copy.crt");
        assertThat(matriarch(url, ca.toString(), "ca", "export", "--out", copy.toString()))
                .startsWith("0 wrote ");
        assertThat(copy).hasSameTextualContentAs(ca).content().doesNotContain("PRIVATE");
    }

    @Test
    void aClientThatDoesNotTrustItIsToldWhatToSet() {
        assertThat(matriarch(url, "", "list")).startsWith("3 ").contains("is not trusted", "MATRIARCH_CA_FILE");
        assertThat(matriarch(url, directory.resolve("empty").toString(), "list"))
                .startsWith("2 ")
                .contains("expected a readable PEM file");
        assertThat(matriarch(url.replace("https", "http"), "", "list"))
                .startsWith("3 ")
                .contains("https://");
    }

    @Test
    void curlVerifiesADeclaredNameAndNoOtherAndReadsTheExpiry() throws Exception {
        assertThat(metricsFrom("api.example.com")).containsPattern("\nmatriarch_ca_not_after_seconds [0-9.]+E9\n");
        assertThat(metricsFrom("other.example.com")).contains("no alternative certificate subject name matches");
    }

    private String metricsFrom(String name) throws Exception {
        var port = URI.create(url).getPort();
        var curl = new ProcessBuilder(
                        "curl",
                        "-sS",
                        "--noproxy",
                        "*",
                        "--cacert",
                        ca.toString(),
                        "--oauth2-bearer",
                        TOKEN,
                        "--resolve",
                        "%s:%d:127.0.0.2".formatted(name, port),
                        "https://%s:%d/metrics".formatted(name, port))
                .redirectErrorStream(true)
                .start();
        return new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** The exit code, a space, and all output. */
    private static String matriarch(String server, String caFile, String... arguments) {
        var output = new StringWriter();
        var environment = Map.of("MATRIARCH_URL", server, "MATRIARCH_TOKEN", TOKEN, "MATRIARCH_CA_FILE", caFile);
        var writer = new PrintWriter(output, true);
        return Main.run(new Shell(writer, writer, environment, Ticker.system(), Pause.real()), arguments) + " "
                + output;
    }
}
