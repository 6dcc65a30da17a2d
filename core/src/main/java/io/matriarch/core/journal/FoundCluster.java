package io.matriarch.core.journal;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.etcd.EtcdMove;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.NewerConfiguration;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.rollout.Schedule;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.PasswordRotation;
import io.matriarch.protocol.state.Rollout;
import io.matriarch.protocol.state.Zones;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.ForcedAdoption;
import io.matriarch.protocol.wal.FoundHistory;
import io.matriarch.protocol.wal.LastLeader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A cluster as etcd and its agents show it, without regard to the roles in the inventory. Builds {@link ClusterAdopted}. */
public record FoundCluster(ClusterState state, Observations observed, Instant now) {

    /** A promotion writes a history file for each number that it skips. */
    private static final int MOST_SKIPPED_TIMELINES = 100;

    /** An instance that acquired the leader key in that epoch. */
    record Claim(InstanceId instance, Epoch epoch) {}

    /** The claim of the highest epoch; etcd's on a tie. An agent or the journal is ahead of etcd only where etcd has lost data. */
    Optional<Claim> leader() {
        var recorded = JournalGap.lastHolder(observed).flatMap(this::member).map(id -> new Claim(id, epochInEtcd()));
        var reported = reports()
                .flatMap(report -> report.heldEpoch().map(epoch -> new Claim(report.instance(), epoch)).stream());
        var journaled = state.leader().map(leader -> new Claim(leader.instance(), leader.epoch()));
        var remembered = remembered()
                .filter(last -> state.instance(last.instance()).isPresent())
                .map(last -> new Claim(last.instance(), last.epoch()));
        return Stream.of(recorded.stream(), reported, journaled.stream(), remembered)
                .flatMap(claims -> claims)
                .filter(claim -> !claim.epoch().equals(Epoch.NONE))
                .reduce((best, next) -> best.epoch().isBefore(next.epoch()) ? next : best);
    }

    /**
     * The primaries that agents remember. A member that returns from another timeline does not replace a primary on
     * which the journal, etcd and its own agent agree.
     */
    private Stream<LastLeader> remembered() {
        var isServing = state.leader()
                .filter(leader -> observed.isHeldBy(leader.instance()) && !isUnconfirmed(leader.instance()))
                .flatMap(leader -> report(leader.instance()))
                .filter(report -> report.postgres().isWritable())
                .flatMap(AgentReport::heldEpoch)
                .isPresent();
        return isServing
                ? Stream.empty()
                : lastLeaders()
                        .filter(last -> state.system()
                                .map(last.givenUp().system()::equals)
                                .orElse(true));
    }

    /** Whether it has written its epoch into an empty etcd itself, which then proves nothing. */
    boolean isUnconfirmed(InstanceId id) {
        return report(id)
                .flatMap(FoundCluster::lastLeader)
                .flatMap(LastLeader::unconfirmedFrom)
                .isPresent();
    }

    private Stream<LastLeader> lastLeaders() {
        return reports().flatMap(report -> lastLeader(report).stream());
    }

    static Optional<LastLeader> lastLeader(AgentReport report) {
        return report.storage().flatMap(StorageReport::lastLeader);
    }

    /** An instance that is not a member, and was primary after {@code epoch}. */
    Optional<String> lastLeaderOutside(Epoch epoch) {
        return Stream.concat(
                        JournalGap.lastHolder(observed).filter(_ -> epoch.isBefore(epochInEtcd())).stream(),
                        lastLeaders()
                                .filter(last -> epoch.isBefore(last.epoch()))
                                .map(last -> last.instance().value()))
                .filter(name -> member(name).isEmpty())
                .findFirst();
    }

    /** The members that have not reported what data they have. */
    public List<InstanceId> silent() {
        return state.instances().keySet().stream()
                .filter(id -> report(id).isEmpty())
                .toList();
    }

    Optional<InstanceId> member(String name) {
        return state.instances().keySet().stream()
                .filter(id -> id.value().equals(name))
                .findFirst();
    }

    Epoch epochInEtcd() {
        return switch (observed.key()) {
            case LeaderKey.Held held -> held.epoch();
            case LeaderKey.Absent absent -> absent.epoch();
            case LeaderKey.Unknown _ -> Epoch.NONE;
        };
    }

    /** The agent's report, once it has inspected its server. */
    Optional<AgentReport> report(InstanceId id) {
        return observed.node(id)
                .currentReport()
                .filter(report -> report.postgres().state() != ServerState.UNKNOWN
                        || report.postgres().system().isPresent());
    }

    Stream<AgentReport> reports() {
        return state.instances().keySet().stream().flatMap(id -> report(id).stream());
    }

    /** The primary's system identifier; if it reports none, those of the others. */
    List<SystemIdentifier> systems(InstanceId leader) {
        return report(leader)
                .flatMap(report -> report.postgres().system())
                .map(List::of)
                .orElseGet(() -> reports()
                        .flatMap(report -> report.postgres().system().stream())
                        .distinct()
                        .toList());
    }

    /** The primary's timeline; if it reports none, the highest of the others. */
    Optional<Timeline> timeline(InstanceId leader, SystemIdentifier system) {
        return report(leader).flatMap(report -> report.postgres().timeline()).or(() -> highestTimeline(system));
    }

    private Optional<Timeline> highestTimeline(SystemIdentifier system) {
        return reportsOf(system)
                .flatMap(report -> report.postgres().timeline().stream())
                .max(Comparator.naturalOrder());
    }

    private Stream<AgentReport> reportsOf(SystemIdentifier system) {
        return reports().filter(report -> report.postgres().system().equals(Optional.of(system)));
    }

    /** @param isForced whether an operator has consented to go on without members that may have later data */
    ClusterAdopted adopted(Claim leader, SystemIdentifier system, Timeline timeline, boolean isForced) {
        var newer = JournalGap.newerConfiguration(state, observed);
        var last = lastLeaderUpTo(leader, system);
        var upstream = isPromoted(leader.instance(), last.stream()) ? Optional.<UpstreamSpec>empty() : knownUpstream();
        var evidence = evidence();
        if (isForced) {
            evidence.add(new Evidence.OrderedByOperator(true, now));
        }
        var isToBePromoted = upstream.isEmpty() && ledAsStandby(leader);
        var epoch =
                needsNewEpoch(leader) || isToBePromoted ? highestEpoch(leader).next() : leader.epoch();
        var highestEpoch = Collections.max(List.of(epoch, highestEpoch(leader)));
        return new ClusterAdopted(
                leader.instance(),
                epoch,
                highestEpoch,
                system,
                timeline,
                upstream.isPresent()
                                && !ForcedAdoption.mayPrecede(
                                        epoch) // A member may keep the data of an earlier promotion, whose number must
                        // not be used again.
                        ? highestTimeline(system).filter(highest -> highest.compareTo(timeline) > 0)
                        : spentTimeline(leader, highestEpoch.value(), system, timeline),
                state.settings().rpoBytes() == 0 && upstream.isEmpty()
                        ? nextStandbys(leader, system, timeline)
                        : StandbySet.NONE,
                replicas(leader.instance(), system, timeline),
                upstream,
                newer.map(NewerConfiguration::paused).orElse(state.paused()),
                newer.map(NewerConfiguration::handsOff).orElse(state.handsOff().isPresent()),
                unfinished(),
                replacesUntil(),
                evidence,
                history(last.map(LastLeader::givenUp).stream()),
                now);
    }

    private Optional<LastLeader> lastLeaderUpTo(Claim leader, SystemIdentifier system) {
        return lastLeaders()
                .filter(known -> known.givenUp().system().equals(system)
                        && !leader.epoch().isBefore(known.epoch()))
                .filter(known -> state.leader()
                        .filter(own -> known.epoch().isBefore(own.epoch()))
                        .isEmpty())
                .max(Comparator.comparing(LastLeader::epoch)
                        .thenComparingInt(known -> known.givenUp().ranges().size()));
    }

    private Optional<UpstreamSpec> knownUpstream() {
        return state.settings().databaseSettings().upstream().or(state::upstream);
    }

    /** Whether the hosts show a standby cluster, whatever the journal and the inventory say. */
    private boolean isStandbyCluster() {
        return leader().filter(this::ledAsStandby)
                .filter(leader -> systems(leader.instance()).stream()
                        .noneMatch(system -> isPromoted(leader.instance(), lastLeaderUpTo(leader, system).stream())))
                .isPresent();
    }

    /** Whether an adoption would promote a standby cluster only because neither the inventory nor the journal names its upstream. */
    boolean lacksUpstream() {
        return knownUpstream().isEmpty() && isStandbyCluster();
    }

    /** Whether that adoption makes a standby cluster writable. */
    public boolean isPromotedBy(ClusterAdopted adopted) {
        return adopted.upstream().isEmpty() && isStandbyCluster();
    }

    /** A removal may have stopped it in a later epoch than its own. */
    private boolean needsNewEpoch(Claim leader) {
        return state.leader().isEmpty()
                && report(leader.instance())
                        .filter(report ->
                                report.postgres().isStopped() && leader.epoch().isBefore(report.accepted()))
                        .isPresent();
    }

    /** Another member may take a standby leader's key at any time, so that epoch must never permit a write. */
    private boolean ledAsStandby(Claim leader) {
        return report(leader.instance()).filter(AgentReport::holdsKeyAsStandby).isPresent()
                || lastLeaders().anyMatch(last -> last.epoch().equals(leader.epoch()) && !last.writable());
    }

    private Epoch highestEpoch(Claim leader) {
        return Collections.max(List.of(JournalGap.highestEpoch(state, observed), leader.epoch()));
    }

    /**
     * A standby cluster whose leader accepts writes, or is about to, was promoted meanwhile. So was one of an old journal whose members have written since, even if
     * they are down now. Where an {@code apply} has just declared the upstream, those members keep what it lacks, unless their
     * primary is unreachable and so may still be writing.
     */
    private boolean isPromoted(InstanceId leader, Stream<LastLeader> last) {
        var server = report(leader).map(AgentReport::postgres);
        // Two sites that have changed places have a record of their direction.
        var isOldJournal =
                state.leader().isPresent() && SiteRecord.of(state.settings()).generation() == 0;
        var holdsKeyToWrite = report(leader)
                .filter(report -> report.heldEpoch().isPresent())
                .flatMap(FoundCluster::lastLeader)
                .filter(LastLeader::writable)
                .isPresent();
        return server.filter(PostgresReport::mayBeWritable).isPresent()
                || holdsKeyToWrite
                || ((isOldJournal || (state.leader().isEmpty() && server.isEmpty()))
                        && last.anyMatch(LastLeader::writable))
                || (isOldJournal
                        && server.filter(FoundCluster::hasDataOfPrimary).isPresent());
    }

    /** A stopped server reports a role only if it was a standby. */
    static boolean hasDataOfPrimary(PostgresReport server) {
        var isDown = server.state() == ServerState.STOPPED || server.state() == ServerState.CRASHED;
        return server.mayBeWritable()
                || (isDown && server.system().isPresent() && server.role().isEmpty());
    }

    private Optional<FoundHistory> history(Stream<DiscardableWal> remembered) {
        var rebuilds = reports()
                .filter(_ -> state.leader().isEmpty())
                .flatMap(report -> report.storage().map(StorageReport::rebuilds).orElse(List.of()).reversed().stream()
                        .limit(1)
                        .map(rebuild -> new FoundHistory.PastRebuild(report.instance(), rebuild.id())))
                .toList();
        return Optional.of(new FoundHistory(remembered.findFirst(), rebuilds))
                .filter(history -> history.givenUp().isPresent() || !rebuilds.isEmpty());
    }

    /**
     * Every epoch that the journal does not know may have promoted a candidate that is unreachable now, and each takes at most one timeline
     * number. So does an epoch that the adoption begins. A skipped number does no harm; one that is used twice does.
     */
    private Optional<Timeline> spentTimeline(
            Claim leader, long highestEpoch, SystemIdentifier system, Timeline timeline) {
        var known = state.leader().filter(_ -> state.system().equals(Optional.of(system)));
        var sinceJournal = known.map(
                        last -> state.spentTimeline().orElse(last.timeline()).value()
                                + highestEpoch
                                - last.epoch().value())
                .orElse(highestEpoch);
        var sinceLeader = highestTimeline(system).orElse(timeline).value()
                + highestEpoch
                - leader.epoch().value();
        var reported = highestTimeline(system).orElse(timeline).value();
        var highest = Math.clamp(Math.max(sinceJournal, sinceLeader), reported, reported + MOST_SKIPPED_TIMELINES);
        return highest > timeline.value() ? Optional.of(new Timeline(highest)) : Optional.empty();
    }

    /** Without a set in etcd, commits wait as after a failover: for the standbys on its timeline, else the reachable members, else all. */
    private StandbySet nextStandbys(Claim leader, SystemIdentifier system, Timeline timeline) {
        if (observed.standbysOf(leader.epoch()).isPresent()) {
            return standbys(leader);
        }
        var others = state.instances().values().stream()
                .filter(member ->
                        member.spec().mayBeSynchronous() && !member.id().equals(leader.instance()))
                .map(InstanceState::id)
                .toList();
        var running = others.stream()
                .filter(replicas(leader.instance(), system, timeline)::contains)
                .toList();
        var reachable = running.isEmpty()
                ? others.stream().filter(id -> report(id).isPresent()).toList()
                : running;
        return Zones.of(state)
                .restrict(
                        leader.instance(), reachable.isEmpty() ? state.quorumOf(others) : state.standbysOf(reachable));
    }

    StandbySet standbys(Claim leader) {
        var members = state.instances().keySet();
        return observed.standbysOf(leader.epoch())
                .map(stored -> stored.record().current())
                .map(set -> members.containsAll(set.standbys())
                        ? set
                        : state.quorumOf(set.standbys().stream()
                                .filter(members::contains)
                                .toList()))
                .orElse(StandbySet.NONE);
    }

    private List<InstanceId> replicas(InstanceId leader, SystemIdentifier system, Timeline timeline) {
        return reportsOf(system)
                .filter(report -> report.postgres().role().equals(Optional.of(ServerRole.STANDBY)))
                .filter(report -> report.postgres().timeline().equals(Optional.of(timeline)))
                .map(AgentReport::instance)
                .filter(id -> !id.equals(leader)
                        && report(leader).flatMap(AgentReport::onlyMember).isEmpty())
                .toList();
    }

    private List<OperationId> unfinished() {
        var changes = Stream.concat(state.change().stream(), state.leader().flatMap(Leadership::unfinished).stream());
        var tasks = state.instances().values().stream().flatMap(instance -> instance.task().stream());
        return Stream.of(
                        changes.map(LeadershipChange::operation),
                        tasks.map(InstanceTask::operation),
                        state
                                .rollout()
                                .filter(rollout -> rollout.restart().isPresent())
                                .map(Rollout::operation)
                                .stream(),
                        state.scheduled().stream().map(Schedule::id),
                        state.etcdMove().map(EtcdMove::operation).stream(),
                        state.rotation().flatMap(PasswordRotation::running).stream())
                .flatMap(operations -> operations)
                .toList();
    }

    /** The clock that issued a configuration may have been ahead of this one. */
    private Optional<Instant> replacesUntil() {
        var issuedAt = JournalGap.newerConfiguration(state, observed).map(NewerConfiguration::issuedAt);
        return Optional.of(issuedAt.filter(now::isBefore).orElse(now))
                .filter(_ -> JournalGap.needsInventory(state, observed));
    }

    private List<Evidence> evidence() {
        var evidence = new ArrayList<Evidence>();
        evidence.add(new Evidence.EpochRecorded(epochInEtcd(), JournalGap.lastHolder(observed), state.epoch(), now));
        switch (observed.key()) {
            case LeaderKey.Held held -> evidence.add(new Evidence.LeaderKeyHeld(held.holder(), held.revision(), now));
            case LeaderKey.Absent absent -> evidence.add(new Evidence.LeaderKeyAbsent(absent.revision(), now));
            case LeaderKey.Unknown _ -> {}
        }
        state.instances().keySet().forEach(id -> evidence.add(evidenceOf(id)));
        JournalGap.newerConfiguration(state, observed).map(this::evidenceOf).ifPresent(evidence::add);
        observed.applied()
                .filter(_ -> JournalGap.needsInventory(state, observed))
                .ifPresent(applied -> evidence.add(new Evidence.InventoryApplied(applied.at())));
        return evidence;
    }

    Evidence evidenceOf(NewerConfiguration found) {
        return new Evidence.ConfigurationFound(found.instance(), found.issuedAt(), found.differences(), now);
    }

    private Evidence evidenceOf(InstanceId id) {
        var lastSeenAt = observed.node(id).reportedAt().orElse(observed.startedAt());
        var report = report(id);
        if (report.isEmpty()) {
            return new Evidence.AgentUnreachable(id, Duration.between(lastSeenAt, now), now);
        }
        var server = report.get().postgres();
        var words = server.state().name()
                + server.role().map(role -> " as " + role.name()).orElse("");
        return new Evidence.InstanceFound(
                id,
                report.get().accepted(),
                words.toLowerCase(Locale.ROOT),
                server.system(),
                server.timeline(),
                server.position(),
                lastSeenAt);
    }
}
