package io.matriarch.agent.exporter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.matriarch.agent.rest.MetricsPort;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.Sidecar.Probe;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.sidecar.MetricsSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Serves {@code /metrics} in place of a postgres_exporter that has {@code /probe}. That path cannot be turned off, and lets any caller connect
 * to the local socket as {@code postgres}, with options of its own. So such an exporter listens on another port, behind a password.
 */
public final class ExporterProxy implements AutoCloseable {
    private static final List<String> COLLECTORS_BEFORE_PROBE = List.of("bgwriter", "database");
    private static final String USER = "agent";
    private static final String WEB_FILE = "web.yml";
    private static final String PASSWORD_FILE = "web-password";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Supplier<Optional<Sidecar>> running;
    private final MetricsPort port = new MetricsPort(this::scrape);

    /** @param running the exporter, while it runs; another process on its port must not get the password */
    public ExporterProxy(Supplier<Optional<Sidecar>> running) {
        this.running = running;
    }

    /** Whether the exporter with these collectors has to be hidden. None are known where its version is not. */
    public static boolean isNeeded(AgentConfig config, List<String> collectors) {
        return !PostgresExporter.usesPgExporter(config)
                && (collectors.isEmpty() || !COLLECTORS_BEFORE_PROBE.containsAll(collectors));
    }

    /** The same exporter on its inner port. */
    public static Sidecar hidden(Sidecar exporter, AgentConfig config) {
        var outer = exporter.probe().orElseThrow().port();
        var inner = MetricsSpec.innerPort(outer);
        var files = new TreeMap<>(exporter.files());
        // It gives the rights of the superuser, so it follows from that role's password.
        var password = Sidecar.digest("exporter " + config.postgresPassword().value());
        files.put(PASSWORD_FILE, password);
        // The salt is fixed, because other files would restart the exporter.
        var hash = BCrypt.hashpw(password, "$2a$04$" + ".".repeat(22));
        files.put(WEB_FILE, "basic_auth_users: { %s: '%s' }\n".formatted(USER, hash));
        var command = exporter.command().stream()
                .map(word -> word.equals(PostgresExporter.listenFlag(config, outer))
                        ? PostgresExporter.listenFlag(config, inner)
                        : word);
        return exporter.with()
                .command(Stream.concat(command, Stream.of("--web.config.file=" + WEB_FILE))
                        .toList())
                .files(files)
                .probe(Optional.of(Probe.http(config.address().value(), inner, "/")))
                .build();
    }

    /** Opens the exporter's declared port while a hidden one runs, and closes it when none is wanted. Returns why it cannot be opened. */
    public Optional<String> consider(AgentConfig config, boolean isWanted) {
        var outer = config.settings().sidecars().metrics().flatMap(MetricsSpec::postgresPort);
        if (!isWanted || outer.isEmpty()) {
            port.close();
            return Optional.empty();
        }
        return hiddenExporter().flatMap(_ -> port.open(config.address(), outer.get()));
    }

    private Optional<Sidecar> hiddenExporter() {
        return running.get().filter(exporter -> exporter.files().containsKey(WEB_FILE));
    }

    private String scrape() {
        try {
            var exporter = hiddenExporter().orElseThrow(() -> new IOException("the exporter does not run"));
            var inner = exporter.probe().orElseThrow();
            var uri = URI.create(
                    "http://%s:%d/metrics".formatted(new NodeAddress(inner.address()).inUrl(), inner.port()));
            var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout((int) TIMEOUT.toMillis());
            connection.setReadTimeout((int) TIMEOUT.toMillis());
            var login = (USER + ":" + exporter.files().get(PASSWORD_FILE)).getBytes(UTF_8);
            connection.setRequestProperty(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
            try (var body = connection.getInputStream()) {
                return new String(body.readAllBytes(), UTF_8);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() {
        port.close();
    }
}
