package io.matriarch.orchestrator.variable;

import io.matriarch.core.observation.Timings;
import io.matriarch.orchestrator.variable.InventoryKey.Parser;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.spec.Units;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The parsers of keys with a single value. */
public final class ValueParsers {

    private static final long LONGEST_RTO_SECONDS = 3_600;

    private ValueParsers() {}

    static Optional<Duration> rto(TypedReader reader, Value value) {
        var shortest = Timings.SHORTEST_RTO.toSeconds();
        var rule = "pg_rto must be the maximum failover outage in whole seconds, from %d to %d, such as 30 or 30s"
                .formatted(shortest, LONGEST_RTO_SECONDS);
        return value.text()
                .flatMap(text -> rtoWord(text)
                        .or(() -> Units.duration(text)
                                .filter(time -> time.toMillisPart() == 0)
                                .map(Duration::toSeconds)))
                .filter(seconds -> seconds >= shortest && seconds <= LONGEST_RTO_SECONDS)
                .or(() -> reader.integer(value, shortest, LONGEST_RTO_SECONDS, rule))
                .map(Duration::ofSeconds);
    }

    /** Newer versions of Pigsty use these words. Each maps to the TTL that it stands for, in seconds. */
    private static Optional<Long> rtoWord(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "fast" -> Optional.of(20L);
            case "norm" -> Optional.of(30L);
            case "safe" -> Optional.of(60L);
            case "wide" -> Optional.of(120L);
            default -> Optional.empty();
        };
    }

    static Optional<Long> rpo(TypedReader reader, Value value) {
        return value.text()
                .filter(text -> !text.matches("\\d+"))
                .flatMap(Units::bytes)
                .or(() -> reader.integer(
                        value,
                        0,
                        Long.MAX_VALUE,
                        "pg_rpo must be a size in bytes, 0 (quorum mode) or more, such as 1048576 or 1MB"));
    }

    static Optional<String> namespace(TypedReader reader, Value value) {
        var rule = "pg_namespace must be an etcd key prefix, such as /pg";
        return reader.text(value, rule)
                .filter(text -> text.matches("(/[A-Za-z0-9._-]{1,64}){1,8}/?"))
                .map(text -> text.endsWith("/") ? text : text + "/")
                .or(() -> reader.refuse(value, rule));
    }

    static Optional<Integer> version(TypedReader reader, Value value) {
        return reader.integer(value, 10, 99, "pg_version must be a PostgreSQL major version, such as 15")
                .map(Math::toIntExact);
    }

    static Optional<Integer> poolerPort(TypedReader reader, Value value) {
        var rule = "pgbouncer_port must be a port from 1 to 65534; PgBouncer also uses the next port";
        return reader.integer(value, 1, 65_534, rule).map(Math::toIntExact);
    }

    static Parser<String> word(String key) {
        var rule = key + " must contain only letters, digits and . _ @ -";
        return (reader, value) -> reader.text(value, rule)
                .filter(text -> text.matches("[A-Za-z0-9._@-]{1,63}"))
                .or(() -> reader.refuse(value, rule));
    }

    /** The host's valid values of {@link NamedSetting}s. */
    public static SortedMap<String, String> named(TypedReader reader, HostVariables host) {
        var values = new TreeMap<String, String>();
        for (var setting : NamedSetting.all()) {
            if (!setting.isInventoryKey()) {
                continue;
            }
            host.get(setting.key())
                    .filter(value -> !TypedReader.isNull(value))
                    .flatMap(value -> named(reader, setting, value))
                    .ifPresent(text -> values.put(setting.key(), text));
        }
        return values;
    }

    private static Optional<String> named(TypedReader reader, NamedSetting<?> setting, Value value) {
        if (setting.equals(NamedSetting.POOLER_IGNORED) && !(value.node() instanceof YamlNode.Scalar)) {
            var names = reader.list(value, setting.rule()).stream()
                    .flatMap(name -> reader.text(name, setting.rule()).stream())
                    .collect(Collectors.joining(", "));
            return setting.parser().apply(names).isPresent()
                    ? Optional.of(names)
                    : reader.refuse(value, setting.rule());
        }
        if (value.node() instanceof YamlNode.Scalar scalar
                && setting.parser().apply(scalar.text()).isPresent()) {
            if (setting.equals(NamedSetting.SITE_HOSTS)) {
                return NamedSetting.SITE_HOSTS
                        .parser()
                        .apply(scalar.text())
                        .map(hosts -> hosts.stream()
                                .map(host -> reader.addresses().resolved(value, host, setting.rule()))
                                .distinct()
                                .collect(Collectors.joining(",")));
            }
            return Optional.of(scalar.text());
        }
        if (!KnownKeys.isSharedWithAnsible(setting.key())) {
            return reader.refuse(value, setting.rule());
        }
        reader.findings().adjusted(value, "%s; this value is ignored".formatted(setting.rule()));
        return Optional.empty();
    }
}
