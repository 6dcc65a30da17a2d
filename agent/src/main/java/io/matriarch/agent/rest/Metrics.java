package io.matriarch.agent.rest;

import io.matriarch.agent.patroni.PatroniKeys;
import io.matriarch.agent.patroni.PatroniWords;
import io.matriarch.agent.runtime.MetricsText;
import io.matriarch.agent.tls.ServedCertificate;
import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.PatroniTags;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Patroni's metrics in Prometheus' text format. */
final class Metrics {

    private final MetricsText text = new MetricsText();
    private final Map<String, String> labels = new LinkedHashMap<>();

    private Metrics(Snapshot seen) {
        var instance = seen.report().instance();
        labels.put("scope", instance.cluster().value());
        labels.put("name", seen.name());
    }

    static String of(Snapshot seen, Lookups lookups, boolean leader, boolean standbyLeader) {
        var server = seen.server();
        var running = seen.isRunning();
        var replica = seen.isReplica();
        var metrics = new Metrics(seen);
        metrics.gauge("version", "Version without periods.", version());
        metrics.gauge("postgres_running", "Value is 1 if Postgres is running, 0 otherwise.", running);
        metrics.gauge(
                "postgres_state", "State of Postgres by Patroni's numbers; 5 is running.", number(server.state()));
        metrics.gauge(
                "postmaster_start_time",
                "Epoch seconds since Postgres started, 0 if not known.",
                seconds(lookups.startedAt()));
        metrics.gauge("master", "Value is 1 if this node is the leader, 0 otherwise.", leader);
        metrics.gauge("primary", "Value is 1 if this node is the leader, 0 otherwise.", leader);
        metrics.counter(
                "xlog_location",
                "Current location of the Postgres transaction log, 0 if this node is not the leader.",
                leader ? value(server.position().orElse(Lsn.ZERO)) : 0);
        metrics.gauge("standby_leader", "Value is 1 if this node is the standby_leader, 0 otherwise.", standbyLeader);
        metrics.gauge("replica", "Value is 1 if this node is a replica, 0 otherwise.", replica && !standbyLeader);
        metrics.membership(seen, lookups);
        metrics.counter(
                "xlog_received_location",
                "Current location of the received Postgres transaction log, 0 if this node is not a replica.",
                replica ? value(server.position().orElse(Lsn.ZERO)) : 0);
        metrics.counter(
                "xlog_replayed_location",
                "Current location of the replayed Postgres transaction log, 0 if this node is not a replica.",
                replica ? value(server.replayed().orElse(Lsn.ZERO)) : 0);
        metrics.gauge(
                "xlog_replayed_timestamp",
                "Current timestamp of the replayed transaction log, 0 if null.",
                replica ? seconds(seen.replayedAt(lookups.now())) : 0);
        metrics.gauge(
                "xlog_paused",
                "Value is 1 if the Postgres xlog is paused, 0 otherwise.",
                replica && server.isReplayPaused());
        metrics.gauge("postgres_streaming", "Value is 1 if Postgres is streaming, 0 otherwise.", seen.isStreaming());
        metrics.gauge(
                "postgres_in_archive_recovery",
                "Value is 1 if Postgres is replaying from archive, 0 otherwise.",
                seen.replicationState().equals(Optional.of(PatroniWords.IN_ARCHIVE_RECOVERY)));
        metrics.gauge(
                "postgres_server_version",
                "Version of Postgres (if running), 0 otherwise.",
                running ? server.version().map(Answers::fullVersion).orElse(0) : 0);
        metrics.gauge(
                "cluster_unlocked",
                "Value is 1 if the cluster is unlocked, 0 if locked, as far as this node knows.",
                (server.isWritable() && !leader) || seen.failsafe());
        metrics.gauge(
                "failsafe_mode_is_active", "Value is 1 if failsafe mode is active, 0 if inactive.", seen.failsafe());
        metrics.counter(
                "postgres_timeline",
                "Postgres timeline of this node (if running), 0 otherwise.",
                running ? server.timeline().map(timeline -> timeline.value()).orElse(0) : 0);
        metrics.gauge(
                "dcs_last_seen",
                "Epoch timestamp when DCS was last contacted successfully.",
                seen.etcdSeenEpochSeconds());
        metrics.gauge(
                "pending_restart", "Value is 1 if the node needs a restart, 0 otherwise.", server.waitsForRestart());
        metrics.gauge(
                "is_paused",
                "Value is 1 if auto failover is disabled, 0 otherwise.",
                PatroniKeys.isPaused(seen.config()));
        var certificates = lookups.certificates();
        metrics.certificates("not_before", "became valid", certificates, ServedCertificate::notBefore);
        metrics.certificates("not_after", "expires", certificates, ServedCertificate::notAfter);
        server.supplies().space().ifPresent(metrics::disks);
        return metrics.text.toString();
    }

    private void disks(DiskReport space) {
        disk("free_bytes", "Free space.", space, false, DiskReport.Volume::freeBytes);
        disk("size_bytes", "Size of the file system.", space, false, DiskReport.Volume::totalBytes);
        disk(
                "writes_refused",
                "1 while this primary refuses writes because of this disk.",
                space,
                true,
                volume -> space.refusesWrites() && volume.resumeAtBytes().isPresent() ? 1 : 0);
        disk(
                "full_in_seconds",
                "Time until it is full; +Inf without a forecast.",
                space,
                true,
                volume -> volume.untilFull().<Object>map(Duration::toSeconds).orElse("+Inf"));
    }

    private void disk(
            String name, String help, DiskReport space, boolean withCause, Function<DiskReport.Volume, Object> value) {
        text.family("matriarch_disk_" + name, "gauge", help);
        for (var volume : space.volumes()) {
            var ofDisk = labelsWith("disk", volume.name());
            volume.cause().filter(_ -> withCause).ifPresent(cause -> ofDisk.put("cause", cause));
            text.sample(ofDisk, value.apply(volume));
        }
    }

    private Map<String, String> labelsWith(String name, String value) {
        var all = new LinkedHashMap<>(labels);
        all.put(name, value);
        return all;
    }

    private void membership(Snapshot seen, Lookups lookups) {
        var synchronous = seen.isSynchronous(lookups);
        gauge("sync_standby", "Value is 1 if this node is a sync standby replica, 0 otherwise.", synchronous);
        gauge("quorum_standby", "The same as patroni_sync_standby.", synchronous);
        gauge("failsafe_mode_enabled", "Always 1: failsafe mode needs no configuration.", true);
        gauge("failsafe_member", "Always 1: every member takes part in failsafe mode.", true);
        var tags = PatroniKeys.tags(seen.config());
        gauge(
                "failover_priority",
                "The tag failover_priority; 0 if this node is never promoted.",
                tags.path("nofailover").asBoolean()
                        ? 0
                        : tags.path("failover_priority").asInt(PatroniTags.DEFAULT_PRIORITY));
    }

    private static int number(ServerState state) {
        return switch (state) {
            case UNKNOWN -> -1;
            case INITIALIZING -> 0;
            case CLONING -> 4;
            case RUNNING -> 5;
            case STARTING -> 6;
            case STOPPING -> 11;
            case ABSENT, REWINDING, STOPPED -> 12;
            case CRASHED -> 14;
        };
    }

    private void certificates(
            String bound, String meaning, List<ServedCertificate> served, Function<ServedCertificate, Instant> time) {
        if (served.isEmpty()) {
            return;
        }
        var name = "matriarch_instance_certificate_%s_seconds".formatted(bound);
        text.family(name, "gauge", "Epoch seconds at which the certificate that a port serves %s.".formatted(meaning));
        served.forEach(one -> text.sample(
                labelsWith("service", one.service()), time.apply(one).getEpochSecond()));
    }

    private static long seconds(Optional<Instant> moment) {
        return moment.map(Instant::getEpochSecond).orElse(0L);
    }

    /** 0.1.0 is 000100. */
    private static long version() {
        var number = 0L;
        for (var part : PatroniWords.version().split("\\.", -1)) {
            number = number * 100 + Long.parseLong(part);
        }
        return number;
    }

    private static long value(Lsn position) {
        return position.value();
    }

    private void gauge(String name, String help, boolean value) {
        gauge(name, help, value ? 1 : 0);
    }

    private void gauge(String name, String help, long value) {
        metric(name, "gauge", help, value);
    }

    private void counter(String name, String help, long value) {
        metric(name, "counter", help, value);
    }

    private void metric(String name, String type, String help, long value) {
        text.family("patroni_" + name, type, help);
        text.sample(labels, value);
    }
}
