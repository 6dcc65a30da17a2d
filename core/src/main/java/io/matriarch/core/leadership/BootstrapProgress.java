package io.matriarch.core.leadership;

import io.matriarch.core.decision.Reaction;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;

/** The creation of a cluster's first primary. */
final class BootstrapProgress implements ChangeProgress {

    private static final Duration EXPECTED_BOOTSTRAP = Duration.ofHours(1);

    private final ClusterState state;
    private final Observations observed;
    private final Instant now;
    private final LeadershipChange.Bootstrap change;
    private final CandidateProgress candidate;

    BootstrapProgress(ClusterState state, Observations observed, Instant now, LeadershipChange.Bootstrap change) {
        this.state = state;
        this.observed = observed;
        this.now = now;
        this.change = change;
        this.candidate = new CandidateProgress(state, observed, now, change);
    }

    /**
     * A journal that was lost may start below the epochs that etcd has recorded. The bootstrap then restarts above
     * them.
     */
    @Override
    public Reaction react() {
        // Standbys clone from it next, and need the role and the slots that it creates first.
        var promoted = candidate
                .promotedReport()
                .filter(report -> state.isStandby() || report.postgres().isWritable())
                .filter(report -> report.activity().isEmpty());
        if (promoted.isPresent()) {
            var server = promoted.get().postgres();
            return server.system().isPresent() && server.timeline().isPresent()
                    ? Reaction.of(new BootstrapCompleted(
                            change.operation(),
                            change.epoch(),
                            change.to(),
                            server.system().get(),
                            server.timeline().get(),
                            now,
                            promoted.get()
                                    .outcomeOf(AgentReport.Outcome.FIRST)
                                    .flatMap(AgentReport.Outcome::recovered)
                                    .filter(_ -> state.settings()
                                            .databaseSettings()
                                            .origin()
                                            .isPresent())))
                    : Reaction.none();
        }
        return change.epoch().isBefore(observed.recordedEpoch())
                ? Reaction.of(new BootstrapStarted(
                        change.operation(), observed.recordedEpoch().next(), change.to(), now))
                : Reaction.none();
    }

    @Override
    public Instant deadline() {
        return change.startedAt().plus(EXPECTED_BOOTSTRAP);
    }
}
