package io.matriarch.orchestrator.prepare;

import io.matriarch.orchestrator.config.Listen;
import io.matriarch.orchestrator.config.MatriarchConfig;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFindings;
import io.matriarch.orchestrator.survey.HttpCall;
import io.matriarch.orchestrator.survey.Installation;
import io.matriarch.orchestrator.tls.TlsContexts;
import io.matriarch.orchestrator.wire.ClusterBody;
import io.matriarch.orchestrator.wire.StateBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.net.ssl.SSLSocketFactory;

/**
 * What the server at the configured address reports about itself and its clusters.
 *
 * @param clusters the managed ones
 */
record ServerProbe(List<Finding> findings, Map<ClusterName, ClusterState> clusters) {

    static ServerProbe of(MatriarchConfig whole) {
        var config = whole.http();
        var listen = config.listen();
        var url = config.scheme() + "://"
                + (List.of("0.0.0.0", "::").contains(listen.host()) ? new Listen("127.0.0.1", listen.port()) : listen);
        try {
            var trust = config.tls()
                    ? Optional.of(TlsContexts.trusting(Files.readString(whole.caFile()))
                            .getSocketFactory())
                    : Optional.<SSLSocketFactory>empty();
            var api = new HttpCall(url, config.token().map(token -> "Bearer " + token.value()), trust);
            var ready = api.get("/readyz").status();
            if (ready != 200) {
                return failed(
                        "the server at %s is not ready (HTTP status %d)".formatted(url, ready),
                        "wait until it has recovered its clusters, and check its journal and log: journalctl -u matriarch");
            }
            var answer = api.get("/v1/clusters");
            if (answer.status() != 200) {
                return failed(
                        "the server at %s refuses to list its clusters (HTTP status %d)"
                                .formatted(url, answer.status()),
                        "set the server's token in matriarch.http.token or MATRIARCH_TOKEN");
            }
            return read(api, List.of(WireJson.lenient().readValue(answer.body(), ClusterBody[].class)));
        } catch (IOException failed) {
            return failed(
                    "no server answers at %s: %s".formatted(url, failed.getMessage()),
                    "start it: systemctl enable --now matriarch, or matriarch server");
        }
    }

    private static ServerProbe read(HttpCall api, List<ClusterBody> bodies) throws IOException {
        var findings = new ArrayList<>(List.of(HostFindings.ok(Installation.ORCHESTRATOR, "api", api.baseUrl())));
        SortedMap<ClusterName, ClusterState> clusters = new TreeMap<>();
        for (var body : bodies) {
            if (body.lifecycle().equals("managed")) {
                findings.addAll(check(body));
                var state = api.get("/v1/clusters/%s/state".formatted(body.name()));
                clusters.put(
                        new ClusterName(body.name()),
                        WireJson.lenient()
                                .readValue(state.body(), StateBody.class)
                                .state());
            }
        }
        return new ServerProbe(findings, clusters);
    }

    static List<Finding> check(ClusterBody cluster) {
        var name = cluster.name();
        var findings = new ArrayList<Finding>();
        if (cluster.paused()) {
            findings.add(HostFindings.warning(
                    name,
                    "failover",
                    "automatic failover is paused",
                    "when the maintenance is over: matriarch resume " + name));
        }
        var remedy = "see matriarch list and matriarch events " + name;
        if (cluster.rows().stream().noneMatch(row -> !row.role().equals("replica") && row.isHealthy())) {
            findings.add(HostFindings.error(name, "instances", "the cluster has no running primary", remedy));
        }
        cluster.rows().stream()
                .filter(row -> !row.isHealthy())
                .forEach(row -> findings.add(HostFindings.warning(
                        name,
                        "instances",
                        "%s is %s%s"
                                .formatted(
                                        row.instance(),
                                        row.state(),
                                        row.note().map(note -> ": " + note).orElse("")),
                        remedy)));
        return findings.isEmpty()
                ? List.of(HostFindings.ok(name, "instances", cluster.rows().size() + " healthy"))
                : findings;
    }

    private static ServerProbe failed(String message, String remedy) {
        return new ServerProbe(
                List.of(HostFindings.error(Installation.ORCHESTRATOR, "api", message, remedy)), Map.of());
    }
}
