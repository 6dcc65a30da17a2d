package io.matriarch.orchestrator.settings;

import io.matriarch.core.failover.FailoverDelay;
import io.matriarch.orchestrator.settings.DatabaseReader.Databases;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.InventoryKeys;
import io.matriarch.orchestrator.variable.KnownKeys;
import io.matriarch.orchestrator.variable.ParameterReader;
import io.matriarch.orchestrator.variable.TuningReader;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.orchestrator.variable.ValueParsers;
import io.matriarch.orchestrator.yaml.YamlNode.Sequence;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.postgres.TuningSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DatabaseSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads a cluster's settings from the variables of one host. */
public final class SettingsReader {

    /** The keys that databases are read from. */
    private static final List<String> OF_DATABASES = Stream.concat(
                    Stream.of(
                            "pg_databases",
                            "pg_users",
                            "pg_default_roles",
                            "pg_default_schemas",
                            "pg_default_extensions"),
                    KnownAccount.KEYS.stream())
            .toList();

    /** Named settings, such as {@code ansible_host}, often differ from host to host, and nothing else depends on them. */
    private static final List<String> UNNAMED = KnownKeys.OF_CLUSTER.stream()
            .filter(key -> key.equals(NamedSetting.PASSWORD_METHOD.key())
                    || key.equals(NamedSetting.FS_BACKUP.key())
                    || NamedSetting.all().stream()
                            .noneMatch(setting -> setting.key().equals(key)))
            .toList();

    private final TypedReader reader;
    private final List<String> infra;
    private final ParameterReader parameterReader;

    // Caches, so that values that thousands of hosts inherit are read once, even if other values differ between hosts.
    private final Map<List<Optional<Value>>, DeclaredSettings> known = new LinkedHashMap<>();
    private final Map<List<Optional<Value>>, DeclaredSettings> knownUnnamed = new LinkedHashMap<>();
    private final Map<List<Optional<Value>>, RoleReader.Roles> knownRoles = new LinkedHashMap<>();
    private final Map<List<Optional<Value>>, Databases> knownDatabases = new LinkedHashMap<>();

    /**
     * @param infra addresses of the hosts in the group of that name
     */
    public SettingsReader(TypedReader reader, List<String> infra) {
        this.reader = reader;
        this.infra = infra;
        parameterReader = new ParameterReader(reader);
    }

    /** An invalid value is reported to the findings and replaced by its default. */
    public DeclaredSettings read(HostVariables host) {
        var values = KnownKeys.OF_CLUSTER.stream().map(host::get).toList();
        var before = known.get(values);
        if (before != null) {
            return before;
        }
        var shared =
                knownUnnamed.computeIfAbsent(UNNAMED.stream().map(host::get).toList(), _ -> settings(host));
        reader.findings()
                .budget()
                .read(shared.passwords().size()
                        + shared.baselines().size()
                        + shared.settings().parameters().size());
        var settings = new DeclaredSettings(
                shared.settings().withNamed(ValueParsers.named(reader, host)),
                shared.passwords(),
                shared.backupSecrets(),
                shared.baselines());
        host.get(NamedSetting.FAILOVER_DELAY.key())
                .ifPresent(value -> FailoverDelay.objection(
                                FailoverDelay.of(settings.settings()),
                                settings.settings().rto())
                        .ifPresent(rule -> reader.findings().error(value, rule)));
        known.put(values, settings);
        return settings;
    }

    private DeclaredSettings settings(HostVariables host) {

        var roles = roles(host);
        var databases = databases(host, roles);
        reader.findings()
                .budget()
                .read(roles.roles().size() + databases.databases().size());
        int port = InventoryKeys.PORT.of(host, reader);
        int restPort = InventoryKeys.REST_PORT.of(host, reader);
        var backups = new BackupReader(reader).read(host);
        var sidecars = new SidecarReader(reader)
                .read(host, port, roles.pooled(), databases.pooled())
                .withAccessToPooler(new AccessReader(reader, infra, host).ofPooler())
                .withBackups(backups.map(DeclaredBackups::spec));
        PortConflicts.refuseShared(reader, host, port, restPort, sidecars);
        var tuning = new TuningReader(reader).read(host);
        var databaseSettings = databaseSettings(host, roles, databases).with(tuning);
        if (databaseSettings.origin().isPresent() && backups.isEmpty()) {
            reader.findings()
                    .error(
                            host.get("pg_pitr").orElse(host.where()),
                            "pg_pitr requires pgbackrest_method, which names the repository that holds the backup");
        }
        return new DeclaredSettings(
                new ClusterSettings(
                        InventoryKeys.RTO.of(host, reader),
                        rpoBytes(host, tuning),
                        InventoryKeys.NAMESPACE.of(host, reader),
                        port,
                        restPort,
                        InventoryKeys.VERSION.of(host, reader),
                        InventoryKeys.CHECKSUM.of(host, reader),
                        InventoryKeys.ENCODING.of(host, reader),
                        InventoryKeys.LOCALE.of(host, reader),
                        parameters(host),
                        roles.roles(),
                        databases.databases(),
                        List.of(),
                        Optional.of(sidecars),
                        Optional.of(databaseSettings),
                        InventoryKeys.SAFEGUARD.of(host, reader),
                        Optional.empty()),
                roles.passwords(),
                backups.map(DeclaredBackups::secrets).orElse(BackupSecrets.NONE),
                databases.baselines());
    }

    private DatabaseSettings databaseSettings(HostVariables host, RoleReader.Roles roles, Databases databases) {
        var usesGroups =
                host.get(NamedSetting.DEFAULTS.key()).flatMap(Value::text).equals(Optional.of("pigsty"))
                        || roles.roles().stream().anyMatch(PrivilegeReader::isInGroup);
        return new DatabaseSettings(
                        new PrivilegeReader(reader, roles.names()).read(host.get("pg_default_privileges"), usesGroups),
                        Stream.concat(databases.dropped().stream(), roles.dropped().stream())
                                .toList(),
                        Optional.of(new AccessReader(reader, infra, host).ofPostgres())
                                .filter(some -> !some.equals(AccessSpec.NONE)),
                        new PitrReader(reader).read(host))
                .withReplicationRole(ReplicationRole.read(host, reader));
    }

    private RoleReader.Roles roles(HostVariables host) {
        var values = Stream.concat(
                        Stream.of("pg_default_roles", "pg_users", ReplicationRole.KEY), KnownAccount.KEYS.stream())
                .map(host::get)
                .toList();
        return knownRoles.computeIfAbsent(
                values,
                _ -> new RoleReader(reader, KnownAccount.of(host, reader), ReplicationRole.read(host, reader))
                        .read(values.get(0), values.get(1)));
    }

    private Databases databases(HostVariables host, RoleReader.Roles roles) {
        var values = OF_DATABASES.stream().map(host::get).toList();
        return knownDatabases.computeIfAbsent(
                values,
                any -> new DatabaseReader(
                                reader,
                                roles.names(),
                                alwaysAdmitted(host, roles),
                                roles.pooled().stream()
                                        .map(PooledUser::name)
                                        .filter(name -> !roles.isHashed(name))
                                        .toList(),
                                inEveryDatabase(host))
                        .read(host.get("pg_databases")));
    }

    private static List<RoleName> alwaysAdmitted(HostVariables host, RoleReader.Roles roles) {
        var names = KnownAccount.names(host);
        return roles.names().stream()
                .filter(role -> names.contains(role.value()))
                .toList();
    }

    private DatabaseReader.Names inEveryDatabase(HostVariables host) {
        return DatabaseReader.schemas(reader, items(host, "pg_default_schemas"), "pg_default_schemas")
                .with(DatabaseReader.extensions(reader, items(host, "pg_default_extensions"), "pg_default_extensions"));
    }

    private List<Value> items(HostVariables host, String key) {
        return host.get(key)
                .map(value -> reader.list(value, key + " must be a list of names"))
                .orElse(List.of());
    }

    /** {@code crit.yml} implies quorum mode. */
    private long rpoBytes(HostVariables host, TuningSpec tuning) {
        long declared = InventoryKeys.RPO.of(host, reader);
        if (tuning.kind() != TuningSpec.Kind.CRIT) {
            return declared;
        }
        host.get("pg_rpo")
                .filter(_ -> declared > 0)
                .ifPresent(value -> reader.findings()
                        .adjusted(value, "pg_conf crit.yml implies quorum mode, so pg_rpo is treated as 0"));
        return 0;
    }

    /** Merges {@code pg_max_conn}, {@code pg_libs} and {@code pg_parameters}, which takes precedence. */
    private SortedMap<String, String> parameters(HostVariables host) {
        var parameters = new TreeMap<String, String>();
        host.get("pg_max_conn").flatMap(this::maxConnections).ifPresent(n -> parameters.put("max_connections", n));
        host.get("pg_libs").flatMap(this::libraries).ifPresent(l -> parameters.put("shared_preload_libraries", l));
        host.get("pg_parameters").map(parameterReader::read).ifPresent(parameters::putAll);
        return parameters;
    }

    private Optional<String> maxConnections(Value value) {
        if (value.text().filter("auto"::equals).isPresent()) {
            return Optional.empty();
        }
        return reader.integer(value, 10, 262_143, "pg_max_conn must be an integer from 10 to 262143, or auto")
                .map(String::valueOf);
    }

    private Optional<String> libraries(Value value) {
        var rule = "pg_libs must be a comma-separated list of library names";
        var names = new ArrayList<String>();
        if (value.node() instanceof Sequence) {
            reader.list(value, rule).forEach(item -> reader.text(item, rule).ifPresent(names::add));
        } else {
            reader.text(value, rule)
                    .ifPresent(text -> Stream.of(text.split(","))
                            .map(String::strip)
                            .filter(name -> !name.isEmpty())
                            .forEach(names::add));
        }
        if (!names.stream().allMatch(name -> name.matches("[A-Za-z0-9_$./-]{1,128}"))) {
            return reader.refuse(value, rule);
        }
        return names.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", names));
    }
}
