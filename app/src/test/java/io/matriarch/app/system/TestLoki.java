package io.matriarch.app.system;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Takes logs by Loki's push API as it is documented, and keeps them.
 *
 * @see <a href="https://grafana.com/docs/loki/latest/reference/loki-http-api/#ingest-logs">POST /loki/api/v1/push</a>
 */
final class TestLoki implements AutoCloseable {

    private final HttpServer server;
    private final List<Line> lines = new CopyOnWriteArrayList<>();

    /** A line of a log, and the labels of its stream. */
    record Line(SortedMap<String, String> labels, String text) {

        /** Whose it is: job, program, cluster, instance and address. */
        String origin() {
            return String.join(
                    " ",
                    List.of("job", "src", "cls", "ins", "ip").stream()
                            .map(label -> labels.getOrDefault(label, "?"))
                            .toList());
        }
    }

    private TestLoki(HttpServer server) {
        this.server = server;
    }

    static TestLoki start() throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        var loki = new TestLoki(server);
        server.createContext("/loki/api/v1/push", loki::take);
        server.start();
        return loki;
    }

    private void take(HttpExchange exchange) throws IOException {
        try (exchange) {
            for (var stream : JsonMapper.builder()
                    .build()
                    .readTree(exchange.getRequestBody())
                    .path("streams")) {
                var labels = new TreeMap<String, String>();
                stream.path("stream")
                        .properties()
                        .forEach(label ->
                                labels.put(label.getKey(), label.getValue().asText()));
                stream.path("values")
                        .forEach(value ->
                                lines.add(new Line(labels, value.path(1).asText())));
            }
            exchange.sendResponseHeaders(204, -1);
        }
    }

    /** As an inventory names it. */
    String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** All that has come so far. */
    List<Line> lines() {
        return lines;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
