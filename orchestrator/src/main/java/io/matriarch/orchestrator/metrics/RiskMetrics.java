package io.matriarch.orchestrator.metrics;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.risk.Risk;
import io.matriarch.orchestrator.risk.RiskAssessment;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupType;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The {@link Risk} of each cluster as gauges. A figure that is not known has no sample. */
public final class RiskMetrics {

    private static final List<String> SUBJECTS = List.of(
            "failover",
            "successor",
            "slots",
            "slot-lost",
            "slot-nearly-lost",
            "slot-retains-wal",
            "slot-holds-vacuum",
            "consumers",
            "backup",
            "zones",
            "archive-gap",
            "drill",
            "pages",
            "hosts",
            "condition",
            "disk",
            "site-link",
            "site-role",
            "commits",
            "agent",
            "durability",
            "alone",
            "defaults");

    private final MultiGauge possible;
    private final MultiGauge outages;
    private final MultiGauge losses;
    private final MultiGauge findings;
    private final MultiGauge drillAges;
    private final MultiGauge restoreTimes;
    private final MultiGauge backupEnds;
    private final MultiGauge backupSizes;

    public RiskMetrics(MeterRegistry registry) {
        possible = MultiGauge.builder("matriarch.risk.failover.possible")
                .description("1 if a standby would be promoted automatically were the primary's host lost now")
                .register(registry);
        outages = MultiGauge.builder("matriarch.risk.outage")
                .description("Expected write outage were the primary's host lost now")
                .baseUnit("seconds")
                .register(registry);
        losses = MultiGauge.builder("matriarch.risk.loss")
                .description("WAL that the standby to be promoted lacks")
                .baseUnit("bytes")
                .register(registry);
        drillAges = MultiGauge.builder("matriarch.drill.age")
                .description("Time since the last drill that passed")
                .baseUnit("seconds")
                .register(registry);
        restoreTimes = MultiGauge.builder("matriarch.drill.restore")
                .description("Time that the last drill that passed took to copy its backup and replay the WAL")
                .baseUnit("seconds")
                .register(registry);
        backupEnds = MultiGauge.builder("matriarch.backup.end.time")
                .description("When the newest backup of this type ended, as a Unix time")
                .baseUnit("seconds")
                .register(registry);
        backupSizes = MultiGauge.builder("matriarch.backup.stored")
                .description("What the newest backup of this type added to its repository")
                .baseUnit("bytes")
                .register(registry);
        findings = MultiGauge.builder("matriarch.risk.findings")
                .description("Number of conditions that would prevent or impair a failover or a restore")
                .register(registry);
    }

    public void show(List<ClusterView> views) {
        var risks = views.stream().map(RiskAssessment::of).toList();
        show(possible, risks, risk -> risk.primary().map(_ -> risk.successor().isPresent() ? 1 : 0));
        show(outages, risks, Risk::outageSeconds);
        show(losses, risks, Risk::lossBytes);
        show(drillAges, risks, risk -> risk.lastProof().map(Risk.Proof::ageSeconds));
        show(restoreTimes, risks, risk -> risk.lastProof().map(Risk.Proof::restoreSeconds));
        var rows = new ArrayList<MultiGauge.Row<?>>();
        for (var risk : risks) {
            var found = risk.findings().stream().map(RiskMetrics::subject).toList();
            SUBJECTS.forEach(subject -> rows.add(MultiGauge.Row.of(
                    Tags.of("cls", risk.cluster(), "about", subject), Collections.frequency(found, subject))));
        }
        findings.register(rows, true);
        showBackups(views);
    }

    private void showBackups(List<ClusterView> views) {
        var ends = new ArrayList<MultiGauge.Row<?>>();
        var sizes = new ArrayList<MultiGauge.Row<?>>();
        for (var view : views) {
            for (var type : BackupType.values()) {
                var tags = Tags.of("cls", view.state().name().value(), "type", type.word());
                view.archives().values().stream()
                        .flatMap(archive -> archive.backups().stream())
                        .filter(backup -> backup.type() == type)
                        .max(Comparator.comparing(ArchiveReport.Backup::endedAt))
                        .ifPresent(newest -> {
                            ends.add(MultiGauge.Row.of(tags, newest.endedAt().getEpochSecond()));
                            sizes.add(MultiGauge.Row.of(tags, newest.storedBytes()));
                        });
            }
        }
        backupEnds.register(ends, true);
        backupSizes.register(sizes, true);
    }

    private static void show(MultiGauge gauge, List<Risk> risks, Function<Risk, Optional<? extends Number>> figure) {
        var rows = new ArrayList<MultiGauge.Row<?>>();
        risks.forEach(risk -> figure.apply(risk)
                .ifPresent(value -> rows.add(MultiGauge.Row.of(Tags.of("cls", risk.cluster()), value))));
        gauge.register(rows, true);
    }

    /** Empty for a finding that should not raise an alert. */
    private static String subject(Risk.Finding finding) {
        return switch (finding.code()) {
            case "no-standby", "not-observed", "zone-loss-blocks-failover", "zone-loss-blocks-writes" -> "";
            case "no-standby-in-other-zone" -> "zones";
            case "commits-wait", "primary-closed" -> "commits";
            case "primary-without-agent" -> "agent";
            case "asynchronous-commit" -> "durability";
            case "primary-alone" -> "alone";
            case "default-waiting" -> "defaults";
            case "slots-not-ready" -> "slots";
            case "slot-lost", "slot-nearly-lost", "slot-retains-wal", "slot-holds-vacuum" -> finding.code();
            case "consumer-ahead", "consumer-stopped", "consumer-unverified" -> "consumers";
            // The exporter's figures have alerts of their own.
            case "wraparound" -> "";
            // It follows from the inventory alone.
            case "pools-exceed-connections", "stale-reads" -> "";
            case "condition", "subscription-behind", "clock-differs", "access-rule-bypassed" -> "condition";
            case "backup-old",
                    "no-backup",
                    "not-archived",
                    "archive-failing",
                    "archive-behind",
                    "backup-damaged",
                    "backups-on-one-host",
                    "mirror-behind" -> "backup";
            case "archive-gap" -> "archive-gap";
            case "drill-failed", "drill-overdue" -> "drill";
            case "page-damage" -> "pages";
            // The drain is reported as overdue after a day.
            case "host-drained" -> "";
            case "member-differs" -> "hosts";
            case "site-link-broken" -> "site-link";
            case "site-fenced", "site-demoted", "two-writable-sites" -> "site-role";
            case "disk-filling", "writes-refused" -> "disk";
            default -> finding.severity().equals("critical") ? "failover" : "successor";
        };
    }
}
