package io.matriarch.agent.logs;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Loki's push API.
 *
 * @param endpoint such as {@code http://10.10.10.10:3100}
 * @see <a href="https://grafana.com/docs/loki/latest/reference/loki-http-api/#ingest-logs">POST /loki/api/v1/push</a>
 */
record Loki(String endpoint, Map<String, String> headers) {

    /** With the declared tenant and login. The password is read from its file each time, so that it can be changed. */
    static Loki of(String endpoint, ClusterSettings settings) throws IOException {
        var headers = new TreeMap<String, String>();
        settings.value(NamedSetting.LOKI_TENANT).ifPresent(tenant -> headers.put("X-Scope-OrgID", tenant));
        var user = settings.value(NamedSetting.LOKI_USER);
        var file = settings.value(NamedSetting.LOKI_PASSWORD_FILE);
        if (user.isPresent()) {
            var password =
                    file.isPresent() ? Files.readString(Path.of(file.get())).strip() : "";
            headers.put(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString((user.get() + ":" + password).getBytes(StandardCharsets.UTF_8)));
        }
        return new Loki(endpoint, headers);
    }

    @Override
    public String toString() {
        return endpoint;
    }

    private static final int TIMEOUT_MILLIS = 10_000;

    /**
     * Too old, too long or too large. Any other error, such as a wrong path or a missing permission, can be fixed, so
     * it is retried.
     */
    private static final List<Integer> PERMANENT_REJECTIONS = List.of(400, 413, 422);

    /** The result of a push. */
    sealed interface Answer {
        record Accepted() implements Answer {}

        /** It will never take these lines. */
        record Refused(String why) implements Answer {}

        /** Loki may accept the lines later, or has accepted them without an answer. */
        record Unavailable(String why) implements Answer {}
    }

    private record Push(List<Stream> streams) {}

    private record Stream(SortedMap<String, String> stream, List<List<String>> values) {}

    /** Lines of one log and their times. */
    static byte[] body(SortedMap<String, String> labels, List<String> lines, List<Instant> times) {
        var values = new ArrayList<List<String>>();
        for (var i = 0; i < lines.size(); i++) {
            var time = times.get(i);
            values.add(List.of("%d%09d".formatted(time.getEpochSecond(), time.getNano()), lines.get(i)));
        }
        return ProtocolJson.write(new Push(List.of(new Stream(labels, values)))).getBytes(StandardCharsets.UTF_8);
    }

    Answer push(byte[] body) {
        try {
            var connection = (HttpURLConnection)
                    URI.create(endpoint + "/loki/api/v1/push").toURL().openConnection();
            try {
                connection.setConnectTimeout(TIMEOUT_MILLIS);
                connection.setReadTimeout(TIMEOUT_MILLIS);
                // Java would follow a redirect with a GET, which succeeds without sending the lines.
                connection.setInstanceFollowRedirects(false);
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", "application/json");
                headers.forEach(connection::setRequestProperty);
                connection.setFixedLengthStreamingMode(body.length);
                try (var out = connection.getOutputStream()) {
                    out.write(body);
                }
                return answer(connection.getResponseCode());
            } finally {
                connection.disconnect();
            }
        } catch (IOException unreachable) {
            return new Answer.Unavailable(String.valueOf(unreachable.getMessage()));
        }
    }

    private static Answer answer(int status) {
        var why = "HTTP status " + status;
        if (status / 100 == 2) {
            return new Answer.Accepted();
        }
        return PERMANENT_REJECTIONS.contains(status) ? new Answer.Refused(why) : new Answer.Unavailable(why);
    }
}
