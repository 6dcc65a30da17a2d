package io.matriarch.protocol.spec;

import io.matriarch.protocol.backup.PitrSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What {@code pg_defaults} and its related keys set on top of the agent's tuning. {@code pg_parameters} takes precedence. */
public record DefaultParameters(ClusterSettings settings) {

    public static final String PRELOADED = "shared_preload_libraries";
    public static final String STATEMENTS = "pg_stat_statements";

    private static final List<NamedSetting<String>> KEYS = List.of(
            NamedSetting.DEFAULTS,
            NamedSetting.STORAGE_TYPE,
            NamedSetting.IO_METHOD,
            NamedSetting.PASSWORD_METHOD,
            NamedSetting.PRIMARY_DATABASE);

    /**
     * @param diskBytes the size of the volume with the data
     * @param walBytes the size of the volume with the WAL
     */
    public record Server(int major, long memoryBytes, int cores, long diskBytes, long walBytes) {

        /** For plans and the manual, which know no host. */
        public static Server typical(int major) {
            return new Server(major, 32L << 30, 8, 500L << 30, 500L << 30);
        }
    }

    /** False for a cluster that was adopted, or created by a release without the key. */
    public boolean apply() {
        return settings.declared(NamedSetting.DEFAULTS).isPresent();
    }

    public boolean arePigstys() {
        return settings.declared(NamedSetting.DEFAULTS).filter("pigsty"::equals).isPresent();
    }

    /** Whether initdb takes PostgreSQL's own locale provider. That would override any other {@code pg_lc_collate}. */
    public boolean useBuiltinLocale(int major) {
        return arePigstys()
                && major >= 17
                && settings.encoding().matches("(?i)UTF-?8")
                && Stream.of(
                                settings.locale(),
                                settings.value(NamedSetting.LC_COLLATE).orElse("C"),
                                settings.value(NamedSetting.LC_CTYPE).orElse("C"))
                        .allMatch(name -> name.matches("(?i)C(\\.UTF-8)?"));
    }

    /** Differs whenever one of the keys does; empty where none applies. */
    public String mark() {
        return apply()
                ? KEYS.stream()
                        .map(key -> settings.declared(key).orElse(key.byDefault()))
                        .toList()
                        .toString()
                : "";
    }

    public SortedMap<String, String> on(Server server) {
        var values = new TreeMap<String, String>();
        if (!apply()) {
            return values;
        }
        values.put(PRELOADED, STATEMENTS);
        // Utility statements are stored with their text, which can contain a password.
        values.put("pg_stat_statements.track_utility", "off");
        values.put("track_io_timing", "on");
        if (arePigstys()) {
            values.putAll(new PigstyTemplate(settings, server).values());
        } else {
            values.put("log_min_duration_statement", "1s");
            values.put("log_parameter_max_length", "0");
        }
        if (settings.value(NamedSetting.STORAGE_TYPE).orElseThrow().equals("HDD")) {
            values.put("random_page_cost", "4");
            values.put("effective_io_concurrency", server.major() >= 18 ? "16" : "1");
            values.remove("maintenance_io_concurrency");
        }
        changed(NamedSetting.PRIMARY_DATABASE).ifPresent(name -> values.put("cron.database_name", name));
        return values;
    }

    /** The undeclared ones that only the first of these major versions gets. The second may not know them. */
    public SortedSet<String> droppedByUpgrade(int from, int to) {
        var names = new TreeSet<>(on(Server.typical(from)).keySet());
        names.removeAll(on(Server.typical(to)).keySet());
        names.removeAll(settings.parameters().keySet());
        return names;
    }

    /** Those that a build of PostgreSQL or a kernel can refuse. The agent checks them as it checks declared ones. */
    public SortedMap<String, String> refusable(int major) {
        var values = new TreeMap<String, String>();
        if (major >= 15 && arePigstys()) {
            values.put("wal_compression", "lz4");
        }
        if (major >= 18) {
            changed(NamedSetting.IO_METHOD)
                    .ifPresent(method -> values.put("io_method", method.equals("auto") ? "io_uring" : method));
        }
        return values;
    }

    /** A declared list of libraries, with pg_stat_statements. That comes last, because some others have to come first. */
    public String withStatements(String libraries) {
        if (!apply() || libraries.contains(STATEMENTS)) {
            return libraries;
        }
        return libraries.isBlank() ? STATEMENTS : libraries + ", " + STATEMENTS;
    }

    /** Those that take precedence over {@code pg_parameters}. */
    public Map<String, String> forced() {
        return settings.databaseSettings().runsWorkers() ? Map.of() : Map.of(PitrSource.WORKERS, "0");
    }

    /** These and the declared parameters on a typical server, to tell which of them a change affects. */
    public SortedMap<String, String> withDeclared() {
        var server = Server.typical(settings.majorVersion().orElse(18));
        var values = on(server);
        values.putAll(refusable(server.major()));
        changed(NamedSetting.PASSWORD_METHOD).ifPresent(method -> values.put("password_encryption", method));
        values.putAll(settings.parameters());
        values.putAll(forced());
        values.computeIfPresent(PRELOADED, (_, libraries) -> withStatements(libraries));
        return values;
    }

    public static boolean logsSlowStatements(Map<String, String> parameters) {
        return !parameters
                .getOrDefault("log_min_duration_statement", "-1")
                .strip()
                .startsWith("-");
    }

    private Optional<String> changed(NamedSetting<String> key) {
        return settings.value(key).filter(value -> !value.equals(key.byDefault()));
    }
}
