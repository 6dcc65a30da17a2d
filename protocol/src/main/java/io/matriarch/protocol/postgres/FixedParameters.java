package io.matriarch.protocol.postgres;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/** PostgreSQL parameters that cannot be declared, because high availability or a node's addresses depend on them. */
public final class FixedParameters {

    /** Declaring one of these is an error: the agent sets them for each instance. */
    private static final SortedSet<String> FORBIDDEN = set(
            "cluster_name",
            "config_file",
            "data_directory",
            "external_pid_file",
            "hba_file",
            "hot_standby",
            "ident_file",
            "listen_addresses",
            "port",
            "primary_conninfo",
            "primary_slot_name",
            "promote_trigger_file",
            "recovery_target",
            "recovery_target_action",
            "recovery_target_inclusive",
            "recovery_target_lsn",
            "recovery_target_name",
            "recovery_target_time",
            "recovery_target_timeline",
            "recovery_target_xid",
            "restart_after_crash",
            "synchronous_standby_names",
            "unix_socket_directories");

    /** Many templates have these, so a declared value is ignored. Matriarch sets them in other ways. */
    private static final SortedSet<String> IGNORED = set(
            "archive_cleanup_command",
            "fsync",
            "full_page_writes",
            "password_encryption",
            "recovery_end_command",
            "recovery_min_apply_delay",
            "restore_command",
            "wal_level",
            "wal_log_hints");

    private FixedParameters() {}

    /** Whether declaring it is an error. */
    public static boolean isForbidden(String name) {
        return FORBIDDEN.contains(lower(name));
    }

    /** Whether a declared value is ignored. */
    public static boolean isIgnored(String name) {
        return IGNORED.contains(lower(name));
    }

    /** Whether it is either of these. */
    public static boolean contains(String name) {
        return isForbidden(name) || isIgnored(name);
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private static SortedSet<String> set(String... names) {
        return Collections.unmodifiableSortedSet(new TreeSet<>(List.of(names)));
    }
}
