package io.matriarch.cluster;

import io.matriarch.failover.FailoverDecision;
import io.matriarch.failover.Observations;
import io.matriarch.failover.PledgedStandbys;
import io.matriarch.failover.RecordedInputs;
import io.matriarch.failover.Timings;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.event.RevocationAbandoned;
import java.time.Instant;
import java.util.Optional;

/** The first phase of a failover in quorum mode: the synchronous standbys detach from the primary. */
final class DetachProgress implements ChangeProgress {

    private final ClusterState state;
    private final Observations seen;
    private final Timings timings;
    private final Instant now;
    private final LeadershipChange.Revocation change;

    DetachProgress(ClusterState state, Observations seen, Instant now, LeadershipChange.Revocation change) {
        this.state = state;
        this.seen = seen;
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
        var recorded = seen.key().standbys();
        if (recorded.filter(stored -> stored.revision() != change.recordedAt()).isPresent()) {
            return giveUp("the synchronous standby set in etcd has changed");
        }
        if (isFound() && hasRecoveredUntold()) {
            return giveUp("%s accepts writes again and has not received the new epoch".formatted(change.from()));
        }
        var pledged = new PledgedStandbys(state, change.from(), seen, change.epoch());
        if (pledged.awaitsOthers(change, now)) {
            return Reaction.none();
        }
        var best = pledged.best(change.standbys());
        if (best.isPresent()) {
            return Reaction.of(new FailoverDecision(state, seen, now)
                    .afterRevocation(change, pledged, best.get())
                    .decidedOn(RecordedInputs.of(state, seen, Optional.empty())));
        }
        if (pledged.hasOldStopped(change.standbys()) && pledged.areAllThatAnswer()) {
            return giveUp("%s is reachable again and no standby is eligible for promotion".formatted(change.from()));
        }
        return now.isBefore(deadline())
                ? Reaction.none()
                : giveUp(change.standbys().arithmetic(pledged.instances()));
    }

    @Override
    public Instant deadline() {
        return CandidateProgress.later(change.lastStepAt(), seen.startedAt()).plus(timings.promotion());
    }

    @Override
    public boolean mayBeTold() {
        return !isFound()
                || seen.node(change.from()).word().isPresent()
                || (seen.key() instanceof LeaderKey.Absent)
                || !now.isBefore(seen.startedAt().plus(timings.silence()));
    }

    /** Whether an earlier orchestrator decided it, and may have died before telling any agent. */
    private boolean isFound() {
        return change.startedAt().isBefore(seen.startedAt());
    }

    private boolean hasRecoveredUntold() {
        return seen.node(change.from())
                        .word()
                        .filter(word -> word.servesWrites() && !word.commitsWait())
                        .isPresent()
                && state.instances().keySet().stream()
                        .flatMap(id -> seen.node(id).word().stream())
                        .allMatch(word -> word.accepted().isBefore(change.epoch()));
    }

    private Reaction giveUp(String why) {
        return Reaction.of(new RevocationAbandoned(change.operation(), change.epoch(), why, now));
    }
}
