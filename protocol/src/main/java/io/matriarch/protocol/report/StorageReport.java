package io.matriarch.protocol.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.LastLeader;
import io.matriarch.protocol.wal.Rebuild;
import io.matriarch.protocol.wal.WalDamage;
import java.util.List;
import java.util.Optional;

/**
 * What an agent knows of its data directory beyond what PostgreSQL reports.
 *
 * @param kept WAL that the primary lacks and no decision gave up; the member follows no upstream while it keeps that
 * @param replaying whether it is to be promoted and its replay has recently advanced towards the required position
 * @param rebuilds the last few, oldest first
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record StorageReport(
        Optional<WalDamage> damage,
        Optional<DiscardedWal> kept,
        boolean replaying,
        List<Rebuild> rebuilds,
        Optional<IntegrityReport> integrity,
        Optional<LastLeader> lastLeader) {

    /** Without a last leader. */
    public StorageReport(
            Optional<WalDamage> damage,
            Optional<DiscardedWal> kept,
            boolean replaying,
            List<Rebuild> rebuilds,
            Optional<IntegrityReport> integrity) {
        this(damage, kept, replaying, rebuilds, integrity, Optional.empty());
    }

    public static final StorageReport NONE =
            new StorageReport(Optional.empty(), Optional.empty(), false, List.of(), Optional.empty());

    public StorageReport {
        rebuilds = List.copyOf(rebuilds);
    }

    /** Empty if it says nothing. */
    public Optional<StorageReport> unlessEmpty() {
        return equals(NONE) ? Optional.empty() : Optional.of(this);
    }

    /** The part that the failover policy reads. */
    public StorageReport conditions() {
        return new StorageReport(
                damage,
                kept,
                false,
                List.of(),
                IntegrityReport.damaged(integrityOrNone().pageDamage()).unlessEmpty());
    }

    public StorageReport with(IntegrityReport report) {
        return new StorageReport(damage, kept, replaying, rebuilds, report.unlessEmpty(), lastLeader);
    }

    public IntegrityReport integrityOrNone() {
        return integrity.orElse(IntegrityReport.NONE);
    }

    /** Why {@code instance} does not follow its upstream, and the commands that end that. */
    public static String whyKept(InstanceId instance, DiscardedWal wal, boolean standbyCluster) {
        var keeping = standbyCluster
                ? "keeps its data: its upstream lacks %1$s, which no decision gave up. To keep that, make %3$s the leader and promote the cluster;"
                : "keeps its data: the primary lacks %1$s, which no decision gave up. `matriarch failover %2$s --force --candidate %3$s` promotes this copy"
                        + " and discards what only the primary has;";
        return (keeping + " `matriarch reinit %2$s %3$s` discards it")
                .formatted(wal.words(), instance.cluster(), instance);
    }
}
