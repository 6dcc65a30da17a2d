package io.matriarch.protocol.spec;

import io.matriarch.protocol.postgres.TuningSpec;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * The PostgreSQL parameters that differ between two declarations.
 *
 * @param names sorted
 */
public record ParameterChange(List<String> names) {

    /** The declarable parameters that need a restart, in any supported version. Extensions have more. */
    public static final List<String> READ_AT_START = List.of(
            "archive_mode",
            "autovacuum_freeze_max_age",
            "autovacuum_max_workers",
            "autovacuum_multixact_freeze_max_age",
            "autovacuum_worker_slots",
            "bonjour",
            "bonjour_name",
            "commit_timestamp_buffers",
            "data_sync_retry",
            "debug_io_direct",
            "dynamic_shared_memory_type",
            "event_source",
            "hosts_file",
            "huge_page_size",
            "huge_pages",
            "ignore_invalid_pages",
            "io_max_combine_limit",
            "io_max_concurrency",
            "io_method",
            "jit_provider",
            "listen_addresses",
            "logging_collector",
            "max_active_replication_origins",
            "max_connections",
            "max_files_per_process",
            "max_locks_per_transaction",
            "max_logical_replication_workers",
            "max_notify_queue_pages",
            "max_pred_locks_per_transaction",
            "max_prepared_transactions",
            "max_repack_replication_slots",
            "max_replication_slots",
            "max_wal_senders",
            "max_worker_processes",
            "min_dynamic_shared_memory",
            "multixact_member_buffers",
            "multixact_offset_buffers",
            "notify_buffers",
            "old_snapshot_threshold",
            "reserved_connections",
            "serializable_buffers",
            "shared_buffers",
            "shared_memory_type",
            "shared_preload_libraries",
            "subtransaction_buffers",
            "superuser_reserved_connections",
            "trace_connection_negotiation",
            "track_activity_query_size",
            "track_commit_timestamp",
            "transaction_buffers",
            "unix_socket_group",
            "unix_socket_permissions",
            "wal_buffers",
            "wal_decode_buffer_size");

    public ParameterChange {
        names = List.copyOf(names);
    }

    /** The parameters that change from {@code before} to {@code after}. */
    public static ParameterChange of(ClusterSettings before, ClusterSettings after) {
        var present = new DefaultParameters(before).withDeclared();
        var next = new DefaultParameters(after).withDeclared();
        var names = new TreeSet<>(present.keySet());
        names.addAll(next.keySet());
        names.removeIf(name -> Objects.equals(present.get(name), next.get(name)));
        if (before.sidecars().backups().isPresent()
                != after.sidecars().backups().isPresent()) {
            names.add("archive_mode");
        }
        if (!before.sidecars().listen().equals(after.sidecars().listen())) {
            names.add("listen_addresses");
        }
        if (before.usesTls() != after.usesTls()) {
            names.add("ssl");
        }
        if (!before.databaseSettings().tuning().equals(after.databaseSettings().tuning())) {
            TuningSpec.READ_AT_START.stream()
                    .filter(name -> !after.parameters().containsKey(name))
                    .forEach(names::add);
        }
        return new ParameterChange(List.copyOf(names));
    }

    /** Those that need a restart. */
    public List<String> readAtStart() {
        return names.stream().filter(READ_AT_START::contains).toList();
    }

    /** Those of extensions, of which only PostgreSQL knows whether a restart is needed. */
    public List<String> ofExtensions() {
        return names.stream().filter(name -> name.contains(".")).toList();
    }
}
