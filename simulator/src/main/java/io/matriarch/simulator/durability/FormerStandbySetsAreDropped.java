package io.matriarch.simulator.durability;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.failover.StuckFailoversAbort;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.StandbysRecorded;
import io.matriarch.simulator.history.TraceEvent.StreamingBegan;
import io.matriarch.simulator.history.TraceEvent.StreamingEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A failover does not depend on lost standbys for longer than necessary, if the remaining ones are undisturbed: <ul>
 * <li>a former synchronous set leaves the record soon after all members of the new one stream;
 * <li>a standby that has stopped streaming leaves the set, if a promotable one remains.
 * </ul>
 */
public final class FormerStandbySetsAreDropped implements Checker {

    /** 5 s more than wal_sender_timeout, for which a standby that is gone keeps its WAL sender. */
    private static final long SOON_NANOS = Duration.ofSeconds(17).toNanos();

    /** Until another orchestrator has taken over and has all reports. */
    private static final long TAKEOVER_NANOS = Duration.ofSeconds(30).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final SortedMap<InstanceId, StreamingBegan> streams = new TreeMap<>();
    private @Nullable StandbyRecord record;
    private boolean unsettled;
    private long sinceNanos;
    private long changingNanos;

    public FormerStandbySetsAreDropped(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (unsettled && record != null && atNanos - sinceNanos > SOON_NANOS) {
            judge(atNanos, record);
            sinceNanos = atNanos;
        }
        if (traceEvent instanceof StandbysRecorded(var recorded, var _)) {
            record = recorded;
            noteChange(atNanos);
        } else if (traceEvent instanceof StreamingBegan began) {
            streams.put(began.instance(), began);
            noteChange(atNanos);
        } else if (traceEvent instanceof StreamingEnded(var instance, var _)) {
            streams.remove(instance);
            noteChange(atNanos);
        } else if (traceEvent instanceof EventPersisted
                && observed.journal()
                        .filter(state -> state.change().isPresent()
                                || state.suspicion().isPresent()
                                || observed.isFailoverSuspended())
                        .isPresent()) {
            changingNanos = atNanos;
        }
    }

    private void noteChange(long atNanos) {
        sinceNanos = atNanos;
        unsettled = record != null
                && (!record.isSettled()
                        || !streams.keySet().containsAll(record.current().standbys()));
    }

    private void judge(long atNanos, StandbyRecord record) {
        var leader = observed.holder().filter(observed::isWritable);
        if (leader.filter(observed::isSupervised).isEmpty()
                || observed.isFailoverSuspended()
                || !record.epoch().equals(observed.keyEpoch())) {
            return;
        }
        if (observed.journal()
                .filter(state -> !Declared.mayCommitAlone(state.settings()))
                .flatMap(ClusterState::handsOff)
                .isPresent()) {
            findings.exempted(Invariant.NO_OPERATION_STUCK, Exemption.HANDS_OFF.reason());
            return;
        }
        if (!record.isSettled()
                && isFollowedByNobodyElse(record, leader.get())
                && observed.faults().active(atNanos, SOON_NANOS).stream()
                        .noneMatch(injected -> disturbs(injected, record, leader.get()))) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "all of %s have streamed from %s for %d s, but a failover still depends on %s"
                            .formatted(record.current(), leader.get(), SOON_NANOS / 1_000_000_000, record.former()));
        }
        missing(record)
                .filter(_ -> hasStablePrimary(atNanos, leader.get()) && hasSuccessor(atNanos, record))
                .ifPresent(gone -> findings.violated(
                        Invariant.NO_OPERATION_STUCK,
                        atNanos,
                        "%s has not streamed from %s for %d s, but a failover still depends on it"
                                .formatted(gone, leader.get(), SOON_NANOS / 1_000_000_000)));
    }

    private Optional<InstanceId> missing(StandbyRecord record) {
        return record.current().standbys().stream()
                .filter(id -> !streams.containsKey(id))
                .findFirst();
    }

    /** Whether a missing standby is the only problem, and the orchestrator can write to etcd. */
    private boolean hasStablePrimary(long atNanos, InstanceId leader) {
        return atNanos - changingNanos > SOON_NANOS
                && observed.journal()
                        .filter(state -> state.isLedBy(leader)
                                && state.change().isEmpty()
                                && state.suspicion().isEmpty())
                        .isPresent()
                && observed.faults().active(atNanos, TAKEOVER_NANOS).stream()
                        .noneMatch(injected -> holdsUp(injected) || injected.hits(leader));
    }

    private boolean hasSuccessor(long atNanos, StandbyRecord record) {
        var felt = observed.faults().active(atNanos, TAKEOVER_NANOS);
        return record.current().standbys().stream()
                .filter(id -> streams.containsKey(id) && counts(streams.get(id), record))
                .filter(id -> felt.stream().noneMatch(injected -> injected.hits(id)))
                .anyMatch(id -> observed.journal()
                        .flatMap(state -> state.instance(id))
                        .filter(instance -> Declared.mayBePromoted(instance.spec()))
                        .isPresent());
    }

    private boolean isFollowedByNobodyElse(StandbyRecord record, InstanceId leader) {
        var members = record.current().standbys();
        return !members.isEmpty()
                && members.stream().allMatch(id -> streams.containsKey(id) && counts(streams.get(id), record))
                && streams.values().stream()
                        .filter(stream -> stream.upstream().equals(leader))
                        .allMatch(stream -> members.contains(stream.instance()));
    }

    private static boolean counts(StreamingBegan stream, StandbyRecord record) {
        return stream.name().equals(StandbyName.of(stream.instance(), Optional.of(record.epoch())));
    }

    private static boolean disturbs(InjectedFault injected, StandbyRecord record, InstanceId leader) {
        return switch (injected.fault()) {
            // It is a process of the leader, and has not heard of the new set.
            case Fault.WalSenderHung _ -> true;
            case Fault.OnNodes _ ->
                injected.hits(leader) || record.current().standbys().stream().anyMatch(injected::hits);
            case Fault.EtcdFrozen _,
                    Fault.EtcdQuorumLost _,
                    Fault.EtcdAmbiguous _,
                    Fault.EtcdLeaderChanged _,
                    Fault.EtcdWatchesLost _,
                    Fault.LeaderKeyDeleted _,
                    Fault.LeaderKeyOverwritten _,
                    Fault.KeysDeleted _,
                    Fault.NetworkLossy _,
                    Fault.NetworkSlow _ -> true;
            case Fault.OrchestratorCrashed _,
                    Fault.OrchestratorCrashedAfterPersist _,
                    Fault.TwoOrchestrators _,
                    Fault.OrchestratorPaused _,
                    Fault.Unattended _,
                    Fault.SnapshotStale _,
                    Fault.JournalDown _,
                    Fault.JournalSlow _,
                    Fault.JournalAmbiguous _,
                    Fault.ClockStepped _,
                    Fault.Switchover _,
                    Fault.ForcedFailover _,
                    Fault.Pause _,
                    Fault.ParametersChanged _,
                    Fault.DurabilityChanged _,
                    Fault.ClusterPromoted _,
                    Fault.Command _,
                    Fault.OnUpstream _ -> false;
        };
    }

    /** Whether the fault may keep orchestrators from noticing or removing a missing standby. */
    private static boolean holdsUp(InjectedFault injected) {
        return injected.fault() instanceof Fault.DurabilityChanged || StuckFailoversAbort.disturbs(injected);
    }
}
