package io.matriarch.simulator.durability;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.simulator.failover.MostAdvancedDetachedIsPromoted;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.CeasedToBeWritable;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.StandbysRecorded;
import io.matriarch.simulator.history.TraceEvent.WorkBegun;
import io.matriarch.simulator.history.TraceEvent.WorkEnded;
import io.matriarch.simulator.history.TraceEvent.WriteAcknowledged;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.Disks;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.Rpo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * With synchronous standbys, a failover at any moment would lose no acknowledged write. PostgreSQL uses only sets that
 * etcd records (L1 of ADR 11), and in one recorded set any n-k+1 members include one with the last acknowledged write
 * (L2, L4, L6). The disks are checked, so no failover has to happen.
 */
public final class AcknowledgedWritesAreReplicated implements Checker {

    private final ObservedState observed;
    private final Disks disks;
    private final Rpo rpo;
    private final Findings findings;
    /** The synchronous sets that each server may be using, as configured by its agent. */
    private final Map<InstanceId, List<ServerWork.Count>> told = new HashMap<>();

    private final Set<InstanceId> writable = new HashSet<>();

    /** The epochs for which the journal has had the empty set, with {@code pg_sync_strict: false}. */
    private final Set<Epoch> alone = new HashSet<>();

    private boolean beginsAnew;
    private boolean patroniMayRun;
    private @Nullable StandbyRecord record;
    private @Nullable WriteAcknowledged last;

    /** The candidate of a forced failover without enough detached standbys; the operator has accepted the loss. */
    private @Nullable InstanceId forced;

    public AcknowledgedWritesAreReplicated(ObservedState observed, Disks disks, Rpo rpo, Findings findings) {
        this.observed = observed;
        this.disks = disks;
        this.rpo = rpo;
        this.findings = findings;
    }

    @Override
    public boolean needsWrites() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted persisted) {
            noteAlone(persisted.event());
            noteNewRole(persisted.event());
            if (persisted.event() instanceof HandoverProgressed progress) {
                patroniMayRun |=
                        progress.step() == HandoverStep.START_PATRONI || progress.step() == HandoverStep.STOP_AGENTS;
            } else if (persisted.event() instanceof ClusterRegistered || persisted.event() instanceof ClusterResumed) {
                patroniMayRun = false;
            }
        }
        switch (traceEvent) {
            case WriteAcknowledged write -> {
                if (isLater(write) && !isFormerAsyncPrimary(write.by())) {
                    last = write;
                    judge(atNanos, "is acknowledged");
                }
            }
            case TraceEvent.WalLost lost
            when lost.traceless() && last != null && !lost.from().isAtLeast(last.end()) ->
                // The disk has taken back its acknowledgement. ReadableCommitsSurvive judges what becomes of that
                // write.
                last = null;
            case StandbysRecorded recorded -> onRecord(atNanos, recorded.record());
            case WorkBegun(var instance, ServerWork.Count count, var _) -> onCount(atNanos, instance, count);
            case BecameWritable(var instance, var _, var _, var _) -> {
                writable.add(instance);
                if (patroniMayRun
                        && observed.journal()
                                .filter(state -> state.lifecycle() == Lifecycle.REMOVED)
                                .isPresent()) {
                    // After an aborted release Patroni promotes by its own synchronous set.
                    record = null;
                    told.clear();
                }
                if (instance.equals(forced) || commitsAlone()) {
                    // What it lacks is lost with an operator's consent, or within pg_rpo.
                    last = null;
                    forced = null;
                }
                judgeCounts(atNanos, instance);
                judgeBeginning(atNanos, instance);
            }
            case EventPersisted(var _, var _, var _, FailoverStarted started) ->
                forced = isForced(started) ? started.to() : null;
            // A release deletes the record, and with these settings Patroni lowers k by itself.
            case EventPersisted(var _, var _, var _, HandoverProgressed step)
            when step.step() == HandoverStep.RESUME_PATRONI
                    && observed.journal()
                            .filter(state -> Declared.mayCommitAlone(state.settings())
                                    || Declared.nodeCount(state.settings()).isPresent())
                            .isPresent() -> {
                record = null;
                told.clear();
            }
            // NoLossWithoutConsent judges what becomes of the writes before.
            case EventPersisted _ when observed.resetsTimelines(traceEvent) -> last = null;
            case CeasedToBeWritable(var instance, var _) -> writable.remove(instance);
            case WorkEnded(var instance, ServerWork.Count count, WorkResult.Counted(Outcome.Done _, var _)) ->
                told.put(instance, new ArrayList<>(List.of(count)));
            default -> {}
        }
    }

    private void noteNewRole(ClusterEvent event) {
        switch (event) {
            case BootstrapStarted _ -> beginAnew();
            case ClusterAdopted adopted when adopted.upstream().isPresent() -> beginAnew();
            case ClusterAdopted adopted when isForced(adopted.evidence()) && lacks(adopted.leader()) -> last = null;
            // The other site has the commits now. NoLossWithoutConsent judges the next primary of this one.
            case SiteRoleChanged changed when changed.record().role() == SiteRole.STANDBY -> last = null;
            default -> {}
        }
    }

    /** A new cluster, like a standby cluster at its promotion, has no synchronous set to continue. */
    private void beginAnew() {
        beginsAnew = true;
        last = null;
    }

    /**
     * Whether the current or previous primary may have committed without a standby. Such writes may be lost within
     * {@code pg_rpo}.
     */
    private boolean commitsAlone() {
        return record == null
                || record.epoch().isBefore(observed.keyEpoch())
                || record.inForce().contains(StandbySet.NONE);
    }

    private void noteAlone(ClusterEvent event) {
        if (observed.journal()
                .filter(state -> Declared.mayCommitAlone(state.settings()))
                .isEmpty()) {
            return;
        }
        if (event instanceof StandbySetChosen chosen && chosen.standbys().isEmpty()) {
            alone.add(chosen.epoch());
        } else if (event instanceof MajorUpgradeAdvanced advanced
                && advanced.primary().isPresent()
                && observed.journal().orElseThrow().standbys().isEmpty()) {
            alone.add(advanced.epoch());
        } else if (event instanceof FailoverStarted started
                && started.standbys().equals(Optional.of(StandbySet.NONE))
                && (started.from().equals(Optional.of(started.to()))
                        || observed.journal().orElseThrow().instances().values().stream()
                                .noneMatch(other ->
                                        !other.id().equals(started.to()) && Declared.mayBeSynchronous(other.spec())))) {
            alone.add(started.epoch());
        }
    }

    private static boolean isForced(FailoverStarted started) {
        if (started.restored().isPresent()) {
            return true;
        }
        return !MostAdvancedDetachedIsPromoted.judges(started) && isForced(started.evidence());
    }

    private static boolean isForced(List<Evidence> evidence) {
        return evidence.stream().anyMatch(e -> e instanceof Evidence.OrderedByOperator o && o.forced());
    }

    /** WAL is sequential, so only the last write has to be tracked. */
    private boolean isLater(WriteAcknowledged write) {
        var timelines = last == null ? 1 : write.timeline().compareTo(last.timeline());
        return timelines > 0 || (timelines == 0 && last != null && write.end().compareTo(last.end()) > 0);
    }

    /** A former async primary that has not noticed its replacement. Its writes may be lost within {@code pg_rpo}. */
    private boolean isFormerAsyncPrimary(InstanceId writer) {
        return !rpo.isAlwaysQuorum()
                && observed.holder().filter(holder -> !holder.equals(writer)).isPresent()
                && commitsAlone(writer);
    }

    /** A server without a configured set commits alone. */
    private boolean commitsAlone(InstanceId instance) {
        return told.getOrDefault(instance, List.of()).stream()
                .allMatch(count -> count.standbys().isEmpty());
    }

    private void judge(long atNanos, String what) {
        if (record == null
                || last == null
                || record.epoch().isBefore(observed.keyEpoch())
                || isHeldBy(record.current())) {
            return;
        }
        var sets = record.inForce();
        if (sets.stream().noneMatch(this::isHeldBy)) {
            findings.violated(
                    Invariant.LOSS_WITHIN_RPO,
                    atNanos,
                    "write %d, ending at %s on timeline %s, %s by %s, but is missing on enough standbys for a failover to lose it; synchronous standbys of epoch %s: %s"
                            .formatted(
                                    last.write(), last.end(), last.timeline(), what, last.by(), record.epoch(), sets));
        }
    }

    /** A standby without data does not count as lacking: it has no position, so it cannot detach for a failover. */
    private boolean isHeldBy(StandbySet set) {
        var lacking = 0;
        for (var standby : set.standbys()) {
            lacking += lacks(standby) ? 1 : 0;
        }
        return lacking <= set.standbys().size() - set.acknowledgements();
    }

    private boolean lacks(InstanceId standby) {
        return last != null && disks.share(standby, last.by(), last.timeline(), last.end()) == Disks.Share.LESS;
    }

    private void onRecord(long atNanos, StandbyRecord next) {
        var before = record;
        record = next;
        if (rpo.isAlwaysQuorum()
                && before != null
                && !beginsAnew
                && next.current().isEmpty()
                && !before.current().isEmpty()
                && !observed.isForced(next.epoch())
                && !alone.contains(next.epoch())) {
            findings.violated(
                    Invariant.LOSS_WITHIN_RPO,
                    atNanos,
                    "the synchronous standby set of epoch %s becomes empty".formatted(next.epoch()));
        }
        beginsAnew = false;
        observed.holder().ifPresent(leader -> judgeCounts(atNanos, leader));
        judge(atNanos, "was acknowledged");
    }

    private void onCount(long atNanos, InstanceId instance, ServerWork.Count count) {
        told.computeIfAbsent(instance, _ -> new ArrayList<>()).add(count);
        judgeCounts(atNanos, instance);
    }

    /** A standby may be configured in advance; the set takes effect when it accepts writes. */
    private void judgeCounts(long atNanos, InstanceId instance) {
        if (writable.contains(instance)) {
            var counts = told.getOrDefault(instance, List.of());
            counts.forEach(count -> judge(atNanos, instance, count));
            judgeMixture(atNanos, instance, counts);
        }
    }

    /**
     * While only some processes have reloaded a new set, the smallest count out of the union of the sets may suffice.
     * etcd has to record that too.
     */
    private void judgeMixture(long atNanos, InstanceId instance, List<ServerWork.Count> counts) {
        var sets = counts.stream()
                .filter(count -> record != null && record.epoch().equals(count.epoch()))
                .map(ServerWork.Count::standbys)
                .distinct()
                .toList();
        if (record == null
                || !rpo.isAlwaysQuorum()
                || sets.size() < 2
                || Stream.concat(sets.stream(), record.inForce().stream()).anyMatch(StandbySet::isEmpty)) {
            return;
        }
        var least = sets.stream().mapToInt(StandbySet::acknowledgements).min().orElseThrow();
        var together = new TreeSet<InstanceId>();
        sets.forEach(set -> together.addAll(set.standbys()));
        together.remove(instance);
        if (record.inForce().stream()
                .noneMatch(
                        set -> set.acknowledgements() <= least && set.standbys().containsAll(together))) {
            findings.violated(
                    Invariant.LOSS_WITHIN_RPO,
                    atNanos,
                    "%s changes between the synchronous standby sets %s; during the change any %d of %s may suffice, which etcd does not record: %s"
                            .formatted(instance, sets, least, together, record));
        }
    }

    private void judge(long atNanos, InstanceId instance, ServerWork.Count count) {
        if (record != null && count.epoch().isBefore(record.epoch())) {
            return;
        }
        // Without an epoch it is an async primary that holds commits: no failover relies on that set.
        if (isOnRecord(count) || wasDeleted() || count.epoch().equals(Epoch.NONE)) {
            return;
        }
        findings.violated(
                Invariant.LOSS_WITHIN_RPO,
                atNanos,
                "%s makes commits of epoch %s wait for %s, a set that etcd does not record"
                        .formatted(instance, count.epoch(), count.standbys()));
    }

    /**
     * After a manual deletion the record restarts from the empty set, so no failover relies on standbys until it has
     * settled.
     */
    private boolean wasDeleted() {
        return record != null
                && record.inForce().contains(StandbySet.NONE)
                && observed.faults().all().stream().anyMatch(injected -> injected.fault() instanceof Fault.KeysDeleted);
    }

    /** An epoch without a record is in async mode, and may have only the empty set. */
    private boolean isOnRecord(ServerWork.Count count) {
        if (record != null && record.epoch().equals(count.epoch())) {
            return record.inForce().contains(count.standbys());
        }
        return !rpo.isAlwaysQuorum() && count.standbys().isEmpty();
    }

    /**
     * A new primary uses a recorded set from its first write. One that was starting for an earlier epoch keeps its old
     * set for a moment, which the record has to list as a former one.
     */
    private void judgeBeginning(long atNanos, InstanceId leader) {
        if (record == null
                || record.current().isEmpty()
                || !observed.isHolder(leader)
                || !record.epoch().equals(observed.keyEpoch())) {
            return;
        }
        if (record.current().standbys().contains(leader)) {
            findings.violated(
                    Invariant.LOSS_WITHIN_RPO,
                    atNanos,
                    "%s is listed as its own synchronous standby: commits wait for %s"
                            .formatted(leader, record.current()));
        }
        var epoch = record.epoch();
        var inForce = record.inForce();
        if (!(inForce.contains(StandbySet.NONE) && commitsAlone(leader))
                && told.getOrDefault(leader, List.of()).stream()
                        .noneMatch(count -> count.epoch().equals(epoch) || inForce.contains(count.standbys()))) {
            findings.violated(
                    Invariant.LOSS_WITHIN_RPO,
                    atNanos,
                    "%s accepts writes in epoch %s before synchronous_standby_names is set".formatted(leader, epoch));
        }
    }
}
