package io.matriarch.protocol.state;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.drain.Termination;
import io.matriarch.protocol.etcd.EtcdMove;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.FailoverBlockedReason;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.LogPosition;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.Suspicion;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.ConsumerFinding;
import io.matriarch.protocol.rollout.Schedule;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.value.Withers;
import io.matriarch.protocol.wal.DiscardableWal;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The state of a cluster, which follows from its events alone. What agents report is evidence for decisions, and no
 * part of it.
 *
 * @param epoch the highest epoch that was ever decided on
 * @param leader the primary according to the last completed change; it stays during a failover
 * @param change the change of primary in progress
 * @param suspicion set while the primary appears unhealthy
 * @param standstill set while the failover policy waits or refuses, with its reason
 * @param system PostgreSQL's system identifier, known once the first leader is up
 * @param standbys the synchronous standbys that the primary is to have; none in async mode
 * @param removal set once the cluster is being removed
 * @param rollout set while a parameter change or a rolling restart is in progress
 * @param former the system identifier of an earlier cluster of this name, whose data were deleted but whose backups may
 *     remain
 * @param upstream the server that a standby cluster follows; absent once its promotion has been decided
 * @param spentTimeline the highest timeline number that a server may have taken, while that is above the leader's
 *     ({@link TimelineNumbers})
 * @param handsOff true during a pause in which agents start and reconfigure nothing; absent otherwise
 * @param adoption set where the journal was found to be older than the cluster
 * @param imported the last entry of the agents' decision log that is in the journal
 * @param rotation the last change of the system passwords
 * @param schedules absent if no operation is scheduled
 * @param handover the adoption or release in progress
 * @param majorUpgrade set from the first check of a major upgrade until its cleanup
 * @param siteSwitch its part in a change of direction between two sites
 * @param givenUp the WAL that members may discard; absent where there is none
 * @param catalog the open generation of its roles and databases
 * @param etcdMove the move to another etcd that is in progress
 * @param terminations which operations may end transactions, and which may not
 * @param consumers those that were found to be ahead, or perhaps ahead, on the last timeline that had any
 * @param incarnations for each name that was ever removed, the incarnation of its present or next member; any other has
 *     0
 * @param imports absent if no database is being imported
 */
@Withers
public record ClusterState(
        ClusterName name,
        Lifecycle lifecycle,
        ClusterSettings settings,
        SortedMap<InstanceId, InstanceState> instances,
        Epoch epoch,
        Optional<Leadership> leader,
        Optional<LeadershipChange> change,
        Optional<Suspicion> suspicion,
        Optional<FailoverBlockedReason> standstill,
        boolean paused,
        Optional<SystemIdentifier> system,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SystemIdentifier> former,
        Optional<Removal> removal,
        StandbySet standbys,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Rollout> rollout,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UpstreamSpec> upstream,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Timeline> spentTimeline,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> handsOff,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<JournalRecovery> adoption,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<LogPosition> imported,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<PasswordRotation> rotation,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<Schedule>> schedules,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Handover> handover,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<MajorUpgrade> majorUpgrade,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SiteSwitch> siteSwitch,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DiscardableWal> givenUp,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<CatalogState> catalog,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<EtcdMove> etcdMove,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<Termination>> terminations,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<ConsumerFinding>> consumers,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SortedMap<InstanceId, Long>> incarnations,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<Import>> imports)
        implements ClusterStateBuilder.With {

    /** Without any of the later components. */
    public ClusterState(
            ClusterName name,
            Lifecycle lifecycle,
            ClusterSettings settings,
            SortedMap<InstanceId, InstanceState> instances,
            Epoch epoch,
            Optional<Leadership> leader,
            Optional<LeadershipChange> change,
            Optional<Suspicion> suspicion,
            Optional<FailoverBlockedReason> standstill,
            boolean paused,
            Optional<SystemIdentifier> system,
            Optional<SystemIdentifier> former,
            Optional<Removal> removal,
            StandbySet standbys,
            Optional<Rollout> rollout,
            Optional<UpstreamSpec> upstream) {
        this(
                name,
                lifecycle,
                settings,
                instances,
                epoch,
                leader,
                change,
                suspicion,
                standstill,
                paused,
                system,
                former,
                removal,
                standbys,
                rollout,
                upstream,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public ClusterState {
        instances = Collections.unmodifiableSortedMap(new TreeMap<>(instances));
        schedules = schedules.filter(all -> !all.isEmpty()).map(List::copyOf);
    }

    /** The state before any event. */
    public static ClusterState unknown(ClusterName name) {
        return new ClusterState(
                name,
                Lifecycle.UNKNOWN,
                ClusterSettings.defaults(),
                new TreeMap<>(),
                Epoch.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                StandbySet.NONE,
                Optional.empty(),
                Optional.empty());
    }

    /** The state after {@code event}. Every state is made by this function. */
    public ClusterState evolve(ClusterEvent event) {
        if (SettledDecisions.include(this, event)) {
            return this;
        }
        var next = MajorUpgradeEvolution.after(event, TimelineNumbers.after(this, event, Evolution.of(this, event)));
        return new DiscardableWalEvolution(this, event, next).evolve();
    }

    /** The instance with that id, when it belongs to the cluster. */
    public Optional<InstanceState> instance(InstanceId id) {
        return Optional.ofNullable(instances.get(id));
    }

    /** Of the present or next member of that name. It rises with each removal. */
    public long incarnation(InstanceId id) {
        return incarnations.map(all -> all.get(id)).orElse(0L);
    }

    public List<Import> runningImports() {
        return imports.orElse(List.of());
    }

    /** The scheduled operations, the earliest first. */
    public List<Schedule> scheduled() {
        return schedules.orElse(List.of());
    }

    /** The settings of that instance, which may override some of the cluster's. */
    public ClusterSettings settingsOf(InstanceId id) {
        return instance(id).map(found -> found.spec().settingsIn(settings)).orElse(settings);
    }

    /** Whether it was removed with its data, so that its secrets are not needed any more. */
    public boolean wasRemovedWithData() {
        return lifecycle == Lifecycle.REMOVED
                && removal.filter(Removal::deleteData).isPresent();
    }

    /** Whether it is a standby cluster, whose leader follows an external server and accepts no writes. */
    @JsonIgnore
    public boolean isStandby() {
        return upstream.isPresent();
    }

    /**
     * Whether it is in quorum mode: commits wait for synchronous standbys, and a failover detaches those from the old
     * primary.
     */
    @JsonIgnore
    public boolean isQuorum() {
        return settings.rpoBytes() == 0 && upstream.isEmpty();
    }

    /**
     * The synchronous standbys of {@code next} when it is promoted in quorum mode: the present ones without itself. If
     * it was the only one, they are all other eligible members, so that commits wait for the first of them to connect.
     * Empty if the set is empty now.
     */
    public StandbySet standbysAfterPromotionOf(InstanceId next) {
        return Zones.of(this).restrict(next, standbysInAnyZone(next));
    }

    private StandbySet standbysInAnyZone(InstanceId next) {
        var others = standbys.without(next);
        if (!others.isEmpty() || standbys.isEmpty()) {
            return quorumOf(others.standbys());
        }
        return quorumOf(instances.values().stream()
                .filter(instance -> instance.spec().mayBeSynchronous())
                .map(InstanceState::id)
                .filter(id -> !id.equals(next))
                .toList());
    }

    /**
     * The synchronous set to make of these standbys. It has all of them, unless a commit could then be acknowledged
     * only by members that are never promoted, where no failover could keep it. In that case it has the promotable
     * ones, if any. With {@code pg_sync_node_count} it has those that {@link SyncPolicy} prefers.
     */
    public StandbySet standbysOf(Collection<InstanceId> there) {
        var policy = SyncPolicy.of(settings);
        if (policy.nodeCount().isPresent()) {
            return quorumOf(policy.preferred(there.stream()
                    .flatMap(id -> instance(id).stream())
                    .map(member -> new HostEligibility(this, member).asSynchronous())
                    .toList()));
        }
        var promotable = there.stream()
                .filter(id -> instance(id)
                        .filter(found ->
                                new HostEligibility(this, found).asSynchronous().mayBePromoted())
                        .isPresent())
                .toList();
        var all = StandbySet.of(there);
        return promotable.isEmpty() || all.acknowledgements() > there.size() - promotable.size()
                ? all
                : StandbySet.of(promotable);
    }

    /** The set of exactly these standbys, with the k that the settings ask for. */
    public StandbySet quorumOf(Collection<InstanceId> members) {
        var distinct = new TreeSet<>(members);
        return new StandbySet(SyncPolicy.of(settings).acknowledgements(distinct.size()), distinct);
    }

    /**
     * The last progress of any running operation, by the clock of the decider that recorded it; {@link Instant#MIN} if
     * none is running.
     */
    public Instant lastStepAt() {
        var works =
                instances.values().stream().flatMap(instance -> instance.task().map(InstanceTask::startedAt).stream());
        var changes = Stream.of(
                        change.map(LeadershipChange::lastStepAt),
                        suspicion.map(Suspicion::since),
                        rollout.map(Rollout::lastStepAt),
                        majorUpgrade.map(MajorUpgrade::since),
                        rotation.flatMap(PasswordRotation::runningSince),
                        removal.map(Removal::startedAt))
                .flatMap(Optional::stream);
        return Stream.concat(works, changes).max(Instant::compareTo).orElse(Instant.MIN);
    }

    /** Whether the journal is known to be older than the cluster: then nothing may be derived from it for the agents. */
    @JsonIgnore
    public boolean isOutdated() {
        return adoption.filter(JournalRecovery::pending).isPresent();
    }

    /** As {@link JournalRecovery#replacesUntil}. */
    public Optional<Instant> replacesUntil() {
        return adoption.flatMap(JournalRecovery::replacesUntil);
    }

    /** Whether {@code id} is the primary according to the last completed change. */
    public boolean isLedBy(InstanceId id) {
        return leader.filter(leadership -> leadership.instance().equals(id)).isPresent();
    }

    /** Whether a major upgrade has taken the cluster offline. */
    @JsonIgnore
    public boolean isOfflineForUpgrade() {
        return majorUpgrade.isPresent() && majorUpgrade.get().phase().isOffline();
    }

    /** Whether a switch of sites stops the primary. Only that operation may then decide which server is primary. */
    @JsonIgnore
    public boolean isOfflineForSiteSwitch() {
        return siteSwitch.isPresent() && siteSwitch.get().phase() == SiteSwitch.Phase.STOPPING;
    }

    /** The switch of sites in progress, if it is in that phase. */
    public Optional<SiteSwitch> siteSwitchIn(SiteSwitch.Phase phase) {
        return siteSwitch.filter(running -> running.phase() == phase);
    }

    /** Starts a copy with some parts replaced. */
    StateBuilder toBuilder() {
        return new StateBuilder(this);
    }

    /** When that operation was allowed, or else forbidden, to end its clients' sessions. */
    public Optional<Instant> terminationDecided(OperationId operation, boolean allowed) {
        return terminations.orElse(List.of()).stream()
                .filter(entry -> entry.operation().equals(operation) && entry.allowed() == allowed)
                .map(Termination::at)
                .findFirst();
    }
}
