package io.matriarch.core.journal;

import io.matriarch.core.journal.FoundCluster.Claim;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.ForcedAdoption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the member with the latest data where the journal does not know it: after a {@code remove}, or in an empty or
 * outdated journal.
 */
public record EarlierData(FoundCluster found) {

    private static final Comparator<AgentReport> LATEST_LAST = Comparator.comparing(
                    (AgentReport report) -> report.postgres().timeline().orElseThrow())
            .thenComparing(report -> report.postgres().position().orElse(Lsn.ZERO))
            .thenComparing(report -> FoundCluster.hasDataOfPrimary(report.postgres()));

    /** Whether neither a bootstrap nor an adoption has begun. */
    public static boolean concerns(ClusterState state) {
        return state.leader().isEmpty()
                && state.change().isEmpty()
                && state.handover().isEmpty();
    }

    /** Why no member can be made primary without an operator's consent. */
    Optional<String> obstacle() {
        var claim = found.leader();
        var stranger = found.lastLeaderOutside(claim.map(Claim::epoch).orElse(Epoch.NONE));
        if (stranger.isPresent()) {
            return Optional.of("the last primary was %s, which is not in the inventory; add it and apply again. %s"
                    .formatted(stranger.get(), consent("it")));
        }
        var withoutData = claim.filter(last -> !hadSyncStandbys(last))
                .flatMap(last -> found.report(last.instance()))
                .filter(report -> report.postgres().system().isEmpty());
        if (withoutData.isPresent()) {
            return Optional.of("the last primary %s has no readable data directory; check its volumes. %s"
                    .formatted(withoutData.get().instance(), consent("it")));
        }
        var unknown = isInEtcd()
                ? found.silent().stream()
                        .filter(claim.orElseThrow().instance()::equals)
                        .filter(id -> !found.observed().isHeldBy(id) && !hadSyncStandbys(claim.orElseThrow()))
                        .toList()
                : found.silent();
        return unknown.isEmpty() ? Optional.empty() : Optional.of(waitingFor(unknown, "a later history"));
    }

    /** Every promotion is in etcd first, so only its last holder can be ahead, unless etcd has lost data. */
    private boolean isInEtcd() {
        return found.leader()
                .filter(last -> !found.epochInEtcd().isBefore(last.epoch()) && !isSuperseded(last))
                .filter(last -> !found.isUnconfirmed(last.instance()))
                .isPresent();
    }

    /**
     * Whether a member that has not reported may have been primary since an outdated journal ended, without etcd
     * knowing it.
     */
    boolean mayHaveUnseenLeader() {
        return found.state().leader().isPresent() && !found.silent().isEmpty() && !isInEtcd();
    }

    /** They have all commits that it has acknowledged, and a failover proves that before it replaces it. */
    private boolean hadSyncStandbys(Claim claim) {
        return found.state().isQuorum() && !found.standbys(claim).isEmpty();
    }

    /** Such as "waiting for a report from pg-test-2, which may have ...", and how to go on without it. */
    String waitingFor(List<InstanceId> silent, String what) {
        return "waiting for a report from %s, which may have %s. %s"
                .formatted(
                        silent.stream().map(InstanceId::value).collect(Collectors.joining(", ")),
                        what,
                        consent(silent.size() == 1 ? "it" : "them"));
    }

    private String consent(String whom) {
        return "`matriarch failover %s --force` goes on without %s, and without any commit that no reachable member has"
                .formatted(found.state().name(), whom);
    }

    /** The last primary on record, or else the member with the most WAL in a new epoch. */
    Optional<Claim> leader() {
        return found.leader()
                .filter(claim -> !isSuperseded(claim))
                .or(() -> mostAdvanced().map(id -> inNewEpoch(id, 1)));
    }

    /** The primary under an operator's consent; empty if its candidate has no data, or is never promoted. */
    Optional<Claim> forced(ClusterCommand.Failover consent) {
        return consent.candidate()
                .or(this::withoutCandidate)
                .filter(this::mayLead)
                .map(id -> inNewEpoch(id, ForcedAdoption.SKIPPED_EPOCHS));
    }

    /** A primary that has stopped during its replacement may have lost WAL. It is compared with the others, once it has said where its WAL ends. */
    private Optional<InstanceId> withoutCandidate() {
        var leader = leader().map(Claim::instance).filter(this::mayLead);
        var replaced = leader.filter(_ -> found.state().change().isPresent())
                .flatMap(found::report)
                .map(AgentReport::postgres)
                .filter(server -> !server.mayBeWritable());
        return replaced.isPresent()
                ? replaced.get().position().flatMap(_ -> mostAdvanced())
                : leader.or(this::mostAdvanced);
    }

    /** The holder of the leader key, if it may be accepting writes and cannot be told to stop. */
    Optional<String> unreachableHolder() {
        return found.observed().key() instanceof LeaderKey.Held held
                        && found.member(held.holder()).flatMap(found::report).isEmpty()
                ? Optional.of(held.holder())
                : Optional.empty();
    }

    private boolean mayLead(InstanceId id) {
        return candidates().anyMatch(report -> report.instance().equals(id));
    }

    private Stream<AgentReport> candidates() {
        return found.reports()
                .filter(report -> report.postgres().timeline().isPresent())
                .filter(report -> found.state()
                        .instance(report.instance())
                        .orElseThrow()
                        .spec()
                        .role()
                        .mayBePromoted());
    }

    /** Timelines of different systems cannot be compared. */
    private Optional<InstanceId> mostAdvanced() {
        var systems = candidates().map(report -> report.postgres().system()).distinct();
        return systems.count() > 1
                ? Optional.empty()
                : candidates().max(LATEST_LAST).map(AgentReport::instance);
    }

    private Claim inNewEpoch(InstanceId id, int skipped) {
        return new Claim(
                id,
                new Epoch(
                        JournalGap.highestEpoch(found.state(), found.observed()).value() + skipped));
    }

    /** Agents of 0.3.0 remember no leader. A later timeline and a later epoch then show that etcd has lost a change of primary. */
    private boolean isSuperseded(Claim claim) {
        var claimed = found.report(claim.instance()).map(AgentReport::postgres);
        return claimed.isPresent()
                && found.reports()
                        .filter(other -> claim.epoch().isBefore(other.accepted()))
                        .filter(other -> FoundCluster.lastLeader(other).isEmpty())
                        .anyMatch(other -> isOnLaterTimeline(other.postgres(), claimed.get()));
    }

    private static boolean isOnLaterTimeline(PostgresReport server, PostgresReport than) {
        return server.system().equals(than.system())
                && server.timeline().map(Timeline::value).orElse(0)
                        > than.timeline().map(Timeline::value).orElse(0);
    }
}
