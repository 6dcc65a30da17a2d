package io.matriarch.core.leadership;

import io.matriarch.core.decision.Reaction;
import io.matriarch.core.failover.DetachedStandbys;
import io.matriarch.core.failover.FailoverDecision;
import io.matriarch.core.failover.RecordedInputs;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.Optional;

/** The first phase of a failover in quorum mode: the synchronous standbys detach from the primary. */
final class DetachProgress implements ChangeProgress {

    private final ClusterState state;
    private final Observations observed;
    private final Timings timings;
    private final Instant now;
    private final LeadershipChange.Revocation change;

    DetachProgress(ClusterState state, Observations observed, Instant now, LeadershipChange.Revocation change) {
        this.state = state;
        this.observed = observed;
        this.timings = Timings.of(state.settings());
        this.now = now;
        this.change = change;
    }

    /**
     * Once enough standbys have detached, it becomes a failover of the same epoch, provided that etcd still has the
     * synchronous set against which they were counted.
     */
    @Override
    public Reaction react() {
        var recorded = observed.key().standbys();
        if (recorded.filter(stored -> stored.revision() != change.recordedAt()).isPresent()) {
            return abort("the synchronous standby set in etcd has changed");
        }
        if (isRecovered() && servesUnaware()) {
            return abort("%s accepts writes again and has not received the new epoch".formatted(change.from()));
        }
        var detached = new DetachedStandbys(state, change.from(), observed, change.epoch());
        if (detached.awaitsOthers(change, now)) {
            return Reaction.none();
        }
        var best = detached.best(change.standbys());
        if (best.isPresent()) {
            return Reaction.of(new FailoverDecision(state, observed, now)
                    .afterDetach(change, detached, best.get())
                    .decidedOn(RecordedInputs.of(state, observed, Optional.empty())));
        }
        if (detached.hasOldPrimaryStopped(change.standbys()) && detached.includeAllReachable()) {
            return abort("%s is reachable again and no standby is eligible for promotion".formatted(change.from()));
        }
        return now.isBefore(deadline())
                ? Reaction.none()
                : abort(change.standbys().describeDetachments(detached.instances()));
    }

    @Override
    public Instant deadline() {
        return CandidateProgress.later(change.lastStepAt(), observed.startedAt())
                .plus(timings.promotion());
    }

    @Override
    public boolean maySendAssignments() {
        return !isRecovered()
                || observed.node(change.from()).currentReport().isPresent()
                || (observed.key() instanceof LeaderKey.Absent)
                || !now.isBefore(observed.startedAt().plus(timings.silence()));
    }

    /** Whether an earlier orchestrator decided it, and may have died before telling any agent. */
    private boolean isRecovered() {
        return change.startedAt().isBefore(observed.startedAt());
    }

    private boolean servesUnaware() {
        return observed.node(change.from())
                        .currentReport()
                        .filter(word -> word.servesWrites() && !word.commitsWait())
                        .isPresent()
                && state.instances().keySet().stream()
                        .flatMap(id -> observed.node(id).currentReport().stream())
                        .allMatch(word -> word.accepted().isBefore(change.epoch()));
    }

    private Reaction abort(String why) {
        return Reaction.of(new RevocationAbandoned(change.operation(), change.epoch(), why, now));
    }
}
