package io.matriarch.host.internal.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.host.internal.etcd.EtcdStatus.Cluster;
import io.matriarch.host.internal.survey.HttpCall;
import io.matriarch.host.internal.survey.SubjectNames;
import io.matriarch.protocol.agent.EtcdAccess;
import io.matriarch.protocol.internal.host.EtcdUrls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Asks a member of etcd for its status over HTTP, since the quota is published only in {@code /metrics}. It only reads. */
record EtcdProbe(EtcdAccess access) {

    HttpCall member(String url) throws IOException {
        return new HttpCall(
                url, Optional.empty(), access.encrypts() ? Optional.of(EtcdTls.of(access)) : Optional.empty());
    }

    /** Empty if the member does not answer, which {@link #status} reports. */
    Optional<String> version(String url) {
        try {
            return Optional.of(
                    member(url).get("/version").json().path("etcdserver").asText());
        } catch (IOException unreachable) {
            return Optional.empty();
        }
    }

    /** Empty without TLS, and if the member does not answer, which {@link #status} reports. */
    Optional<X509Certificate> certificate(String url) {
        try {
            return member(url).serverCertificate("/version");
        } catch (IOException unreachable) {
            return Optional.empty();
        }
    }

    /** @param namespaces the clusters' key prefixes, which the configured user must be able to read */
    EtcdStatus status(String url, List<String> namespaces) {
        try {
            var member = member(url);
            // HttpsURLConnection also accepts a certificate for the address, which the server and the agents do not.
            var name = EtcdUrls.tlsName(url);
            if (name.isPresent()
                    && member.serverCertificate("/version")
                            .filter(shown -> !SubjectNames.cover(shown, name.get()))
                            .isPresent()) {
                return new EtcdStatus.Unreachable(url, "its certificate is not valid for " + name.get());
            }
            var metrics = member.get("/metrics");
            if (metrics.status() != 200 || !metrics.body().contains("etcd_server_has_leader")) {
                return new EtcdStatus.Unreachable(
                        url, "GET /metrics returns status %d and no metrics of etcd".formatted(metrics.status()));
            }
            var text = metrics.body();
            var hasLeader = metric(text, "etcd_server_has_leader") == 1;
            return new EtcdStatus.Answering(
                    url,
                    hasLeader,
                    metric(text, "etcd_mvcc_db_total_size_in_bytes"),
                    metric(text, "etcd_server_quota_backend_bytes"),
                    metric(text, "etcd_debugging_mvcc_current_revision"),
                    metric(text, "etcd_debugging_mvcc_compact_revision"),
                    hasLeader ? cluster(member, namespaces) : new Cluster.Unknown("no leader"));
        } catch (IOException failed) {
            return new EtcdStatus.Unreachable(url, String.valueOf(failed.getMessage()));
        }
    }

    /** 0 if it is absent or negative. */
    static long metric(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.matches(name + " \\d[\\d.]*(e\\+\\d+)?"))
                .map(line -> (long) Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElse(0L);
    }

    private Cluster cluster(HttpCall anonymous, List<String> namespaces) {
        try {
            var member = anonymous;
            if (access.login().isPresent()) {
                var login = access.login().get();
                var answer = anonymous.post(
                        "/v3/auth/authenticate",
                        Map.of(
                                "name",
                                login.user(),
                                "password",
                                login.password().value()));
                var token = answer.body().startsWith("{")
                        ? answer.json().path("token").asText()
                        : "";
                if (!token.isEmpty()) {
                    member = new HttpCall(anonymous.baseUrl(), Optional.of(token), anonymous.tls());
                } else if (answer.body().contains("authentication failed")) {
                    return new Cluster.LoginRefused(error(answer));
                }
            }
            return known(member, namespaces);
        } catch (IOException failed) {
            return new Cluster.Unknown(String.valueOf(failed.getMessage()));
        }
    }

    private static Cluster known(HttpCall member, List<String> namespaces) throws IOException {
        var list = member.post("/v3/cluster/member/list", Map.of());
        var alarms = member.post("/v3/maintenance/alarm", Map.of("action", "GET"));
        for (var answer : List.of(list, alarms)) {
            if (answer.status() != 200) {
                return answer.body().contains("user name is empty")
                        ? new Cluster.LoginRefused(error(answer))
                        : new Cluster.Unknown(error(answer));
            }
        }
        var readError = Optional.<String>empty();
        for (var namespace : namespaces) {
            var key = Base64.getEncoder().encodeToString(namespace.getBytes(StandardCharsets.UTF_8));
            var read = member.post("/v3/kv/range", Map.of("key", key, "count_only", true));
            if (read.status() != 200) {
                readError = Optional.of(namespace + ": " + error(read));
            }
        }
        return new Cluster.Known(
                list.json().path("header").path("cluster_id").asText(),
                list.json().path("members").size(),
                alarms.json().path("alarms").findValues("alarm").stream()
                        .map(JsonNode::asText)
                        .distinct()
                        .toList(),
                readError);
    }

    static String error(HttpCall.Response answer) throws IOException {
        return answer.body().startsWith("{")
                ? answer.json().path("message").asText()
                : "HTTP status %d: %s"
                        .formatted(
                                answer.status(),
                                answer.body().lines().findFirst().orElse(""));
    }
}
