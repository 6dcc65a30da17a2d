package io.matriarch.orchestrator.variable;

import io.matriarch.core.text.SpellingSuggestion;
import io.matriarch.orchestrator.variable.InventoryKey.Scope;
import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Classifies inventory keys as supported, unsupported, of another module, or unknown. */
public final class KnownKeys {

    /** The keys that a cluster's settings are read from. */
    public static final List<String> OF_CLUSTER =
            InventoryKeys.names(Scope.SAME_ON_ALL_HOSTS, Scope.CLUSTER, Scope.CLUSTER_OR_HOST);

    private static final TreeSet<String> SUPPORTED = new TreeSet<>(InventoryKeys.names(Scope.values()));

    /** Unsupported keys of Pigsty's PGSQL module. {@code UnsupportedKeys} checks the types of some. */
    private static final TreeSet<String> UNSUPPORTED = new TreeSet<>(
            """
            pg_shard pg_group pg_mode pg_instances pg_rto_plan
            patroni_enabled patroni_mode patroni_watchdog_mode patroni_log_dir
            pg_service_provider
            pg_localhost
            pgbouncer_log_dir
            pg_dbsu pg_dbsu_uid pg_dbsu_sudo pg_dbsu_home
            pg_dbsu_ssh_exchange
            pg_etcd_password pg_bin_dir pg_log_dir pg_packages
            pg_fs_bkup pg_dummy_filesize
            pg_files pg_init
            pg_reload pg_exists pg_cert_exists pg_clean pg_rm_backup pg_rm_data pg_rm_pkg
            pgsodium_key pgsodium_getkey_script pgbackrest_clean pgbackrest_log_dir
            pgbackrest_exporter_enabled
            pgbackrest_exporter_port pgbackrest_exporter_options pg_exporters
            pg_exporter_config pg_exporter_cache_ttls pg_exporter_params pg_exporter_url pg_exporter_auto_discovery
            pg_exporter_exclude_database pg_exporter_include_database pg_exporter_connect_timeout pg_exporter_options
            pgbouncer_exporter_url pgbouncer_exporter_options
            """.lines().flatMap(line -> Stream.of(line.split(" "))).toList());

    private static final String SUPERUSER = "pg_dbsu";

    /** Prefixes of the variables of Ansible and of Pigsty's other modules. */
    private static final List<String> OTHER_MODULES =
            """
            alertmanager ansible blackbox ca cache cert certbot claude code codex dns docker etcd exporter ferret gp grafana haproxy
            https infra java juice jupyter kafka loki minio mongo mysql nginx node nodename nodejs npm prometheus promtail
            redis repo silo vector vibe vip vlogs vmalert vmetrics vtraces
            """.lines().flatMap(line -> Stream.of(line.split(" "))).toList();

    private static final List<String> OTHER_NAMES =
            List.of("app", "apps", "context", "language", "no_cmdb", "nodename", "proxy_env", "region", "version");

    private KnownKeys() {}

    static boolean isSupported(String key) {
        return SUPPORTED.contains(key);
    }

    /** Adds a notice for a key that is not supported, unless its value matches what Matriarch does anyway. */
    public static void report(String key, Value value, Findings findings) {
        if (isSupported(key) || matchesFixedValue(key, value) || IgnoredKeys.isHarmless(key, value.node())) {
            return;
        }
        if (key.equals(SUPERUSER)) {
            findings.key(
                    Kind.ADJUSTED,
                    key,
                    value,
                    () ->
                            "pg_dbsu is ignored: the superuser is always postgres, and the OS user is matriarch.ssh.user");
        } else if (UNSUPPORTED.contains(key)) {
            findings.key(
                    Kind.NOT_ACTED_ON_YET,
                    key,
                    value,
                    () -> key
                            + IgnoredKeys.consequence(key)
                                    .map(" is ignored: %s"::formatted)
                                    .orElse(" is not supported in this version and is ignored"));
        } else if (HostLineReader.OF_NODES.contains(key)) {
            findings.key(
                    Kind.ADJUSTED,
                    key,
                    value,
                    () -> "%s is served through DNS; /etc/hosts is not modified".formatted(key));
        } else if (isOfAnotherModule(key)) {
            findings.key(
                    Kind.OF_ANOTHER_MODULE,
                    key,
                    value,
                    () -> "%s belongs to another module and is ignored".formatted(key));
        } else {
            findings.unknown(key, value, () -> suggestion(key));
        }
    }

    private static boolean matchesFixedValue(String key, Value value) {
        return key.equals(SUPERUSER)
                && value.text().filter(InventoryKeys.SUPERUSER.value()::equals).isPresent();
    }

    private static boolean isOfAnotherModule(String key) {
        var prefix = key.contains("_") ? key.substring(0, key.indexOf('_')) : "";
        return OTHER_NAMES.contains(key) || OTHER_MODULES.contains(prefix);
    }

    private static Optional<String> suggestion(String key) {
        var known = new TreeSet<>(SUPPORTED);
        known.addAll(UNSUPPORTED);
        return SpellingSuggestion.of(key.toLowerCase(Locale.ROOT), known);
    }

    /** Whether Ansible reads that key too, so that it may hold what only Ansible understands, such as a template. */
    static boolean isSharedWithAnsible(String key) {
        return isOfAnotherModule(key)
                || key.equals(NamedSetting.DATA.key())
                || key.equals(NamedSetting.REST_USER.key());
    }
}
