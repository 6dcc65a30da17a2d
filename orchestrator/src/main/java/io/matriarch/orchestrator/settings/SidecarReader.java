package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.settings.ServiceReader.Destinations;
import io.matriarch.orchestrator.variable.HostAddresses;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.InventoryKeys;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.sidecar.BalancerSpec;
import io.matriarch.protocol.sidecar.DnsSpec;
import io.matriarch.protocol.sidecar.DnsSpec.Target;
import io.matriarch.protocol.sidecar.ListenSpec;
import io.matriarch.protocol.sidecar.LogsSpec;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.Encryption;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledDatabase;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a cluster's sidecar settings: services, HAProxy, PgBouncer, exporters, logs, DNS and the virtual IP. */
final class SidecarReader {

    private static final Pattern ENDPOINT =
            Pattern.compile("https?://(?:[\\w.-]+|\\[[0-9a-fA-F:.]+])(?::(\\d{1,5}))?(?:/[\\w.~-]+){0,16}/?");
    private static final int LAST_PORT = 65_535;

    private final TypedReader reader;

    SidecarReader(TypedReader reader) {
        this.reader = reader;
    }

    /**
     * Omits the backups, which have secrets.
     *
     * @param users the roles that may use PgBouncer
     * @param databases the databases that PgBouncer serves
     */
    SidecarSettings read(HostVariables host, int postgresPort, List<PooledUser> users, List<PooledDatabase> databases) {
        var pooler = pooler(host, users, databases);
        var services = new ServiceReader(reader, destinations(host, postgresPort, pooler.map(PoolerSpec::port)))
                .read(host.get("pg_default_services"), host.get("pg_services"));
        var virtualIp = virtualIp(host);
        return new SidecarSettings(services, balancer(host))
                .withVirtualAddress(virtualIp)
                .withListen(listen(host))
                .withMetrics(metrics(host))
                .withPooler(pooler)
                .withLogs(logs(host))
                .withExtensions(ExtensionReader.read(host, reader))
                .withDns(dns(host, virtualIp.isPresent()));
    }

    private Destinations destinations(HostVariables host, int postgresPort, Optional<Integer> poolerPort) {
        var direct = host.get("pg_default_service_dest")
                .flatMap(this::destination)
                .filter("postgres"::equals)
                .isPresent();
        return new Destinations(postgresPort, poolerPort, direct ? postgresPort : poolerPort.orElse(postgresPort));
    }

    private Optional<String> destination(Value at) {
        var rule = "pg_default_service_dest must be postgres or pgbouncer";
        return reader.text(at, rule)
                .filter(text -> text.equals("postgres") || text.equals("pgbouncer"))
                .or(() -> reader.refuse(at, rule));
    }

    private Optional<PoolerSpec> pooler(HostVariables host, List<PooledUser> users, List<PooledDatabase> databases) {
        if (!InventoryKeys.POOLER.of(host, reader)) {
            return Optional.empty();
        }
        int port = InventoryKeys.POOLER_PORT.of(host, reader);
        var mode = InventoryKeys.POOL_MODE.of(host, reader);
        boolean usesAuthQuery = InventoryKeys.AUTH_QUERY.of(host, reader);
        if (!usesAuthQuery
                && databases.stream().anyMatch(database -> database.asker().isPresent())) {
            reader.findings().adjusted(host.where(), "pool_auth_user has no effect without pgbouncer_auth_query: true");
        }
        var asked = databases.stream()
                .map(database -> database.withAsker(
                        usesAuthQuery
                                ? database.asker().or(() -> Optional.of(MetricsSpec.ROLE.name()))
                                : Optional.empty()))
                .toList();
        return Optional.of(new PoolerSpec(port, mode, asked, users)
                .withEncryption(host.get("pgbouncer_sslmode").flatMap(this::encryption)));
    }

    private Optional<Encryption> encryption(Value at) {
        var rule = "pgbouncer_sslmode must be disable, allow, prefer, require, verify-ca or verify-full";
        return reader.text(at, rule).flatMap(word -> switch (word) {
            case "disable" -> Optional.empty();
            case "allow", "prefer" -> Optional.of(Encryption.OFFERED);
            case "require" -> Optional.of(Encryption.REQUIRED);
            case "verify-ca", "verify-full" -> {
                reader.findings()
                        .adjusted(at, "client certificates are not verified; this value is treated as require");
                yield Optional.of(Encryption.REQUIRED);
            }
            default -> reader.refuse(at, rule);
        });
    }

    private Optional<LogsSpec> logs(HostVariables host) {
        var port = logsPort(host).orElse(MetricsSpec.DEFAULT_LOGS_PORT);
        var rule = "loki_endpoint must be the URL of a Loki server, such as http://10.10.10.10:3100";
        return host.get("loki_endpoint")
                .flatMap(at ->
                        reader.text(at, rule).filter(SidecarReader::isEndpoint).or(() -> reader.refuse(at, rule)))
                .map(url -> new LogsSpec(url.replaceFirst("(/loki/api/v1/push)?/?$", ""), port));
    }

    /** Refuses a user or password in the URL, because every viewer can read the settings. */
    private static boolean isEndpoint(String text) {
        var url = ENDPOINT.matcher(text);
        return url.matches() && (url.group(1) == null || Integer.parseInt(url.group(1)) <= LAST_PORT);
    }

    private MetricsSpec metrics(HostVariables host) {
        return new MetricsSpec(
                exporter(host, "pg_exporter", MetricsSpec.DEFAULT_POSTGRES_PORT),
                exporter(host, "pgbouncer_exporter", MetricsSpec.DEFAULT_POOLER_PORT),
                logsPort(host));
    }

    /** Empty for the default port, so that the settings equal those that were recorded without it. */
    private Optional<Integer> logsPort(HostVariables host) {
        return host.get("promtail_port").flatMap(reader::port).filter(port -> port != MetricsSpec.DEFAULT_LOGS_PORT);
    }

    /** The exporter's port; empty if it is disabled. */
    private Optional<Integer> exporter(HostVariables host, String name, int defaultPort) {
        var port = host.get(name + "_port").flatMap(reader::port).orElse(defaultPort);
        var enabled = host.get(name + "_enabled").flatMap(reader::bool).orElse(true);
        return enabled ? Optional.of(port) : Optional.empty();
    }

    private Optional<BalancerSpec> balancer(HostVariables host) {
        if (!InventoryKeys.HAPROXY.of(host, reader)) {
            return Optional.empty();
        }
        return Optional.of(new BalancerSpec(InventoryKeys.HAPROXY_PORT.of(host, reader)));
    }

    /** Empty for the defaults, so that the settings equal those that were recorded without these keys. */
    private Optional<DnsSpec> dns(HostVariables host, boolean hasVirtualIp) {
        var rule = "pg_dns_suffix must be a domain, such as .db.example.org";
        var suffix = host.get("pg_dns_suffix")
                .filter(value -> !TypedReader.isNull(value))
                .flatMap(at -> reader.text(at, rule)
                        .map(text -> text.isEmpty() || text.startsWith(".") ? text : "." + text)
                        .filter(text -> text.matches("(\\.[a-zA-Z0-9-]{1,63})*"))
                        .or(() -> reader.refuse(at, rule)))
                .orElse("");
        var wanted = host.get("pg_dns_target")
                .flatMap(at -> target(at, hasVirtualIp))
                .orElse(DnsSpec.DEFAULT);
        return Optional.of(new DnsSpec(suffix, wanted.target(), wanted.fixed()))
                .filter(spec -> !spec.equals(DnsSpec.DEFAULT));
    }

    private Optional<DnsSpec> target(Value at, boolean hasVirtualIp) {
        var rule = "pg_dns_target must be auto, primary, none, an IP address, or vip (requires pg_vip_enabled: true)";
        return reader.text(at, rule).flatMap(text -> switch (text) {
            case "auto" -> Optional.of(DnsSpec.DEFAULT);
            case "vip" -> hasVirtualIp ? Optional.of(DnsSpec.DEFAULT) : reader.refuse(at, rule);
            case "primary" -> Optional.of(new DnsSpec("", Target.LEADER, Optional.empty()));
            case "none" -> Optional.of(new DnsSpec("", Target.NOWHERE, Optional.empty()));
            default ->
                HostAddresses.literal(reader.addresses().resolved(at, text, rule))
                        .map(fixed -> new DnsSpec("", Target.FIXED, Optional.of(fixed)))
                        .or(() -> reader.refuse(at, rule));
        });
    }

    private Optional<ListenSpec> listen(HostVariables host) {
        var rule = "pg_listen must be a comma-separated list of addresses: 0.0.0.0 for all, ${ip} for the host's"
                + " address, ${vip} for the virtual IP, ${lo} for 127.0.0.1";
        return host.get("pg_listen")
                .filter(value -> !TypedReader.isNull(value))
                .flatMap(at -> reader.text(at, rule).flatMap(text -> {
                    try {
                        return Optional.of(new ListenSpec(Stream.of(text.strip().split("\\s*,\\s*", -1))
                                .map(word -> reader.addresses().resolved(at, word, rule))
                                .toList()));
                    } catch (IllegalArgumentException noAddress) {
                        return reader.refuse(at, rule);
                    }
                }));
    }

    private Optional<VirtualIpSpec> virtualIp(HostVariables host) {
        var address = host.get("pg_vip_address").flatMap(this::addressAndPrefix);
        var device = host.get("pg_vip_interface").flatMap(this::networkInterface);
        var enabled = host.get("pg_vip_enabled").filter(value -> !TypedReader.isNull(value));
        if (!enabled.flatMap(reader::bool).orElse(false)) {
            return Optional.empty();
        }
        if (host.get("pg_vip_address").isEmpty()) {
            return reader.refuse(enabled.get(), "pg_vip_enabled requires pg_vip_address, such as 10.10.10.2/24");
        }
        return address.map(known -> new VirtualIpSpec(known.address(), known.prefixLength(), device));
    }

    private Optional<VirtualIpSpec> addressAndPrefix(Value at) {
        var rule = "pg_vip_address must be an IPv4 address with a prefix length, such as 10.10.10.2/24";
        return reader.text(at, rule).flatMap(text -> {
            var parts = text.split("/", -1);
            parts[0] = reader.addresses().resolved(at, parts[0], rule);
            if (parts.length != 2 || !parts[0].contains(".") || !parts[1].matches("[12]?[0-9]|3[0-2]")) {
                return reader.refuse(at, rule);
            }
            try {
                return Optional.of(
                        new VirtualIpSpec(new NodeAddress(parts[0]), Integer.parseInt(parts[1]), Optional.empty()));
            } catch (IllegalArgumentException noAddress) {
                return reader.refuse(at, rule);
            }
        });
    }

    /** Pigsty's {@code auto} means the same as no interface name. */
    private Optional<String> networkInterface(Value at) {
        var rule = "pg_vip_interface must be a network interface name, such as eth0, or auto";
        return reader.text(at, rule)
                .filter(name -> name.matches("[A-Za-z0-9_.@:-]{1,15}"))
                .or(() -> reader.refuse(at, rule))
                .filter(name -> !name.equals("auto"));
    }
}
