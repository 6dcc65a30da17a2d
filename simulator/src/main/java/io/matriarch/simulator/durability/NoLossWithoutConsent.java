package io.matriarch.simulator.durability;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.simulator.fault.FaultKind;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Disks;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.Rpo;
import io.matriarch.simulator.sla.Loss;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A server that acknowledges a write has every commit that was acknowledged before, by what its disk holds, also across major upgrades. A rollback may
 * lose the writes since the upgrade, a restore or a forced promotion any, and an async failover {@code pg_rpo}. Each decision counts for one primary.
 * So does a consent to discard data, which covers only the commits that were acknowledged before it.
 */
public final class NoLossWithoutConsent implements Checker {
    private record Commit(long atNanos, Lsn end, Predicate<InstanceId> readers) {}

    private final ObservedState observed;
    private final Disks disks;
    private final Rpo rpo;
    private final Findings findings;
    private final List<Commit> commits = new ArrayList<>();
    private final Set<Commit> discardable = new HashSet<>();
    private final List<Loss> losses = new ArrayList<>();
    private final Set<InstanceId> unchecked = new TreeSet<>();
    private long upgradedNanos = ObservedState.NEVER;
    private long discardableFromNanos = ObservedState.NEVER;
    private boolean failedOver;

    /** Until the restored server is writable, its predecessor can still acknowledge its first write. */
    private Optional<InstanceId> restoring = Optional.empty();

    public NoLossWithoutConsent(ObservedState observed, Disks disks, Rpo rpo, Findings findings) {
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
        switch (traceEvent) {
            case TraceEvent.WriteAcknowledged write -> {
                if (unchecked.remove(write.by())) {
                    judge(atNanos, write.by());
                }
                commits.add(new Commit(atNanos, write.end(), disks.readers(write.by(), write.timeline(), write.end())));
            }
            case TraceEvent.BecameWritable became -> {
                unchecked.add(became.instance());
                if (restoring.equals(Optional.of(became.instance()))) {
                    discardableFromNanos = 0;
                    restoring = Optional.empty();
                }
                failedOver |= !observed.isUnderAgent(became.instance());
            }
            case TraceEvent.EventPersisted persisted -> onEvent(atNanos, persisted.event());
            case TraceEvent.DataReplaced _ when isDeletingAllData() -> discardable.addAll(commits);
            // The answer to a command can be lost.
            case TraceEvent.CommandGiven(var command) when discardsOwnWal(command) -> discardable.addAll(commits);
            default -> {}
        }
    }

    private boolean isDeletingAllData() {
        return observed.journal()
                .flatMap(ClusterState::removal)
                .filter(removal -> removal.deleteData())
                .isPresent();
    }

    /** Whether the command lets a cluster that was writable take the history of its upstream. */
    private boolean discardsOwnWal(ClusterCommand command) {
        return switch (command) {
            case ClusterCommand.Reinit(var id) -> observed.externalUpstream().isPresent() && leads(id);
            case ClusterCommand.Site(SiteRequest.Rejoin _, var _) ->
                observed.journal()
                        .filter(state -> SiteRecord.of(state.settings()).role().keepsWal())
                        .isPresent();
            default -> false;
        };
    }

    /** A primary that is forced to go on without its standbys has no reason to lose anything. */
    private boolean isForced(FailoverStarted started) {
        return !leads(started.to()) && isForced(started.evidence());
    }

    private static boolean isForced(List<Evidence> evidence) {
        return evidence.stream()
                .anyMatch(fact -> fact instanceof Evidence.OrderedByOperator(var forced, var _) && forced);
    }

    private boolean leads(InstanceId id) {
        return observed.journal().filter(state -> state.isLedBy(id)).isPresent();
    }

    private void onEvent(long atNanos, ClusterEvent event) {
        if (event instanceof FailoverStarted || event instanceof SwitchoverStarted) {
            // The restore was aborted. Its target may have acquired the leader key before that.
            restoring = restoring.filter(target -> observed.holder().equals(Optional.of(target)));
        }
        switch (event) {
            case FailoverStarted started when started.restored().isPresent() -> restoring = Optional.of(started.to());
            case FailoverStarted started when isForced(started) -> discardableFromNanos = 0;
            // A release leaves out its primary.
            case HandoverProgressed next
            when next.instance().filter(this::leads).isPresent() -> discardableFromNanos = 0;
            case FailoverStarted _ -> failedOver = true;
            case ClusterAdopted adopted
            when isForced(adopted.evidence()) ->
                commits.stream()
                        .filter(commit -> !commit.readers().test(adopted.leader()))
                        .forEach(discardable::add);
            case MajorUpgradeAdvanced next when next.phase() == UpgradePhase.LINKING -> upgradedNanos = atNanos;
            case MajorUpgradeAdvanced next
            when next.phase() == UpgradePhase.RESTARTING && isIn(UpgradePhase.ROLLING_BACK) ->
                discardableFromNanos = Math.min(discardableFromNanos, upgradedNanos);
            // An operator gives up the fallback, and what it has acknowledged.
            case MajorUpgradeAdvanced next
            when next.phase() == UpgradePhase.STARTING && next.failure().isPresent() && isIn(UpgradePhase.RESTARTING) ->
                discardableFromNanos = Math.min(discardableFromNanos, upgradedNanos);
            // The rollback was cancelled.
            case MajorUpgradeAdvanced next
            when next.phase() == UpgradePhase.STARTING && discardableFromNanos == upgradedNanos ->
                discardableFromNanos = ObservedState.NEVER;
            default -> {}
        }
    }

    private boolean isIn(UpgradePhase phase) {
        return observed.journal()
                .flatMap(ClusterState::majorUpgrade)
                .filter(upgrade -> upgrade.phase() == phase)
                .isPresent();
    }

    private void judge(long atNanos, InstanceId primary) {
        var lost = commits.stream()
                .filter(commit -> !commit.readers().test(primary))
                .toList();
        var unasked = lost.stream()
                .filter(commit -> commit.atNanos() < discardableFromNanos && !discardable.contains(commit))
                .toList();
        if (bytes(unasked) > (failedOver ? rpo.bytes() : 0)) {
            findings.violated(
                    Invariant.LOSS_WITHIN_RPO,
                    atNanos,
                    "%s acknowledges writes without %d earlier ones that no operator gave up"
                            .formatted(primary, unasked.size()));
        }
        if (!lost.isEmpty()) {
            losses.add(new Loss(
                    FaultKind.COMMAND.word(),
                    atNanos,
                    bytes(lost),
                    lost.size(),
                    Optional.of(Exemption.OPERATOR_DISCARDED_WRITES.reason())
                            .filter(_ -> unasked.size() < lost.size())));
            commits.removeIf(commit -> !commit.readers().test(primary));
        }
        discardableFromNanos = ObservedState.NEVER;
        discardable.clear();
        failedOver = false;
    }

    /** From the last byte of the first. */
    private static long bytes(List<Commit> lost) {
        return lost.isEmpty()
                ? 0
                : 1 + lost.getLast().end().bytesAheadOf(lost.getFirst().end());
    }

    public List<Loss> losses() {
        return List.copyOf(losses);
    }
}
