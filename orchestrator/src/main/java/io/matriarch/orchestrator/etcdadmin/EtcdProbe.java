package io.matriarch.orchestrator.etcdadmin;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.admin.EtcdAdmin;
import io.matriarch.orchestrator.etcdadmin.EtcdStatus.Cluster;
import io.matriarch.orchestrator.survey.HttpCall;
import io.matriarch.orchestrator.survey.SubjectNames;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.etcd.EtcdUrls;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** Asks a member of etcd for its status over HTTP, since the quota is published only in {@code /metrics}. The rest goes over gRPC. */
record EtcdProbe(EtcdAccess access, Duration timeout) {

    /** The timeout leaves a command that has just started the time to load the client. */
    EtcdProbe(EtcdAccess access) {
        this(access, Duration.ofSeconds(10));
    }

    /** A request to one member. */
    interface Request<T> {
        T to(EtcdAdmin member) throws IOException;
    }

    EtcdAdmin admin(String url) {
        return new EtcdAdmin(url, access, timeout, Ticker.system());
    }

    /** Asks one member after the other until one accepts the request. */
    <T> T ask(List<String> urls, Request<T> request) throws IOException {
        var failures = new LinkedHashSet<String>();
        for (var url : urls) {
            try (var member = admin(url)) {
                return request.to(member);
            } catch (IOException failed) {
                failures.add(String.valueOf(failed.getMessage()));
            }
        }
        throw new IOException(urls.isEmpty() ? "no member of the group answers" : String.join("; ", failures));
    }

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
                    hasLeader ? cluster(url, namespaces) : new Cluster.Unknown("no leader"));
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

    private Cluster cluster(String url, List<String> namespaces) {
        try (var member = admin(url)) {
            var members = member.members();
            var alarms = member.alarms();
            var readError = Optional.<String>empty();
            for (var namespace : namespaces) {
                try {
                    member.value(namespace);
                } catch (IOException refused) {
                    readError = Optional.of(namespace + ": " + refused.getMessage());
                }
            }
            return new Cluster.Known(members.clusterId(), members.all().size(), alarms, readError);
        } catch (IOException failed) {
            var why = String.valueOf(failed.getMessage());
            return why.contains("authentication failed") || why.contains("user name is empty")
                    ? new Cluster.LoginRefused(why)
                    : new Cluster.Unknown(why);
        }
    }
}
