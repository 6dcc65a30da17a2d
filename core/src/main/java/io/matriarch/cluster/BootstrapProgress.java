package io.matriarch.cluster;

import io.matriarch.failover.Observations;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.event.BootstrapCompleted;
import io.matriarch.protocol.event.BootstrapStarted;
import java.time.Duration;
import java.time.Instant;

/** The creation of a cluster's first primary. */
final class BootstrapProgress implements ChangeProgress {

    private static final Duration EXPECTED_BOOTSTRAP = Duration.ofHours(1);

    private final ClusterState state;
    private final Observations seen;
    private final Instant now;
    private final LeadershipChange.Bootstrap change;
    private final CandidateProgress candidate;

    BootstrapProgress(ClusterState state, Observations seen, Instant now, LeadershipChange.Bootstrap change) {
        this.state = state;
        this.seen = seen;
        this.now = now;
        this.change = change;
        this.candidate = new CandidateProgress(state, seen, now, change);
    }

    /**
     * A journal that was lost may start below the epochs that etcd has recorded. The bootstrap then restarts above
     * them.
     */
    @Override
    public Reaction react() {
        // Standbys clone from it next, and need the role and the slots that it creates first.
        var leads = candidate.leading()
                .filter(report -> state.isStandby() || report.postgres().isWritable())
                .filter(report -> report.activity().isEmpty());
        if (leads.isPresent()) {
            var server = leads.get().postgres();
            return server.system().isPresent() && server.timeline().isPresent()
                    ? Reaction.of(new BootstrapCompleted(
                            change.operation(),
                            change.epoch(),
                            change.to(),
                            server.system().get(),
                            server.timeline().get(),
                            now,
                            leads.get()
                                    .outcomeOf(AgentReport.Outcome.FIRST)
                                    .flatMap(AgentReport.Outcome::recovered)
                                    .filter(_ ->
                                            state.settings().inside().origin().isPresent())))
                    : Reaction.none();
        }
        return change.epoch().isBefore(seen.recordedEpoch())
                ? Reaction.of(new BootstrapStarted(
                        change.operation(), seen.recordedEpoch().next(), change.to(), now))
                : Reaction.none();
    }

    @Override
    public Instant deadline() {
        return change.startedAt().plus(EXPECTED_BOOTSTRAP);
    }
}
