package io.matriarch.orchestrator.settings;

import io.matriarch.core.service.Selector;
import io.matriarch.orchestrator.variable.AccessLine;
import io.matriarch.orchestrator.variable.Identity;
import io.matriarch.orchestrator.variable.RecordFields;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.protocol.sidecar.ServiceSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Reads {@code pg_default_services} and {@code pg_services}. */
final class ServiceReader {

    static final List<String> SUPPORTED = List.of(
            "name", "port", "ip", "dest", "check", "selector", "backup", "maxconn", "balance", "options", "allow");

    private static final String SUFFIX_RULE =
            "a service name must be a single word; the cluster name is added as a prefix";
    private static final String DESTINATION_RULE = "dest must be default, postgres, pgbouncer or a port number";
    private static final String CHECK_RULE =
            "check must be a health check path of the agent, such as /primary or /replica?lag=16MB";
    private static final String BALANCE_RULE =
            "balance must be one of the HAProxy algorithms roundrobin, static-rr, leastconn, first, source, random";

    private final TypedReader reader;
    private final Destinations destinations;

    /**
     * The ports that services can route to.
     *
     * @param postgres PostgreSQL's port
     * @param pooler PgBouncer's port; if absent, PostgreSQL's is used
     * @param byDefault the port for {@code dest: default}
     */
    record Destinations(int postgres, Optional<Integer> pooler, int byDefault) {}

    ServiceReader(TypedReader reader, Destinations destinations) {
        this.reader = reader;
        this.destinations = destinations;
    }

    /** The four standard services. */
    static List<ServiceSpec> defaults(Destinations destinations) {
        return List.of(
                service("primary", 5433, destinations.byDefault(), "/primary", ServiceSpec.ALL, Optional.empty()),
                service(
                        "replica",
                        5434,
                        destinations.byDefault(),
                        "/read-only",
                        ServiceSpec.ALL,
                        Optional.of("[? pg_role == `primary` || pg_role == `offline` ]")),
                service("default", 5436, destinations.postgres(), "/primary", ServiceSpec.ALL, Optional.empty()),
                service(
                        "offline",
                        5438,
                        destinations.postgres(),
                        "/replica",
                        "[? pg_role == `offline` || pg_offline_query ]",
                        Optional.of("[? pg_role == `replica` && !pg_offline_query ]")));
    }

    private static ServiceSpec service(
            String suffix, int port, int destination, String check, String selector, Optional<String> backup) {
        return new ServiceSpec(
                suffix,
                Optional.empty(),
                port,
                destination,
                check,
                selector,
                backup,
                ServiceSpec.DEFAULT_MAX_CONNECTIONS,
                "roundrobin",
                Optional.empty());
    }

    /** All services of a cluster. A service in {@code pg_services} replaces a default one of the same name. */
    List<ServiceSpec> read(Optional<Value> defaults, Optional<Value> own) {
        var services = new LinkedHashMap<String, ServiceSpec>();
        var common = defaults.map(value -> list(value, "pg_default_services")).orElseGet(() -> defaults(destinations));
        common.forEach(service -> services.put(service.suffix(), service));
        own.ifPresent(value -> list(value, "pg_services").forEach(service -> services.put(service.suffix(), service)));
        own.or(() -> defaults).ifPresent(at -> refuseSharedPorts(at, List.copyOf(services.values())));
        return List.copyOf(services.values());
    }

    private void refuseSharedPorts(Value at, List<ServiceSpec> services) {
        var ports = new LinkedHashMap<Integer, ServiceSpec>();
        for (var service : services) {
            var before = ports.putIfAbsent(service.port(), service);
            if (before != null && before.address().equals(service.address())) {
                reader.findings()
                        .error(
                                at,
                                "port conflict: the services %s and %s both use port %d"
                                        .formatted(before.suffix(), service.suffix(), service.port()));
            }
        }
    }

    private List<ServiceSpec> list(Value value, String key) {
        var services = new ArrayList<ServiceSpec>();
        for (var item : reader.list(value, key + " must be a list of services")) {
            RecordFields.of(reader, item, key, SUPPORTED, List.of())
                    .flatMap(this::service)
                    .ifPresent(services::add);
        }
        return services;
    }

    private Optional<ServiceSpec> service(RecordFields fields) {
        var name = fields.get("name")
                .flatMap(at -> reader.text(at, SUFFIX_RULE)
                        .filter(text -> text.matches("[a-zA-Z0-9_-]{1,63}"))
                        .or(() -> reader.refuse(at, SUFFIX_RULE)));
        var port = fields.get("port")
                .map(reader::port)
                .orElseGet(() -> reader.refuse(fields.value(), "a service must have a port"));
        var selector = fields.get("selector").map(this::expression).orElse(Optional.of(ServiceSpec.ALL));
        if (name.isEmpty() || port.isEmpty() || selector.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new ServiceSpec(
                name.get(),
                fields.get("ip").flatMap(this::address),
                port.get(),
                fields.get("dest").flatMap(this::destination).orElse(destinations.byDefault()),
                fields.get("check").flatMap(this::check).orElse("/"),
                selector.get(),
                fields.get("backup").flatMap(this::expression),
                fields.get("maxconn")
                        .flatMap(at -> reader.integer(
                                at, 1, 1_000_000, "maxconn must be a number of connections from 1 to 1000000"))
                        .map(Math::toIntExact)
                        .orElse(ServiceSpec.DEFAULT_MAX_CONNECTIONS),
                fields.get("balance").flatMap(this::balance).orElse("roundrobin"),
                fields.get("options").flatMap(this::options),
                fields.get("allow").filter(at -> !TypedReader.isNull(at)).map(this::networks)));
    }

    private List<String> networks(Value at) {
        var rule = "allow must be a list of one or more addresses or networks, such as [ 10.1.0.0/16 ]";
        var items = reader.list(at, rule);
        if (items.isEmpty()) {
            reader.refuse(at, rule);
        }
        return items.stream()
                .flatMap(item ->
                        reader
                                .text(item, rule)
                                .flatMap(AccessLine::network)
                                .or(() -> reader.refuse(item, rule))
                                .stream())
                .toList();
    }

    /** {@code *} means the host's own address, because several instances on one machine may use the same port. */
    private Optional<String> address(Value at) {
        var text = reader.text(at, "ip must be an IP address or *");
        return text.filter("*"::equals).isPresent()
                ? Optional.empty()
                : Identity.address(at, reader, "ip must be an IP address or *").map(Object::toString);
    }

    private Optional<Integer> destination(Value at) {
        return switch (at.text().orElse("")) {
            case "default" -> Optional.of(destinations.byDefault());
            case "postgres" -> Optional.of(destinations.postgres());
            case "pgbouncer" -> Optional.of(destinations.pooler().orElse(destinations.postgres()));
            default -> reader.integer(at, 1, 65_535, DESTINATION_RULE).map(Math::toIntExact);
        };
    }

    private Optional<String> check(Value at) {
        return reader.text(at, CHECK_RULE)
                .filter(text -> text.matches("/[!-~&&[^\"'#\\\\]]*"))
                .or(() -> reader.refuse(at, CHECK_RULE));
    }

    private Optional<String> balance(Value at) {
        return reader.text(at, BALANCE_RULE)
                .filter(text -> text.matches("roundrobin|static-rr|leastconn|first|source|random(\\([0-9]+\\))?"))
                .or(() -> reader.refuse(at, BALANCE_RULE));
    }

    /** The options go into one line of HAProxy's configuration, and HAProxy validates them. */
    private Optional<String> options(Value at) {
        var rule = "options must be HAProxy server options on one line";
        return reader.text(at, rule)
                .filter(text -> text.chars().allMatch(c -> c >= ' ' && c < 127 && c != '#'))
                .or(() -> reader.refuse(at, rule));
    }

    private Optional<String> expression(Value at) {
        return reader.text(at, "must be a JMESPath expression, such as \"[]\"").flatMap(text -> {
            try {
                Selector.parse(text);
                return Optional.of(text);
            } catch (IllegalArgumentException malformed) {
                return reader.refuse(at, "invalid JMESPath expression: " + malformed.getMessage());
            }
        });
    }
}
