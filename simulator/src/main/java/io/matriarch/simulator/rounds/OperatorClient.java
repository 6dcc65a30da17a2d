package io.matriarch.simulator.rounds;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.orchestrator.wire.ClusterBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.OrchestratorProcess;
import io.matriarch.simulator.lab.Lab;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The lab's orchestrator as an operator uses it. Unlike {@code OrchestratorApi}, it returns a refusal as a value. */
final class OperatorClient implements AutoCloseable {

    private static final JsonMapper JSON = WireJson.lenient();
    private static final Duration LIMIT = Duration.ofSeconds(90);

    record Answer(int status, JsonNode body) {

        boolean isAccepted() {
            return status < 300;
        }

        String reason() {
            return body.path("detail").asText() + (body.path("errors").isEmpty() ? "" : " " + body.path("errors"));
        }

        JsonNode orThrow() {
            if (!isAccepted()) {
                throw new InstallationFailure(
                        "the orchestrator answered with status %d: %s".formatted(status, reason()));
            }
            return body;
        }
    }

    private final Lab lab;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<JsonNode> events = new ArrayList<>();
    private long nextSequence = 1;

    OperatorClient(Lab lab) {
        this.lab = lab;
    }

    /** Empty while the cluster is not managed. */
    Optional<Snapshot> snapshot() {
        var operations = operations();
        var cluster = send("GET", "", Map.of());
        return cluster.status() == 404
                ? Optional.empty()
                : Optional.of(new Snapshot(JSON.convertValue(cluster.orThrow(), ClusterBody.class), operations));
    }

    List<Snapshot.Running> operations() {
        var answer = send("GET", "/operations", Map.of());

        return answer.status() == 404
                ? List.of()
                : List.of(JSON.convertValue(answer.orThrow().path("operations"), Snapshot.Running[].class));
    }

    /** The whole journal, of which only the new events are fetched. */
    List<JsonNode> events() {
        while (true) {
            var page = send("GET", "/events?from=" + nextSequence, Map.of()).orThrow();
            if (page.path("events").isEmpty()) {
                return List.copyOf(events);
            }
            page.path("events").forEach(events::add);
            nextSequence = page.path("next").asLong();
        }
    }

    /** @param path below the cluster's, unless it begins with {@code /v1} */
    Answer send(String method, String path, Map<String, ?> body) {
        var uri = lab.api().base().resolve(path.startsWith("/v1") ? path : "/v1/clusters/" + lab.cluster() + path);
        try {
            var request = HttpRequest.newBuilder(uri)
                    .timeout(LIMIT)
                    .headers("Authorization", "Bearer " + lab.token(), "Content-Type", "application/json")
                    .method(
                            method,
                            method.equals("POST")
                                    ? HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body))
                                    : HttpRequest.BodyPublishers.noBody());
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Answer(response.statusCode(), JSON.readTree(response.body()));
        } catch (IOException failed) {
            throw new InstallationFailure("%s %s failed: %s".formatted(method, uri, failed), failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InstallationFailure("interrupted", stopped);
        }
    }

    /** Runs a command line as {@code matriarch operations} prints it, and returns its exit code. It and its output go to the lab's operator.log. */
    int run(String line) throws InterruptedException {
        var command = new ArrayList<>(List.of(
                OrchestratorProcess.javaHome().resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:-UseBASE64Intrinsics",
                "-jar",
                OrchestratorProcess.ownJar().toString()));
        Stream.of(line.split(" +", -1)).skip(1).forEach(command::add);
        var log = lab.files().log("operator");
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment()
                .putAll(Map.of("MATRIARCH_URL", lab.api().base().toString(), "MATRIARCH_TOKEN", lab.token()));
        try {
            Files.writeString(log, "$ " + line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            var process = builder.start();
            try {
                process.waitFor(LIMIT);
            } finally {
                process.destroyForcibly();
            }
            return process.waitFor();
        } catch (IOException failed) {
            throw new InstallationFailure("cannot run %s: %s".formatted(line, failed.getMessage()), failed);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
