package io.matriarch.cluster;

import io.matriarch.failover.Observations;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.NewerConfiguration;
import io.matriarch.protocol.agent.PostgresReport.ServerRole;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceTask;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.cluster.PasswordRotation;
import io.matriarch.protocol.cluster.Rollout;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.event.ClusterAdopted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.spec.Schedule;
import io.matriarch.protocol.spec.UpstreamSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A cluster as etcd and its agents show it, without regard to the roles in the inventory. Builds {@link ClusterAdopted}. */
record FoundCluster(ClusterState state, Observations seen, Instant now) {

    /** A promotion writes a history file for each number that it skips. */
    private static final int MOST_SKIPPED_TIMELINES = 100;

    /** An instance that acquired the leader key in that epoch. */
    record Claim(InstanceId instance, Epoch epoch) {}

    /** The claim of the highest epoch; etcd's on a tie. An agent or the journal is ahead of etcd only where etcd has lost data. */
    Optional<Claim> leader() {
        var recorded = JournalGap.lastHolder(seen).flatMap(this::member).map(id -> new Claim(id, epochInEtcd()));
        var reported = reports()
                .flatMap(report -> report.heldEpoch().map(epoch -> new Claim(report.instance(), epoch)).stream());
        var journaled = state.leader().map(leader -> new Claim(leader.instance(), leader.epoch()));
        return Stream.of(recorded.stream(), reported, journaled.stream())
                .flatMap(claims -> claims)
                .filter(claim -> !claim.epoch().equals(Epoch.NONE))
                .reduce((best, next) -> best.epoch().isBefore(next.epoch()) ? next : best);
    }

    Optional<InstanceId> member(String name) {
        return state.instances().keySet().stream()
                .filter(id -> id.value().equals(name))
                .findFirst();
    }

    private Epoch epochInEtcd() {
        return switch (seen.key()) {
            case LeaderKey.Held held -> held.epoch();
            case LeaderKey.Absent absent -> absent.epoch();
            case LeaderKey.Unknown _ -> Epoch.NONE;
        };
    }

    /** The agent's report, once it has inspected its server. */
    Optional<AgentReport> report(InstanceId id) {
        return seen.node(id)
                .word()
                .filter(report -> report.postgres().state() != ServerState.UNKNOWN
                        || report.postgres().system().isPresent());
    }

    Stream<AgentReport> reports() {
        return state.instances().keySet().stream().flatMap(id -> report(id).stream());
    }

    /** The leader's system identifier; where it reports none, those of the others. */
    List<SystemIdentifier> systems(InstanceId leader) {
        return report(leader)
                .flatMap(report -> report.postgres().system())
                .map(List::of)
                .orElseGet(() -> reports()
                        .flatMap(report -> report.postgres().system().stream())
                        .distinct()
                        .toList());
    }

    /** The leader's timeline; where it reports none, the highest of the others. */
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

    ClusterAdopted adopted(Claim leader, SystemIdentifier system, Timeline timeline) {
        var newer = JournalGap.newerConfiguration(state, seen);
        var upstream = upstream(leader.instance());
        return new ClusterAdopted(
                leader.instance(),
                leader.epoch(),
                JournalGap.highestEpoch(state, seen),
                system,
                timeline,
                upstream.isPresent() ? Optional.empty() : spentTimeline(leader, system, timeline),
                state.settings().rpoBytes() == 0 && upstream.isEmpty() ? standbys(leader) : StandbySet.NONE,
                replicas(leader.instance(), system, timeline),
                upstream,
                newer.map(NewerConfiguration::paused).orElse(state.paused()),
                newer.map(NewerConfiguration::handsOff).orElse(state.handsOff().isPresent()),
                unfinished(),
                replacesUntil(),
                evidence(),
                now);
    }

    /** A standby cluster whose leader accepts writes was promoted meanwhile. */
    private Optional<UpstreamSpec> upstream(InstanceId leader) {
        var isPromoted = report(leader)
                .filter(report -> report.postgres().mayBeWritable())
                .isPresent();
        return isPromoted
                ? Optional.empty()
                : state.settings().inside().upstream().or(state::upstream);
    }

    /**
     * Every epoch that the journal does not know may have promoted a candidate that is unreachable now, and each takes at most one timeline
     * number. A skipped number does no harm; one that is used twice does.
     */
    private Optional<Timeline> spentTimeline(Claim leader, SystemIdentifier system, Timeline timeline) {
        var highestEpoch = JournalGap.highestEpoch(state, seen).value();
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

    private StandbySet standbys(Claim leader) {
        return seen.standbysOf(leader.epoch())
                .map(stored -> stored.record().current())
                .orElse(StandbySet.NONE);
    }

    private List<InstanceId> replicas(InstanceId leader, SystemIdentifier system, Timeline timeline) {
        return reportsOf(system)
                .filter(report -> report.postgres().role().equals(Optional.of(ServerRole.STANDBY)))
                .filter(report -> report.postgres().timeline().equals(Optional.of(timeline)))
                .map(AgentReport::instance)
                .filter(id -> !id.equals(leader))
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
                        state.rotation().flatMap(PasswordRotation::running).stream())
                .flatMap(operations -> operations)
                .toList();
    }

    /** The clock that issued a configuration may have been ahead of this one. */
    private Optional<Instant> replacesUntil() {
        var issuedAt = JournalGap.newerConfiguration(state, seen).map(NewerConfiguration::issuedAt);
        return Optional.of(issuedAt.filter(now::isBefore).orElse(now))
                .filter(_ -> JournalGap.needsInventory(state, seen));
    }

    private List<Evidence> evidence() {
        var evidence = new ArrayList<Evidence>();
        evidence.add(new Evidence.EpochRecorded(epochInEtcd(), JournalGap.lastHolder(seen), state.epoch(), now));
        switch (seen.key()) {
            case LeaderKey.Held held -> evidence.add(new Evidence.LeaderKeyHeld(held.holder(), held.revision(), now));
            case LeaderKey.Absent absent -> evidence.add(new Evidence.LeaderKeyAbsent(absent.revision(), now));
            case LeaderKey.Unknown _ -> {}
        }
        state.instances().keySet().forEach(id -> evidence.add(evidenceOf(id)));
        JournalGap.newerConfiguration(state, seen).map(this::evidenceOf).ifPresent(evidence::add);
        seen.applied()
                .filter(_ -> JournalGap.needsInventory(state, seen))
                .ifPresent(applied -> evidence.add(new Evidence.InventoryApplied(applied.at())));
        return evidence;
    }

    Evidence evidenceOf(NewerConfiguration found) {
        return new Evidence.ConfigurationFound(found.instance(), found.issuedAt(), found.differences(), now);
    }

    private Evidence evidenceOf(InstanceId id) {
        var lastSeenAt = seen.node(id).reportedAt().orElse(seen.startedAt());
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
