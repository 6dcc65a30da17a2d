package io.matriarch.agent.rest;

import io.matriarch.agent.patroni.PatroniKeys;
import io.matriarch.agent.tls.Https;
import io.matriarch.agent.tls.HttpsListener;
import io.matriarch.core.service.ServiceMembers;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the REST port from a running agent to the one that replaces it. HAProxy repeats a failed check after 250 ms and then marks the server
 * down, so the new server is made beforehand, binds as soon as the port is free, and starts with {@link PreviousAnswers}. For one thread.
 */
public final class RestHandover {

    private static final Logger LOG = LoggerFactory.getLogger(RestHandover.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Patroni's health checks, for load balancers that Matriarch does not configure. The role is asked for first. */
    private static final List<String> CHECKS = List.of(
            "/primary",
            "/leader",
            ServiceMembers.POOLED_PRIMARY_CHECK,
            "/",
            "/master",
            "/read-write",
            "/standby-leader",
            "/standby_leader",
            "/replica",
            "/read-only",
            "/sync",
            "/synchronous",
            "/quorum",
            "/async",
            "/asynchronous",
            "/read-only-sync",
            "/read-only-synchronous",
            "/read-only-quorum",
            "/health",
            "/liveness",
            "/readiness");

    private final InetSocketAddress address;
    private final RestServer server;
    private boolean bound;

    private RestHandover(InetSocketAddress address, RestServer server) {
        this.address = address;
        this.server = server;
    }

    /**
     * Asks the running agent for its answers. To be called just before that agent is ended.
     *
     * @param writeDeadlineNanos at which the watchdog process kills the server, if it has such a deadline
     * @throws IOException when this process cannot open a socket
     */
    public static RestHandover prepare(AgentConfig config, Supplier<Optional<Long>> writeDeadlineNanos, Ticker ticker)
            throws IOException {
        var address = new InetSocketAddress(
                InetAddress.ofLiteral(config.address().value()),
                config.settings().restPort());
        var ofServices = config.settings().sidecars().services().stream()
                .map(ServiceSpec::check)
                .flatMap(check -> Stream.of(check, ServiceMembers.POOLED + check));
        var tags = PatroniKeys.tags(config).properties().stream()
                .map(tag -> "tag_" + tag.getKey() + "="
                        + URLEncoder.encode(tag.getValue().asText(), StandardCharsets.UTF_8));
        var filtered = Stream.concat(Stream.of("lag=" + PreviousAnswers.LAG), tags)
                .flatMap(filter -> Stream.of("/replica?", "/read-only?", "/sync?", "/async?", "/health?")
                        .map(path -> path + filter));
        var checks = Stream.of(CHECKS.stream(), ofServices, filtered)
                .flatMap(some -> some)
                .distinct()
                .toList();
        warmUp(address.getAddress());
        var https = new Https(config);
        if (https.isServed()) {
            HttpsListener.warmUp(https);
        }
        var latest = ticker.nanos() + config.lease().ttl().toNanos();
        var previous = PreviousAnswers.of(
                ask(
                        config.settings().declared(NamedSetting.REST_CERTFILE).isPresent() ? "https" : "http",
                        address,
                        checks),
                latest,
                writeDeadlineNanos.get());
        return new RestHandover(RestServer.addressOf(config), RestServer.unbound(previous, https, ticker));
    }

    /** Binds the port if it is free. From then on {@link RestServer#start} for that port continues with this server. */
    public boolean tryToBind() {
        bound = bound || server.bindAhead(address);
        return bound;
    }

    /** Loads the classes of HTTP server and client. */
    private static void warmUp(InetAddress address) {
        try (var server = RestServer.forMetrics(address, 0, () -> "")) {
            ask("http", new InetSocketAddress(address, server.port()), List.of("/metrics"));
        } catch (IOException unavailable) {
            LOG.debug("cannot warm up the HTTP server: {}", unavailable.getMessage());
        }
    }

    /** Stops at the first request that fails. */
    private static SortedMap<String, Integer> ask(String scheme, InetSocketAddress agent, List<String> checks) {
        var host = agent.getAddress().getHostAddress();
        var origin = (agent.getAddress() instanceof Inet6Address ? "%s://[%s]:%d" : "%s://%s:%d")
                .formatted(scheme, host, agent.getPort());
        var statuses = new TreeMap<String, Integer>();
        for (var check : checks.stream().filter(path -> path.startsWith("/")).toList()) {
            try {
                var uri = new URI(origin + check);
                statuses.put(PreviousAnswers.key(uri.getPath(), RestServer.query(uri.getRawQuery())), status(uri));
            } catch (URISyntaxException malformed) {
                LOG.debug("the health check {} is not a URI", check);
            } catch (IOException silent) {
                LOG.warn("the running agent does not answer the health check {}: {}", check, silent.getMessage());
                break;
            }
        }
        return statuses;
    }

    private static int status(URI uri) throws IOException {
        var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        try {
            if (connection instanceof HttpsURLConnection tls) {
                Https.skipVerification(tls);
            }
            connection.setRequestMethod("OPTIONS");
            connection.setRequestProperty("Connection", "close");
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout((int) TIMEOUT.toMillis());
            connection.setReadTimeout((int) TIMEOUT.toMillis());
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}
