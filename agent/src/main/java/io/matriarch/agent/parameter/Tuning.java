package io.matriarch.agent.parameter;

import io.matriarch.protocol.postgres.TuningSpec;
import io.matriarch.protocol.postgres.TuningSpec.Kind;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DefaultParameters;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The parameter defaults for a kind of workload on a machine. max_connections is the same on every machine, because a
 * standby does not start with less than its primary.
 *
 * @see <a href="https://www.postgresql.org/docs/15/runtime-config-resource.html">Resource Consumption</a>
 */
final class Tuning {

    private static final long MEGABYTE = 1024L * 1024;
    private static final long GIGABYTE = 1024 * MEGABYTE;
    private static final long MIN_BUFFERS = 128 * MEGABYTE;

    private Tuning() {}

    /** By name, for a server that has the machine to itself. */
    static SortedMap<String, String> of(TuningSpec spec, Machine machine) {
        var buffers = Math.max(MIN_BUFFERS, (long) (machine.memory() * spec.bufferShare()));
        var connections = spec.maxConnections();
        var values = new TreeMap<String, String>();
        values.put("max_connections", Integer.toString(connections));
        values.put("shared_buffers", megabytes(buffers));
        values.put("effective_cache_size", megabytes(Math.max(buffers, machine.memory() - buffers)));
        values.put("maintenance_work_mem", megabytes(between(64 * MEGABYTE, buffers / 4, 2 * GIGABYTE)));
        values.put("work_mem", megabytes(workMemory(spec.kind(), buffers / connections)));
        values.put("max_parallel_workers", Integer.toString(Math.max(2, machine.cores())));
        values.put("max_parallel_workers_per_gather", Integer.toString(parallel(spec.kind(), machine.cores())));
        // Assumes SSDs.
        values.put("random_page_cost", "1.1");
        values.put("effective_io_concurrency", "200");
        // This also bounds the WAL that crash recovery replays.
        values.put("max_wal_size", megabytes(between(GIGABYTE, machine.disk() / 64, 8 * GIGABYTE)));
        values.put("max_slot_wal_keep_size", megabytes(between(4 * GIGABYTE, machine.disk() / 5, 1024 * GIGABYTE)));
        return values;
    }

    /**
     * What is logged beside {@code parameters}. A reload applies both. The message about a temporary file comes with its statement, whose text
     * can hold secrets, so it is written only where slow statements are logged too.
     */
    static SortedMap<String, String> logging(ClusterSettings settings, Map<String, String> parameters) {
        var values = new TreeMap<String, String>();
        values.put("log_autovacuum_min_duration", "1s");
        if (settings.value(NamedSetting.LOG_TEMP_FILES).orElse(false)
                && DefaultParameters.logsSlowStatements(parameters)) {
            values.put("log_temp_files", "100MB");
        }
        return values;
    }

    /** work_mem applies to each step of a query, and every connection may run one. */
    private static long workMemory(Kind kind, long fairShare) {
        return switch (kind) {
            case OLTP, CRIT -> between(8 * MEGABYTE, fairShare, 256 * MEGABYTE);
            case OLAP -> between(64 * MEGABYTE, 4 * fairShare, GIGABYTE);
            case TINY -> between(4 * MEGABYTE, fairShare, 64 * MEGABYTE);
        };
    }

    private static int parallel(Kind kind, int cores) {
        return switch (kind) {
            case OLTP -> Math.clamp(cores / 5, 2, 8);
            case OLAP -> Math.max(2, cores / 2);
            case CRIT, TINY -> 0;
        };
    }

    private static long between(long least, long wanted, long most) {
        return Math.clamp(wanted, least, most);
    }

    private static String megabytes(long bytes) {
        return bytes / MEGABYTE + "MB";
    }
}
