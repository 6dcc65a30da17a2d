package io.matriarch.orchestrator.settings;

import io.matriarch.core.text.SpellingSuggestion;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.orchestrator.yaml.YamlNode.Mapping;
import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads {@code pg_pitr}: the backup from which a new cluster is restored. */
public final class PitrReader {

    private static final String RULE =
            "pg_pitr must be a mapping, such as { cluster: pg-test, time: '2026-01-02 03:04:05+00' }";

    private static final String SUBSCRIPTIONS =
            "a new cluster from pg_pitr begins with its subscriptions disabled. If its source is gone for good, resume each with"
                    + " ALTER SUBSCRIPTION name SET (slot_name = 'slot') and ALTER SUBSCRIPTION name ENABLE;"
                    + " matriarch.subscriptions.csv in the data directory lists them";

    private static final String NO_WORKERS =
            "a new cluster from pg_pitr has no background workers: no scheduled job, subscription or parallel query runs."
                    + " If its source is gone for good, or once you have removed the source's jobs, add workers: true to pg_pitr";

    private static final String REHEARSAL =
            "with archive: false the cluster is a rehearsal: it writes to no repository and begins with its subscriptions disabled. Unless workers is true, it runs no scheduled job or parallel query";

    /** At most one may be declared; without any, all archived WAL is replayed. */
    public static final List<String> TARGETS = List.of("time", "lsn", "xid", "name");

    public static final List<String> KEYS = List.of(
            "cluster", "type", "set", "timeline", "exclusive", "archive", "workers", "accept_invalid_databases");

    /** Options of Pigsty's restore procedure, which have no effect here. */
    private static final List<String> NOT_NEEDED =
            List.of("action", "backup", "data", "db_exclude", "db_include", "link_map", "port", "process");

    private final TypedReader reader;

    public PitrReader(TypedReader reader) {
        this.reader = reader;
    }

    public Optional<PitrSource> read(HostVariables host) {
        return host.get("pg_pitr")
                .flatMap(at -> reader.mapping(at, RULE).flatMap(options -> read(new Options(at, options), host)));
    }

    /** A value of the mapping, by its name. */
    private record Options(Value at, Mapping mapping) {

        Optional<Value> get(String name) {
            return mapping.get(name).map(node -> at.field(name, node)).filter(value -> !TypedReader.isNull(value));
        }
    }

    private Optional<PitrSource> read(Options options, HostVariables host) {
        options.mapping().entries().keySet().forEach(key -> check(key, options.at()));
        var cluster = options.get("cluster")
                .or(() -> host.get("pg_cluster"))
                .flatMap(value ->
                        reader.named(value, "cluster must be a cluster name, such as pg-test", ClusterName::new));
        var restoration = restoration(options);
        if (cluster.isEmpty() || restoration.isEmpty()) {
            return Optional.empty();
        }
        reader.findings()
                .adjusted(
                        options.at(),
                        "pg_pitr applies only when the cluster is created; use matriarch restore for an existing cluster");
        var workers = options.get("workers").flatMap(reader::bool).orElse(false);
        var archive = options.get("archive").flatMap(reader::bool);
        var isRehearsal = !archive.orElse(true);
        reader.findings().adjusted(options.at(), isRehearsal ? REHEARSAL : SUBSCRIPTIONS);
        if (!workers && !isRehearsal) {
            reader.findings().adjusted(options.at(), NO_WORKERS);
        }
        var acceptsInvalid =
                options.get("accept_invalid_databases").flatMap(reader::bool).orElse(false);
        return Optional.of(new PitrSource(
                cluster.get(), restoration.get().acceptingInvalid(acceptsInvalid), archive, Optional.of(workers)));
    }

    /** Refuses unknown fields: a misspelt target would be ignored, and all archived WAL would be replayed. */
    private void check(String key, Value at) {
        if (NOT_NEEDED.contains(key)) {
            reader.findings()
                    .adjusted(
                            at,
                            "pg_pitr.%s is ignored: a restored cluster is always restored in full and promoted"
                                    .formatted(key));
        } else if (!KEYS.contains(key) && !TARGETS.contains(key)) {
            var known = Stream.concat(KEYS.stream(), TARGETS.stream()).toList();
            reader.refuse(at, "pg_pitr has no field %s%s".formatted(key, SpellingSuggestion.question(key, known)));
        }
    }

    private Optional<RestoreSpec> restoration(Options options) {
        var named = TARGETS.stream().filter(key -> options.get(key).isPresent()).toList();
        if (named.size() > 1) {
            return reader.refuse(
                    options.at(), "pg_pitr must have only one recovery target, but has " + String.join(" and ", named));
        }
        var target = named.isEmpty() ? withoutValue(options) : target(options, named.getFirst());
        var backup = options.get("set")
                .flatMap(value -> reader.text(value, "set must be a backup label or latest"))
                .filter(label -> !label.equals("latest"));
        var timeline = options.get("timeline")
                .flatMap(value -> reader.text(value, "timeline must be a number or latest"))
                .filter(number -> !number.equals("latest"));
        var exclusive = options.get("exclusive").flatMap(reader::bool).orElse(false);
        return target.flatMap(to -> {
            try {
                return Optional.of(new RestoreSpec(
                        to, backup, timeline.map(Integer::parseInt).map(Timeline::new), exclusive));
            } catch (NumberFormatException noNumber) {
                return reader.refuse(options.at(), "timeline must be a number or latest");
            } catch (IllegalArgumentException broken) {
                return reader.refuse(options.at(), String.valueOf(broken.getMessage()));
            }
        });
    }

    private Optional<RecoveryTarget> withoutValue(Options options) {
        var rule = "type must be default or immediate when none of time, lsn, xid and name is set";
        var type =
                options.get("type").flatMap(value -> reader.text(value, rule)).orElse("default");
        return switch (type) {
            case "default" -> Optional.of(new RecoveryTarget.EndOfWal());
            case "immediate" -> Optional.of(new RecoveryTarget.EndOfBackup());
            default -> reader.refuse(options.get("type").orElse(options.at()), rule);
        };
    }

    private Optional<RecoveryTarget> target(Options options, String kind) {
        var value = options.get(kind).orElseThrow();
        return reader.text(value, kind + " must be a string").flatMap(text -> {
            try {
                return Optional.of(RecoveryTarget.parse(kind, Optional.of(text)));
            } catch (IllegalArgumentException broken) {
                return reader.refuse(value, String.valueOf(broken.getMessage()));
            }
        });
    }
}
