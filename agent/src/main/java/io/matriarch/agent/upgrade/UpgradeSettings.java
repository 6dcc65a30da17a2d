package io.matriarch.agent.upgrade;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.Quoting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The old server's parameters, and what the new version gets of them.
 *
 * @param running all that the server knows, with the options of its initdb
 * @param configured those in its configuration files, including those of libraries that it has not loaded
 */
public record UpgradeSettings(Map<String, String> running, Map<String, String> configured) {

    /** The {@link #added} parameters. They are in the data directory, so that clones and backups have them and the old version does not. */
    static final String FILE = "matriarch.upgraded";

    private static final String ORIGINS = "max_active_replication_origins";
    private static final String PLUGINS = "output_plugin_libraries";
    private static final String AUTOVACUUM_SLOTS = "autovacuum_worker_slots";
    private static final int DEFAULT_ORIGINS = 10;
    private static final int DEFAULT_AUTOVACUUM_SLOTS = 16;

    /** What pg_upgrade checks, and what pg_control tells the standbys. */
    private static final List<String> AS_RUNNING = List.of(
            "shared_preload_libraries",
            "max_connections",
            "max_worker_processes",
            "max_wal_senders",
            "max_replication_slots",
            "max_prepared_transactions",
            "max_locks_per_transaction",
            "wal_level",
            "wal_log_hints",
            "track_commit_timestamp");

    /** What a start or the schema can depend on. The others would reach the archive, the logs or the memory of the running server. */
    private static final List<String> AS_CONFIGURED = List.of(
            ORIGINS,
            PLUGINS,
            "allow_in_place_tablespaces",
            "allow_system_table_mods",
            "dynamic_library_path",
            "dynamic_shared_memory_type",
            "extension_control_path",
            "icu_validation_level",
            "max_files_per_process",
            "max_stack_depth",
            "session_preload_libraries",
            "shared_memory_type",
            "superuser_reserved_connections",
            "timezone_abbreviations");

    private static final String RUNNING = """
            SELECT name, setting FROM pg_catalog.pg_show_all_settings()
            UNION ALL SELECT 'wal_segment_mb', (setting::bigint >> 20)::text FROM pg_catalog.pg_show_all_settings() WHERE name = 'wal_segment_size'
            UNION ALL SELECT one.* FROM pg_catalog.pg_database, LATERAL (VALUES
                ('encoding', pg_catalog.pg_encoding_to_char(encoding)::text), ('collate', datcollate::text), ('ctype', datctype::text)) one
            WHERE datname = 'template0'""";

    private static final String CONFIGURED =
            "SELECT lower(name COLLATE \"C\"), setting FROM pg_catalog.pg_file_settings WHERE name IS NOT NULL ORDER BY seqno";

    static UpgradeSettings of(UpgradeQueries queries) throws IOException {
        return new UpgradeSettings(queries.pairs(RUNNING), queries.pairs(CONFIGURED));
    }

    /** What upgrades have added to that data directory. */
    public static SortedMap<String, String> storedIn(Path data) throws IOException {
        var file = data.resolve(FILE);
        return Files.exists(file) ? Configuration.valuesIn(Files.readString(file)) : new TreeMap<>();
    }

    /** For the scratch server and the one that pg_upgrade starts. A name with a dot belongs to an extension or an application. */
    SortedMap<String, String> carried() {
        var carried = new TreeMap<>(configured);
        carried.keySet().removeIf(name -> !name.contains(".") && !AS_CONFIGURED.contains(name));
        AS_RUNNING.forEach(name -> carried.put(name, running.getOrDefault(name, "")));
        return carried;
    }

    /**
     * The parameters that only the new version has, where its default would allow less than the old server does.
     *
     * @param known the new version's parameters, with the defaults of those that are strings
     * @param plugins of the logical slots
     */
    SortedMap<String, String> added(Map<String, String> known, int subscriptions, List<String> plugins) {
        var added = new TreeMap<String, String>();
        var origins = Math.max(number("max_replication_slots"), subscriptions);
        if (origins > DEFAULT_ORIGINS) {
            added.put(ORIGINS, Integer.toString(origins));
        }
        var workers = number("autovacuum_max_workers");
        if (workers > DEFAULT_AUTOVACUUM_SLOTS) {
            added.put(AUTOVACUUM_SLOTS, Integer.toString(workers));
        }
        var allowed =
                new LinkedHashSet<>(List.of(known.getOrDefault(PLUGINS, "").split(",\\s*", -1)));
        allowed.remove("");
        if (allowed.addAll(plugins)) {
            added.put(PLUGINS, allowed.stream().map(Quoting::identifier).collect(Collectors.joining(", ")));
        }
        added.keySet().removeIf(name -> running.containsKey(name) || !known.containsKey(name));
        return added;
    }

    int number(String name) {
        return Integer.parseInt(running.getOrDefault(name, "0"));
    }
}
