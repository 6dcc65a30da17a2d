package io.matriarch.orchestrator.inventory;

import io.matriarch.orchestrator.settings.PassedOptions;
import io.matriarch.orchestrator.variable.InventoryKeys;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.DrillSpec;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A setting in which the inventory differs from the cluster.
 *
 * @param field the inventory's name for it, such as {@code pg_rto}, {@code pg_parameters.work_mem}, {@code
 *     pg_users.app}
 * @param present the current value, for display; empty if it is not set
 * @param declared the declared value, for display; empty if it is not declared
 */
public record SettingDifference(String field, String present, String declared) {

    public String sentence() {
        if (present.isEmpty()) {
            return "%s (new)".formatted(field);
        }
        if (declared.isEmpty()) {
            return "%s (no longer declared)".formatted(field);
        }
        return present.equals(declared) ? field : "%s (%s to %s)".formatted(field, present, declared);
    }

    static String list(List<SettingDifference> differences) {
        return differences.stream().map(SettingDifference::sentence).collect(Collectors.joining(", "));
    }

    /** All differences except password revisions. */
    static List<SettingDifference> between(ClusterSettings present, ClusterSettings declared) {
        var differences = new ArrayList<SettingDifference>();
        for (var key : InventoryKeys.all()) {
            key.shown()
                    .ifPresent(shown -> compare(
                            key.name(),
                            Optional.of(shown.apply(present)),
                            Optional.of(shown.apply(declared)),
                            text -> text,
                            differences));
        }
        compare(
                "etcd",
                Optional.of(present.etcdEndpoints()),
                Optional.of(declared.etcdEndpoints()),
                urls -> String.join(", ", urls),
                differences);
        compare(
                "host names",
                present.declared(NamedSetting.HOST_NAMES),
                declared.declared(NamedSetting.HOST_NAMES),
                text -> text,
                differences);
        parameters(present, declared, differences);
        roles(present, declared, differences);
        databases(present, declared, differences);
        services(present.sidecars(), declared.sidecars(), differences);
        backups(present.sidecars().backups(), declared.sidecars().backups(), differences);
        if (!present.databaseSettings()
                .privileges()
                .equals(declared.databaseSettings().privileges())) {
            differences.add(new SettingDifference("pg_default_privileges", "declared", "declared"));
        }
        if (!present.databaseSettings()
                .access()
                .equals(declared.databaseSettings().access())) {
            differences.add(new SettingDifference("pg_hba_rules", "declared", "declared"));
        }
        pooled(present.sidecars().pooler(), declared.sidecars().pooler(), differences);
        compare(
                "pgb_hba_rules",
                present.sidecars().pooler().flatMap(PoolerSpec::access),
                declared.sidecars().pooler().flatMap(PoolerSpec::access),
                _ -> "declared",
                differences);
        compare(
                "pg_vip_address",
                present.sidecars().virtualAddress(),
                declared.sidecars().virtualAddress(),
                SettingDifference::shown,
                differences);
        return List.copyOf(differences);
    }

    private static void parameters(ClusterSettings a, ClusterSettings b, List<SettingDifference> into) {
        var names = new TreeSet<>(a.parameters().keySet());
        names.addAll(b.parameters().keySet());
        names.forEach(name -> compare(
                "pg_parameters." + name,
                Optional.ofNullable(a.parameters().get(name)),
                Optional.ofNullable(b.parameters().get(name)),
                value -> "'" + value + "'",
                into));
    }

    private static void roles(ClusterSettings a, ClusterSettings b, List<SettingDifference> into) {
        var names = new TreeSet<RoleName>();
        a.roles().forEach(role -> names.add(role.name()));
        b.roles().forEach(role -> names.add(role.name()));
        Function<RoleSpec, RoleSpec> withoutRevision = role -> role.withPasswordRevision(0);
        names.forEach(name -> compare(
                "pg_users." + name,
                a.role(name).map(withoutRevision),
                b.role(name).map(withoutRevision),
                role -> "declared",
                into));
    }

    private static void databases(ClusterSettings a, ClusterSettings b, List<SettingDifference> into) {
        var names = new TreeSet<DatabaseName>();
        a.databases().stream().map(DatabaseSpec::name).forEach(names::add);
        b.databases().stream().map(DatabaseSpec::name).forEach(names::add);
        names.forEach(name ->
                compare("pg_databases." + name, a.database(name), b.database(name), database -> "declared", into));
    }

    private static void services(SidecarSettings a, SidecarSettings b, List<SettingDifference> into) {
        var names = new TreeSet<String>();
        a.services().forEach(service -> names.add(service.suffix()));
        b.services().forEach(service -> names.add(service.suffix()));
        names.forEach(name -> compare(
                "pg_services." + name, a.service(name), b.service(name), service -> "port " + service.port(), into));
    }

    private static void backups(Optional<BackupSpec> a, Optional<BackupSpec> b, List<SettingDifference> into) {
        Function<BackupSpec, BackupSpec> first =
                backups -> backups.withRevisions(0, 0).with(BackupOptions.NONE.withRepository(repository(backups, 1)));
        compare("pgbackrest_repo", a.map(first), b.map(first), SettingDifference::shown, into);
        Function<BackupSpec, Optional<SortedMap<String, String>>> second =
                backups -> Optional.of(repository(backups, 2)).filter(options -> !options.isEmpty());
        compare("pgbackrest_second_method", a.flatMap(second), b.flatMap(second), SettingDifference::place, into);
        Function<BackupSpec, Optional<List<DrillSpec.Assertion>>> assertions =
                backups -> Optional.of(backups.drills().assertions()).filter(all -> !all.isEmpty());
        compare("pg_drill_assertions", a.flatMap(assertions), b.flatMap(assertions), _ -> "declared", into);
        for (var name : PassedOptions.GLOBAL) {
            Function<BackupSpec, Optional<String>> option =
                    backups -> Optional.ofNullable(backups.options().global().get(name.replace('_', '-')));
            compare(
                    "pgbackrest_options." + name,
                    a.flatMap(option),
                    b.flatMap(option),
                    value -> value.replace("\n", ", "),
                    into);
        }
    }

    /** The repository's options, and the names of its secrets. */
    private static SortedMap<String, String> repository(BackupSpec backups, int number) {
        var options = BackrestOptions.repository(backups, number);
        backups.options().secretRevisions().keySet().stream()
                .filter(name -> name.startsWith(BackrestOptions.prefix(number)))
                .forEach(name -> options.put(name, ""));
        return options;
    }

    private static String place(Map<String, String> options) {
        return Stream.of("s3-bucket", "azure-container", "gcs-bucket", "sftp-host")
                        .filter(options::containsKey)
                        .map(name -> options.get("type") + "://" + options.get(name))
                        .collect(Collectors.joining())
                + options.getOrDefault("path", "local");
    }

    private static String shown(BackupSpec backups) {
        var passed = new TreeMap<>(backups.options().repository());
        passed.keySet().removeIf(name -> !name.matches("block|retention-(archive|diff|history)"));
        return "%s%s, %s%s%s"
                .formatted(
                        place(BackrestOptions.repository(backups, 1)),
                        backups.cipherRevision().isPresent() ? ", encrypted" : "",
                        backups.retainedFull() == Retention.UNLIMITED
                                ? "no retention"
                                : backups.retainedFull() + (backups.retainedByDays() ? " days" : " full"),
                        passed.entrySet().stream().map(", %s"::formatted).collect(Collectors.joining()),
                        backups.schedule().stream()
                                .flatMap(schedule -> schedule.entries().stream())
                                .map(entry -> ", " + entry.type().word() + " at " + entry.times())
                                .collect(Collectors.joining()));
    }

    private static String shown(VirtualIpSpec address) {
        return address.withPrefix()
                + address.networkInterface().map(" on %s"::formatted).orElse("");
    }

    private static void pooled(
            Optional<PoolerSpec> present, Optional<PoolerSpec> declared, List<SettingDifference> into) {
        if (present.isEmpty() || declared.isEmpty()) {
            return;
        }
        pooled(
                "pg_users.",
                present.get().users(),
                declared.get().users(),
                user -> user.name().value(),
                into);
        pooled(
                "pg_databases.",
                present.get().databases(),
                declared.get().databases(),
                database -> database.name().value(),
                into);
    }

    private static <T> void pooled(
            String list, List<T> present, List<T> declared, Function<T, String> name, List<SettingDifference> into) {
        Stream.concat(present.stream(), declared.stream())
                .map(name)
                .distinct()
                // Skips a role or database that is already listed as changed.
                .filter(each -> into.stream().noneMatch(known -> known.field().equals(list + each)))
                .forEach(each -> compare(
                        list + each + ".pgbouncer",
                        named(present, name, each),
                        named(declared, name, each),
                        _ -> "declared",
                        into));
    }

    private static <T> Optional<T> named(List<T> all, Function<T, String> name, String wanted) {
        return all.stream().filter(each -> name.apply(each).equals(wanted)).findFirst();
    }

    private static <T> void compare(
            String field,
            Optional<T> present,
            Optional<T> declared,
            Function<T, String> shown,
            List<SettingDifference> into) {
        if (!present.equals(declared)) {
            into.add(new SettingDifference(
                    field, present.map(shown).orElse(""), declared.map(shown).orElse("")));
        }
    }
}
