package io.matriarch.app.cli.handover;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.agent.tls.Https;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.orchestrator.request.SurveyRequest;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.handover.AdoptedNames;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/** Asks Patroni's REST API where the servers of its cluster are. */
public final class PatroniMembers {

    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int LARGEST_ANSWER_BYTES = 1 << 20;

    private final URI cluster;
    private final Consumer<String> notes;
    private boolean verifies = true;

    /** @param notes receives a warning about a certificate that cannot be verified */
    public PatroniMembers(String url, Consumer<String> notes) {
        this.cluster = clusterOf(url);
        this.notes = notes;
    }

    SurveyRequest servers() {
        var members = members();
        return new SurveyRequest(
                members.stream().map(PatroniMembers::address).toList(),
                Optional.of(members.getFirst().path("port").asInt()),
                Optional.empty());
    }

    /** All that {@code prepare} has to know, with the ids that {@code adopt} is going to choose. */
    public String inventory(@Nullable ClusterName wanted) {
        var members = members().stream()
                .sorted(Comparator.comparing(member -> member.path("name").asText()))
                .toList();
        var self = read(cluster.resolve("/patroni"));
        var name = Optional.ofNullable(wanted)
                .or(() -> AdoptedNames.cluster(self.at("/patroni/scope").asText()))
                .orElseThrow(() -> CliFailure.failed("Patroni's scope gives no cluster name; use --name"));
        var ids = AdoptedNames.instances(
                name,
                members.stream().map(member -> member.path("name").asText()).toList());
        var root = WireJson.lenient().createObjectNode();
        var group = root.putObject("all").putObject("children").putObject(name.value());
        for (var i = 0; i < members.size(); i++) {
            group.withObjectProperty("hosts")
                    .putObject(address(members.get(i)))
                    .put("pg_seq", ids.get(i).seq())
                    .put("pg_role", i == 0 ? "primary" : "replica");
        }
        var variables = group.putObject("vars")
                .put("pg_cluster", name.value())
                .put("pg_port", members.getFirst().path("port").asInt())
                .put("pg_etcd_external", true);
        if (cluster.getPort() > 0) {
            variables.put("patroni_port", cluster.getPort());
        }
        Stream.of("pgbackrest", "haproxy", "pgbouncer", "pg_exporter", "pgbouncer_exporter")
                .forEach(program -> variables.put(program + "_enabled", false));
        return root.toPrettyString();
    }

    private List<JsonNode> members() {
        var members = read(cluster).path("members").valueStream().toList();
        if (members.isEmpty() || members.stream().anyMatch(member -> !member.hasNonNull("host"))) {
            throw CliFailure.failed(
                    "%s lists no members with their hosts; is it Patroni's REST API?".formatted(cluster));
        }
        var ports = members.stream()
                .map(member -> member.path("port").asInt())
                .distinct()
                .toList();
        if (ports.size() > 1) {
            throw CliFailure.failed(
                    "the members use different ports, %s; all instances of a cluster need the same pg_port"
                            .formatted(ports));
        }
        return members;
    }

    /** Without the user information, which would end up in messages. Patroni asks for none on GET. */
    private static URI clusterOf(String url) {
        try {
            var given = URI.create(url);
            if (given.getHost() != null
                    && String.valueOf(given.getScheme()).matches("https?")
                    && given.getPort() <= 65_535) {
                return URI.create("%s://%s%s/cluster"
                        .formatted(
                                given.getScheme(), given.getHost(), given.getPort() < 0 ? "" : ":" + given.getPort()));
            }
        } catch (IllegalArgumentException malformed) {
            // Reported below, like any other invalid URL.
        }
        throw CliFailure.usage("--patroni is not a valid URL; expected e.g. http://10.10.10.11:8008");
    }

    /** Installers make a CA of their own. Only addresses are read here, and each host then proves itself by its SSH key. */
    private JsonNode read(URI uri) {
        try {
            var connection = uri.toURL().openConnection();
            if (!verifies && connection instanceof HttpsURLConnection tls) {
                Https.skipVerification(tls);
            }
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            try (var in = connection.getInputStream()) {
                return WireJson.lenient().readTree(in.readNBytes(LARGEST_ANSWER_BYTES));
            }
        } catch (JsonProcessingException other) {
            throw CliFailure.failed("the response of %s is not JSON; is it Patroni's REST API?".formatted(uri));
        } catch (IOException failed) {
            if (verifies && failed.getCause() instanceof CertificateException) {
                notes.accept(
                        "note: the certificate of %s is not trusted here; only the members' addresses are read from it, and SSH verifies each host"
                                .formatted(uri.getAuthority()));
                verifies = false;
                return read(uri);
            }
            throw CliFailure.failed("cannot read %s: %s; check the address, and whether Patroni serves http or https"
                    .formatted(uri, failed));
        }
    }

    private static String address(JsonNode member) {
        var host = member.path("host").asText();
        try {
            return host.contains(":") ? host : InetAddress.getByName(host).getHostAddress();
        } catch (UnknownHostException unknown) {
            throw CliFailure.failed("cannot resolve %s, the host of %s; name the addresses with --hosts"
                    .formatted(host, member.path("name").asText()));
        }
    }
}
