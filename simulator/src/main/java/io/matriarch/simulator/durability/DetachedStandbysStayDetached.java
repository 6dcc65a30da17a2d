package io.matriarch.simulator.durability;

import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.Heard;
import io.matriarch.simulator.history.TraceEvent.ServerEnded;
import io.matriarch.simulator.history.TraceEvent.StreamingBegan;
import io.matriarch.simulator.history.TraceEvent.StreamingEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Disks;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.Rpo;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * In quorum mode a standby that reports itself detached is disconnected from every primary of an older epoch, reports
 * all the WAL that it has, and from then on streams only under the name of that epoch or a later one (L3 of ADR 11).
 */
public final class DetachedStandbysStayDetached implements Checker {

    private final ObservedState observed;
    private final Disks disks;
    private final Rpo rpo;
    private final Findings findings;
    private final Map<InstanceId, Epoch> told = new HashMap<>();
    private final Map<InstanceId, String> streams = new HashMap<>();
    /** The latest epoch under whose name each has streamed. */
    private final Map<InstanceId, Epoch> latest = new HashMap<>();

    /** The members of a standby cluster stream under names without an epoch, which no primary in quorum mode counts. */
    private boolean wasStandby;

    public DetachedStandbysStayDetached(ObservedState observed, Disks disks, Rpo rpo, Findings findings) {
        this.observed = observed;
        this.disks = disks;
        this.rpo = rpo;
        this.findings = findings;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        switch (traceEvent) {
            case StreamingBegan(var instance, var upstream, var name) -> {
                streams.put(instance, name);
                latest.merge(instance, epochOf(name), (before, now) -> before.isBefore(now) ? now : before);
                onStream(atNanos, instance, upstream, name);
            }
            case StreamingEnded(var instance, var _) -> streams.remove(instance);
            case ServerEnded(var instance, var _) -> streams.remove(instance);
            case Heard(var _, var report) -> {
                if (isQuorum()) {
                    report.pledged().ifPresent(epoch -> onDetached(atNanos, report, epoch));
                }
            }
            case TraceEvent.EventPersisted(var _, var _, var _, ClusterAdopted adopted)
            when adopted.upstream().isPresent() -> wasStandby = true;
            case TraceEvent.EventPersisted(var _, var _, var _, SiteRoleChanged _) -> wasStandby = true;
            default -> {}
        }
    }

    private boolean isQuorum() {
        return observed.journal().filter(ClusterState::isQuorum).isPresent();
    }

    private void onStream(long atNanos, InstanceId instance, InstanceId upstream, String name) {
        var pledged = told.get(instance);
        if (pledged != null
                && isQuorum()
                && observed.isUnderAgent(instance)
                && isCounted(name)
                && epochOf(name).isBefore(pledged)) {
            violated(
                    atNanos,
                    "%s streams from %s as %s after reporting that it detached for epoch %s"
                            .formatted(instance, upstream, name, pledged));
        }
    }

    private void onDetached(long atNanos, AgentReport report, Epoch epoch) {
        var instance = report.instance();
        told.merge(instance, epoch, (before, now) -> before.isBefore(now) ? now : before);
        var name = streams.get(instance);
        if (name != null && isCounted(name) && epochOf(name).isBefore(epoch)) {
            violated(atNanos, "%s has detached for epoch %s, but streams as %s".formatted(instance, epoch, name));
        }
        // It receives more WAL once that epoch has a primary or a candidate, and the report may be older than that.
        var getsMore = !observed.keyEpoch().isBefore(epoch)
                || !latest.getOrDefault(instance, Epoch.NONE).isBefore(epoch);
        var position = report.postgres().position().orElse(Lsn.ZERO);
        // pg_upgrade moves the end of WAL of a server that has just reported its old data directory.
        if (!getsMore
                && observed.journal()
                        .flatMap(ClusterState::majorUpgrade)
                        .filter(upgrade -> report.postgres().isStopped()
                                && report.postgres().system().equals(Optional.of(upgrade.oldSystem())))
                        .isEmpty()
                && !observed.isRemoved()
                && position.compareTo(disks.end(instance)) < 0) {
            violated(
                    atNanos,
                    "%s detached for epoch %s with WAL up to %s, but now has WAL up to %s"
                            .formatted(instance, epoch, position, disks.end(instance)));
        }
    }

    /** A standby that has streamed since before quorum mode began is in no synchronous set. */
    private boolean isCounted(String name) {
        return (rpo.isAlwaysQuorum() && !wasStandby) || !epochOf(name).equals(Epoch.NONE);
    }

    private static Epoch epochOf(String name) {
        var at = name.indexOf('@');
        return at < 0 ? Epoch.NONE : new Epoch(Long.parseLong(name.substring(at + 1)));
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.PLEDGE_BEFORE_ANSWER, atNanos, what);
    }
}
