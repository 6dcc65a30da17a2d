package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.StreamSupport;

/** A real Prometheus with the configuration that comes with Matriarch, but for where the targets are, and how often it asks. */
public final class TestPrometheus implements AutoCloseable {

    private static final Path CONFIGURATION = Path.of("../monitoring/prometheus.yml");
    private static final String RULES = "matriarch.rules.yml";
    private static final String TARGETS = "/var/lib/matriarch/orchestrator/targets";
    private static final String INTERVAL = "scrape_interval: 10s";

    private final Process process;
    private final URI address;
    private final HttpClient client = HttpClient.newHttpClient();

    private TestPrometheus(Process process, URI address) {
        this.process = process;
        this.address = address;
    }

    static TestPrometheus start(Path directory, RunningDemo demo) throws IOException, InterruptedException {
        var created = demo.run("token", "create", "prometheus", "--expires", "365d");
        assertThat(created.exit()).isZero();
        var token = Files.writeString(directory.resolve("prometheus.token"), created.out());
        var authorization = "authorization: { credentials_file: %s }\n    ".formatted(token);
        return start(directory, demo.targets(), text -> text.replace("honor_labels:", authorization + "honor_labels:"));
    }

    /** @param edit is applied to the text of the configuration and to that of the rules */
    public static TestPrometheus start(Path directory, Path targets, UnaryOperator<String> edit) throws IOException {
        var text = Files.readString(CONFIGURATION);
        assertThat(text).contains(TARGETS, INTERVAL, RULES);
        var configuration = Files.writeString(
                directory.resolve("prometheus.yml"),
                edit.apply(text).replace(TARGETS, targets.toString()).replace(INTERVAL, "scrape_interval: 1s"));
        Files.writeString(directory.resolve(RULES), edit.apply(Files.readString(CONFIGURATION.resolveSibling(RULES))));
        var port = freePort();
        var process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + configuration,
                        "--storage.tsdb.path=" + directory.resolve("data"),
                        "--web.listen-address=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("prometheus.log").toFile())
                .start();
        return new TestPrometheus(process, URI.create("http://127.0.0.1:" + port));
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            return socket.getLocalPort();
        }
    }

    /** Cluster, instance and address of each series that a query finds, in order; none while nobody answers. */
    List<String> ask(String query) throws IOException, InterruptedException {
        var answer = get("/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        return StreamSupport.stream(answer.path("result").spliterator(), false)
                .map(series -> series.path("metric"))
                .map(labels -> "%s %s %s"
                        .formatted(
                                labels.path("cls").asText(),
                                labels.path("ins").asText(),
                                labels.path("ip").asText()))
                .sorted()
                .toList();
    }

    /** The value of that label in each series that a query finds, in order. */
    public List<String> labels(String label, String query) throws IOException, InterruptedException {
        var answer = get("/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        return StreamSupport.stream(answer.path("result").spliterator(), false)
                .map(series -> series.path("metric").path(label).asText())
                .sorted()
                .toList();
    }

    /** The names of all metrics that anybody has served. */
    List<String> metrics() throws IOException, InterruptedException {
        return StreamSupport.stream(get("/api/v1/label/__name__/values").spliterator(), false)
                .map(JsonNode::asText)
                .toList();
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        var json = JsonMapper.builder().build();
        try {
            var request = HttpRequest.newBuilder(address.resolve(path)).build();
            return json.readTree(client.send(request, BodyHandlers.ofString()).body())
                    .path("data");
        } catch (ConnectException notYet) {
            return json.createObjectNode();
        }
    }

    @Override
    public void close() {
        client.close();
        process.destroyForcibly();
        process.onExit().join();
    }
}
