package io.matriarch.orchestrator.settings;

import io.matriarch.core.time.Crontab;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.RecordFields;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.protocol.backup.BackupOptions;
import io.matriarch.protocol.backup.DrillSpec;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.spec.Units;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The keys about backups that belong to no repository. */
record BackupOptionsReader(TypedReader reader, HostVariables host) {

    /** Like a schedule, each of these turns backups on unless {@code pgbackrest_enabled} says otherwise. */
    static final List<String> KEYS = List.of(
            "pg_archive_timeout",
            "pg_drill_assertions",
            "pg_drill_schedule",
            "pgbackrest_backup_standby",
            "pgbackrest_options",
            "pgbackrest_process_max",
            "pgbackrest_second_method");

    private static final long LONGEST_TIMEOUT_SECONDS = 86_400;
    private static final int MOST_ASSERTIONS = 32;
    private static final int LONGEST_SQL = 4096;

    static Optional<Value> given(HostVariables host, String key) {
        return host.get(key)
                .filter(at -> !TypedReader.isNull(at)
                        && at.text().filter(String::isEmpty).isEmpty());
    }

    BackupOptions read(BackupOptions ofRepositories) {
        var drills = new DrillSpec(
                given(host, "pg_drill_schedule").flatMap(this::schedule),
                given(host, "pg_drill_assertions").map(this::assertions).orElse(List.of()));
        var timeout =
                given(host, "pg_archive_timeout").flatMap(this::timeout).orElse(BackupOptions.DEFAULT_ARCHIVE_TIMEOUT);
        return ofRepositories.withArchiveTimeout(timeout).withDrills(drills).withGlobal(global());
    }

    private Optional<Duration> timeout(Value at) {
        var rule = "pg_archive_timeout must be whole seconds up to a day, such as 60 or 5min, or 0 for no limit";
        return at.text()
                .flatMap(Units::duration)
                .filter(time -> time.toMillisPart() == 0 && time.toSeconds() <= LONGEST_TIMEOUT_SECONDS)
                .or(() -> reader.integer(at, 0, LONGEST_TIMEOUT_SECONDS, rule).map(Duration::ofSeconds));
    }

    private Optional<String> schedule(Value at) {
        var rule = "pg_drill_schedule must be five crontab(5) fields, such as '00 04 * * 0'";
        return reader.text(at, rule)
                .map(text -> text.strip().replaceAll("\\s+", " "))
                .filter(text -> text.matches("\\S{1,200}( \\S{1,200}){4}") && Crontab.isValid(text))
                .or(() -> reader.refuse(at, rule));
    }

    private List<DrillSpec.Assertion> assertions(Value at) {
        var rule = "pg_drill_assertions must be a list of at most %d mappings with database and sql"
                .formatted(MOST_ASSERTIONS);
        var items = reader.list(at, rule);
        if (items.size() > MOST_ASSERTIONS) {
            reader.refuse(at, rule);
            return List.of();
        }
        return items.stream()
                .flatMap(item ->
                        RecordFields.ofNamed(reader, item, "pg_drill_assertions", List.of("database", "sql"), List.of())
                                .flatMap(this::assertion)
                                .stream())
                .toList();
    }

    private Optional<DrillSpec.Assertion> assertion(RecordFields fields) {
        if (fields.get("database").isEmpty() || fields.get("sql").isEmpty()) {
            return reader.refuse(fields.value(), "an assertion requires database and sql");
        }
        var rule = "sql must be a query of at most %d characters".formatted(LONGEST_SQL);
        var sql = fields.get("sql")
                .flatMap(at -> reader.text(at, rule)
                        .filter(text -> !text.isBlank() && text.length() <= LONGEST_SQL)
                        .or(() -> reader.refuse(at, rule)));
        return fields.get("database")
                .flatMap(at -> reader.named(at, "database must be the name of a database", DatabaseName::new))
                .flatMap(database -> sql.map(text -> new DrillSpec.Assertion(database, text)));
    }

    private SortedMap<String, String> global() {
        var options = new TreeMap<String, String>();
        given(host, "pgbackrest_options").flatMap(this::passed).ifPresent(options::putAll);
        given(host, "pgbackrest_process_max")
                .flatMap(at -> reader.integer(at, 1, 999, "pgbackrest_process_max must be an integer from 1 to 999"))
                .ifPresent(processes -> options.put("process-max", processes.toString()));
        if (given(host, "pgbackrest_backup_standby").flatMap(reader::bool).orElse(false)) {
            options.put("backup-standby", "y");
            given(host, "pgbackrest_server_port")
                    .flatMap(reader::port)
                    .filter(port -> port != BackupOptions.DEFAULT_SERVER_PORT)
                    .ifPresent(port -> options.put("tls-server-port", port.toString()));
        }
        return options;
    }

    private Optional<SortedMap<String, String>> passed(Value at) {
        return reader.mapping(at, "pgbackrest_options must be a mapping of pgBackRest's options")
                .flatMap(mapping -> {
                    mapping.entries()
                            .forEach((name, node) -> refuseOwned(name.replace('-', '_'), at.field(name, node)));
                    return RecordFields.ofOptions(reader, at, "pgbackrest_options", PassedOptions.GLOBAL);
                })
                .map(fields -> new PassedOptions(reader, fields).read(PassedOptions.GLOBAL));
    }

    /** The value is not shown: it may be a repository's secret. */
    private void refuseOwned(String name, Value at) {
        if (PassedOptions.OWNED.matcher(name).matches()) {
            var instead = switch (name) {
                case "process_max", "backup_standby" -> "; set pgbackrest_" + name;
                case "tls_server_port" -> "; set pgbackrest_server_port";
                default -> name.startsWith("repo") ? "; declare it in pgbackrest_repo" : "";
            };
            reader.findings().error(at.path(), at.line(), "", "Matriarch manages this option" + instead);
        }
    }
}
