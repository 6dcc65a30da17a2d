package io.matriarch.simulator.invariant;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Handover;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.simulator.history.FaultLog;
import io.matriarch.simulator.history.TimelineTree;
import io.matriarch.simulator.history.TraceEvent;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The state of the cluster as derived from the trace so far, shared by all checkers. */
public final class ObservedState {

    /** A time that has not come yet. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final long GONE = Long.MAX_VALUE;

    /**
     * The time from the death of a watchdog process to its replacement.
     *
     * @param untilNanos {@link #NEVER} while there is none
     */
    public record WatchdogGap(long fromNanos, long untilNanos) {}

    private final FaultLog faults = new FaultLog();
    private final TimelineTree timelines = new TimelineTree();
    private final JournalForks forks = new JournalForks();
    private final ReceivedReports receivedReports = new ReceivedReports();
    private final SortedMap<InstanceId, Epoch> persistedEpochs = new TreeMap<>();
    private final SortedMap<InstanceId, Long> agents = new TreeMap<>();
    private final SortedMap<InstanceId, WatchdogGap> watchdogGap = new TreeMap<>();
    private final Set<InstanceId> writable = new TreeSet<>();
    private @Nullable ClusterState journal;
    private @Nullable ClusterState asWritten;

    /** Whether the journal was replaced and does not govern the cluster yet. The agents go on from the earlier state until then. */
    private boolean replaced;

    private int toImport;
    private int copies;
    private Optional<UpstreamSpec> externalUpstream = Optional.empty();
    private Epoch promotedIn = Epoch.NONE;
    private @Nullable InstanceId holder;
    private Epoch keyEpoch = Epoch.NONE;
    private Epoch recorded = Epoch.NONE;
    private long keyChangedNanos;
    private long deletedNanos = Long.MIN_VALUE / 2;
    private @Nullable InstanceId keyDeletedFrom;

    /** Whether the leader key was held, from each time on. */
    private final NavigableMap<Long, Boolean> keyHeld = new TreeMap<>();

    private boolean adopted;
    private boolean forcing;
    private Epoch forced = Epoch.NONE;
    private long builtNanos = NEVER;
    private long healedNanos = NEVER;

    /** Applies an event, after all checkers have seen it. */
    public void on(long atNanos, TraceEvent traceEvent) {
        receivedReports.on(atNanos, traceEvent);
        if (traceEvent instanceof TraceEvent.Heard) {
            return;
        }
        faults.on(atNanos, traceEvent);
        timelines.on(traceEvent);
        if (traceEvent instanceof TraceEvent.BecameWritable became) {
            writable.add(became.instance());
        } else if (traceEvent instanceof TraceEvent.CeasedToBeWritable(var instance, var _)) {
            writable.remove(instance);
        } else if (traceEvent instanceof TraceEvent.ServerEnded(var instance, var _)) {
            writable.remove(instance);
        } else if (traceEvent instanceof TraceEvent.PledgeSaved(var instance, var pledge)) {
            persistedEpochs.put(instance, pledge.accepted());
        } else if (traceEvent instanceof TraceEvent.AgentStarted(var instance)) {
            agents.put(instance, atNanos);
        } else if (traceEvent instanceof TraceEvent.AgentEnded(var instance, var why)) {
            if (why.equals(TraceEvent.AgentEnded.RELEASED)) {
                persistedEpochs.remove(instance);
            }
            agents.put(instance, GONE);
        } else if (traceEvent instanceof TraceEvent.DeadmanKilled(var instance)) {
            watchdogGap.put(instance, new WatchdogGap(atNanos, NEVER));
        } else if (traceEvent instanceof TraceEvent.DeadmanReplaced(var instance)) {
            watchdogGap.computeIfPresent(instance, (_, since) -> new WatchdogGap(since.fromNanos(), atNanos));
        } else if (traceEvent instanceof TraceEvent.KeyTaken(var by, var epoch, var _)) {
            holder = InstanceId.parse(by);
            keyDeletedFrom = null;
            keyEpoch = epoch;
            recorded = later(recorded, epoch);
            keyChangedNanos = atNanos;
            keyHeld.put(atNanos, true);
        } else if (traceEvent instanceof TraceEvent.KeyGone gone) {
            if (gone.isByHand()) {
                deletedNanos = atNanos;
                keyDeletedFrom = holder;
            }
            if (holder != null && gone.holder().equals(holder.value())) {
                holder = null;
                keyChangedNanos = atNanos;
                keyHeld.put(atNanos, false);
            }
        } else if (traceEvent instanceof TraceEvent.EpochRecorded(var epoch, var _, var _)) {
            recorded = later(recorded, epoch);
        } else if (traceEvent instanceof TraceEvent.EventPersisted persisted) {
            if (!replaced || persisted.persistenceId().equals(TraceEvent.AGENTS)) {
                onPersisted(persisted.event());
            }
        } else if (traceEvent instanceof TraceEvent.CommandGiven(ClusterCommand.Abort abort)) {
            forcing = abort.force();
        } else if (traceEvent instanceof TraceEvent.CommandAnswered(ClusterCommand.Abort _, var _, var _)) {
            forcing = false;
        } else if (traceEvent instanceof TraceEvent.Built) {
            builtNanos = atNanos;
        } else if (traceEvent instanceof TraceEvent.Healed) {
            healedNanos = atNanos;
        }
    }

    /**
     * Once the journal has all of the agents' decisions, its order counts: an event of an orchestrator may precede them there. A replaced journal
     * imports them too, but the agents do not decide by it.
     */
    public void followJournal(TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.AgentDecided(var _, var entry)) {
            toImport += entry.events().size();
        } else if (traceEvent instanceof TraceEvent.EventPersisted persisted && journal != null) {
            var event = persisted.event();
            asWritten = (asWritten == null ? ClusterState.unknown(journal.name()) : asWritten).evolve(event);
            if (copies > 0) {
                toImport--;
                if (--copies == 0 && toImport == 0 && !replaced) {
                    journal = asWritten;
                }
            } else if (event instanceof AgentDecisionsImported imported) {
                copies = imported.events();
            } else if (event instanceof ClusterAdopted || event instanceof BootstrapStarted) {
                adoptReplacedJournal();
            }
        } else if (traceEvent instanceof TraceEvent.JournalReplaced(var _, var state)) {
            asWritten = state;
            replaced = true;
        } else if (traceEvent instanceof TraceEvent.StateStored) {
            adoptReplacedJournal();
        }
    }

    private void adoptReplacedJournal() {
        if (replaced && asWritten != null) {
            replaced = false;
            journal = asWritten;
            externalUpstream = asWritten.upstream();
            toImport = 0;
        }
    }

    private void onPersisted(ClusterEvent event) {
        if (journal == null && event instanceof ClusterRegistered registered) {
            journal = ClusterState.unknown(registered.cluster());
        } else if (event instanceof PromotionStarted promotion && externalUpstream.isPresent()) {
            externalUpstream = Optional.empty();
            promotedIn = promotion.epoch();
        }
        if (journal != null) {
            // The forced return from a completed rollback takes two epochs: one puts the data back, the next starts
            // them.
            var continuesForced = isForced(journal.epoch())
                    && journal.majorUpgrade()
                            .filter(upgrade -> upgrade.phase() == UpgradePhase.RESTARTING
                                    && upgrade.plan().fallback().equals(Optional.of(upgrade.pooler())))
                            .isPresent();
            journal = journal.evolve(event);
            if (event instanceof ClusterRegistered
                    || event instanceof ClusterAdopted
                    || event instanceof SiteRoleChanged) {
                externalUpstream = journal.upstream();
            }
            forced = forcing || continuesForced ? journal.epoch() : forced;
        }
    }

    private static Epoch later(Epoch one, Epoch other) {
        return one.isBefore(other) ? other : one;
    }

    public FaultLog faults() {
        return faults;
    }

    public TimelineTree timelines() {
        return timelines;
    }

    public JournalForks forks() {
        return forks;
    }

    public ReceivedReports receivedReports() {
        return receivedReports;
    }

    /** The epoch that the agent of {@code instance} has persisted. */
    public Epoch persistedEpoch(InstanceId instance) {
        return persistedEpochs.getOrDefault(instance, Epoch.NONE);
    }

    /** Since when the agent of {@code instance} runs; empty after it has ended. */
    public Optional<Long> agentSinceNanos(InstanceId instance) {
        return Optional.of(agents.getOrDefault(instance, Long.MIN_VALUE / 2)).filter(since -> since != GONE);
    }

    /** The last time that {@code instance} was without a watchdog process after a kill. */
    public Optional<WatchdogGap> watchdogGap(InstanceId instance) {
        return Optional.ofNullable(watchdogGap.get(instance));
    }

    public boolean isWritable(InstanceId instance) {
        return writable.contains(instance);
    }

    /** The instances that can acknowledge a write. */
    public Set<InstanceId> writable() {
        return writable;
    }

    /** The state that the journal tells of; empty before the first event. */
    public Optional<ClusterState> journal() {
        return Optional.ofNullable(journal);
    }

    /** The upstream of a standby cluster; empty once the journal records its promotion. */
    public Optional<UpstreamSpec> externalUpstream() {
        return externalUpstream;
    }

    /** The epoch in which a standby cluster was promoted; {@link Epoch#NONE} for any other. */
    public Epoch promotedIn() {
        return promotedIn;
    }

    /** Whether the report shows a working leader: one that accepts writes, or a running standby leader. */
    public boolean isServing(AgentReport report) {
        return externalUpstream.isEmpty()
                ? report.servesWrites()
                : report.heldEpoch().isPresent()
                        && report.postgres().state() == ServerState.RUNNING
                        && report.postgres()
                                .role()
                                .filter(ServerRole.STANDBY::equals)
                                .isPresent();
    }

    /** Whether {@code instance} holds the leader key. */
    public boolean isHolder(InstanceId instance) {
        return holder != null && holder.equals(instance);
    }

    public Optional<InstanceId> holder() {
        return Optional.ofNullable(holder);
    }

    /** The epoch for which the leader key is or was last held. */
    public Epoch keyEpoch() {
        return keyEpoch;
    }

    /** The highest epoch that etcd has on record. */
    public Epoch recorded() {
        return recorded;
    }

    /** When the leader key was last taken, or last went. */
    public long keyChangedNanos() {
        return keyChangedNanos;
    }

    /** Whether it held the leader key when that was deleted manually, and no instance has acquired it since. */
    boolean lostKeyByDeletion(InstanceId instance) {
        return instance.equals(keyDeletedFrom);
    }

    /** The holder of the leader key, or the last one if the key was deleted manually. */
    Optional<InstanceId> rightfulPrimary() {
        return holder().or(() -> Optional.ofNullable(keyDeletedFrom));
    }

    /** When the leader key was last deleted manually. */
    long keyDeletedNanos() {
        return deletedNanos;
    }

    /** Since when the leader key had been free at {@code atNanos}; 0 if it was held. */
    public long keyGoneNanos(long atNanos) {
        var last = keyHeld.floorEntry(atNanos);
        return last == null || last.getValue() ? 0 : last.getKey();
    }

    public long builtNanos() {
        return builtNanos;
    }

    public boolean isBuilt() {
        return builtNanos != NEVER;
    }

    /** When all faults were over; {@link #NEVER} before. */
    public long healedNanos() {
        return healedNanos;
    }

    public void beginUnderPatroni() {
        adopted = true;
    }

    /** Whether an agent answers for that server: not before it has taken it over, nor after a release. */
    public boolean isUnderAgent(InstanceId instance) {
        return !adopted || persistedEpochs.containsKey(instance);
    }

    /** Whether an operator has had the cluster removed. */
    public boolean isRemoved() {
        return journal != null && journal.removal().isPresent();
    }

    /** Whether the orchestrator is to keep an agent running there. */
    public boolean isSupervised(InstanceId instance) {
        return journal == null
                || (journal.lifecycle() != Lifecycle.REMOVED
                        && journal.instance(instance).isPresent()
                        && Handover.supervises(journal, instance));
    }

    /** Whether a major upgrade chooses the primary and its synchronous standbys. */
    public boolean isOffline() {
        return journal != null && journal.isOfflineForUpgrade();
    }

    /** Whether the event puts other data in place, whose timelines are not comparable with the earlier ones. */
    public boolean resetsTimelines(TraceEvent traceEvent) {
        return traceEvent instanceof TraceEvent.EventPersisted persisted
                && persisted.event() instanceof MajorUpgradeAdvanced next
                && next.primary()
                        .filter(primary ->
                                !journal().flatMap(ClusterState::system).equals(Optional.of(primary.system())))
                        .isPresent();
    }

    /** Whether {@code abort --force} was given and is not answered yet. */
    public boolean isBeingForced() {
        return forcing;
    }

    /** Whether an upgrade, an adoption or a release takes the place of the failover policy. */
    public boolean isFailoverSuspended() {
        return isOffline()
                || (journal != null
                        && journal.handover().isPresent()
                        && journal.handsOff().isPresent());
    }

    /** Whether {@code abort --force} began that epoch. */
    public boolean isForced(Epoch epoch) {
        return epoch.equals(forced);
    }
}
