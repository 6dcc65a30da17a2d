package io.matriarch.core.plan;

import io.matriarch.core.observation.CascadingReplication;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.replication.DurabilityMessages;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.state.Zones;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What guards the data of a cluster in {@code state}, while {@code primary} and {@code standbys} run. */
record Protection(ClusterState state, InstanceId primary, List<InstanceId> standbys) {

    List<String> sentences(Observations observed) {
        return List.of(failover(), commits(), backups(observed));
    }

    /** The synchronous set once all those standbys keep up. */
    StandbySet synchronous() {
        var able = standbys.stream()
                .filter(id -> state.instance(id).orElseThrow().spec().mayBeSynchronous()
                        && CascadingReplication.upstreamOf(state, id).isEmpty())
                .toList();
        return state.isQuorum() && NeededStandbys.areEnough(state, primary, able)
                ? state.standbysOf(Zones.of(state).synchronousFor(primary, able))
                : StandbySet.NONE;
    }

    /** Present if another number of standbys has to confirm a commit than under {@code before}. */
    Optional<String> quorumChangeSince(Protection before) {
        var present = before.synchronous().acknowledgements();
        var next = synchronous();
        return Optional.of("the number of standbys that must confirm a commit of %s changes from %d to %d%s"
                        .formatted(state.name(), present, next.acknowledgements(), next.isEmpty() ? "" : ": " + next))
                .filter(_ ->
                        present != next.acknowledgements() && !NeededStandbys.commitsWait(state, primary, standbys));
    }

    private String failover() {
        var candidates = standbys.stream()
                .filter(id -> state.instance(id).orElseThrow().spec().mayBePromoted()
                        && !HostEligibility.of(state, id).needsConsent())
                .toList();
        if (state.paused()) {
            return "no automatic failover, because the cluster is paused";
        }
        return candidates.isEmpty()
                ? "no automatic failover, because no standby can take over from " + primary
                : "automatic failover from %s to one of: %s".formatted(primary, MemberNames.names(candidates));
    }

    private String commits() {
        if (state.isStandby()) {
            return "the cluster accepts no writes of its own";
        }
        if (NeededStandbys.commitsWait(state, primary, standbys)) {
            return "commits wait, because no synchronous standby is left";
        }
        if (standbys.isEmpty() || (state.isQuorum() && synchronous().isEmpty())) {
            return "a commit is acknowledged when only the primary has it";
        }
        return state.isQuorum()
                ? "each commit waits for " + synchronous()
                : DurabilityMessages.asyncLoss(state.settings());
    }

    private String backups(Observations observed) {
        if (state.settings().sidecars().backups().isEmpty()) {
            return "no backups are declared";
        }
        return Stream.concat(Stream.of(primary), standbys.stream())
                .flatMap(id -> observed.node(id).report().flatMap(AgentReport::archive).stream())
                .flatMap(archive -> archive.backups().stream())
                .map(ArchiveReport.Backup::endedAt)
                .max(Comparator.naturalOrder())
                .map("the newest backup in reach ended at %s"::formatted)
                .orElse("no running member has reported a backup");
    }
}
