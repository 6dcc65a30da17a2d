package io.matriarch.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.http.wire.SurveyRequest;
import io.matriarch.http.wire.WireJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Optional;

/** Asks Patroni's REST API where the servers of its cluster are. */
final class PatroniMembers {

    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int LARGEST_ANSWER_BYTES = 1 << 20;

    private PatroniMembers() {}

    static SurveyRequest at(String url) {
        var cluster = clusterOf(url);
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
        return new SurveyRequest(
                members.stream().map(PatroniMembers::address).toList(),
                Optional.of(ports.getFirst()),
                Optional.empty());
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
            // The sentence below is for both.
        }
        throw CliFailure.usage("--patroni is not a valid URL; expected e.g. http://10.10.10.11:8008");
    }

    private static JsonNode read(URI cluster) {
        try {
            var connection = cluster.toURL().openConnection();
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            try (var in = connection.getInputStream()) {
                return WireJson.lenient().readTree(in.readNBytes(LARGEST_ANSWER_BYTES));
            }
        } catch (JsonProcessingException other) {
            throw CliFailure.failed("the response of %s is not JSON; is it Patroni's REST API?".formatted(cluster));
        } catch (IOException failed) {
            throw CliFailure.failed("cannot read %s: %s".formatted(cluster, failed));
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
