package io.matriarch.core.failover;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** In quorum mode, a candidate that has acquired the leader key, and whose promotion the journal does not have. */
record AbortedSuccessor(ClusterState state, Leadership leader, Observations observed) {

    /**
     * Whether the old primary may be confirmed. A candidate that has acquired the key can be promoted at any time, however long it says that it
     * is not, until it and all others have accepted a later epoch. Only etcd knows whether there is one.
     */
    boolean isRuledOut() {
        if (observed.key() instanceof LeaderKey.Unknown) {
            return false;
        }
        return !mayHaveCommitted()
                && (!leader.epoch().isBefore(epoch()) || others().allMatch(this::hasAcceptedLaterEpoch));
    }

    private boolean hasAcceptedLaterEpoch(InstanceId member) {
        return observed.node(member)
                .currentReport()
                .filter(report -> epoch().isBefore(report.accepted())
                        && !report.postgres().mayBeWritable())
                .isPresent();
    }

    /** Whether it may have acknowledged commits that the old primary lacks. An unknown timeline may be a later one. */
    boolean mayHaveCommitted() {
        if (lastHolder().equals(Optional.of(leader.instance().value()))
                && leader.epoch().isBefore(epoch())) {
            // It was confirmed under this rule, and no other member has had the key since.
            return false;
        }
        if (PrimaryConfirmation.followsAbortedPromotion(state) && epoch().equals(leader.epoch())) {
            // By etcd, no member has had the key as a primary. The journal lacks the timelines that a standby cluster
            // has followed.
            var own = timeline(leader.instance()).orElse(leader.timeline());
            return others().flatMap(id -> timeline(id).stream()).anyMatch(other -> other.compareTo(own) > 0);
        }
        // If two members are on a later timeline, one has followed the other, whatever etcd remembers. An emptied etcd
        // cannot say whether one alone needed a standby.
        var promoted = others().filter(this::isOnLaterTimeline).count();
        if (promoted > (epoch().isBefore(leader.epoch()) ? 0 : 1)) {
            return true;
        }
        if (!leader.epoch().isBefore(epoch())) {
            return false;
        }
        var set = synchronousSet();
        var standbys = others().filter(set::contains).toList();
        return standbys.stream().anyMatch(this::isOnLaterTimeline)
                || others().filter(id -> lastHolder().map(id.value()::equals).orElse(!set.contains(id)))
                        .filter(id -> timeline(id).isEmpty() || isOnLaterTimeline(id))
                        .anyMatch(candidate -> set.isEmpty()
                                || !standbys.stream().allMatch(standby -> hasReportedSince(standby, candidate)));
    }

    private Optional<String> lastHolder() {
        return switch (observed.key()) {
            case LeaderKey.Held held -> Optional.of(held.holder());
            case LeaderKey.Absent absent -> absent.lastHolder();
            case LeaderKey.Unknown _ -> Optional.empty();
        };
    }

    private List<InstanceId> synchronousSet() {
        return observed.standbysOf(epoch())
                .map(stored -> List.copyOf(stored.record().current().standbys()))
                .orElse(List.of());
    }

    /** A timeline from before the candidate stopped may not show its last commit yet. */
    private boolean hasReportedSince(InstanceId standby, InstanceId candidate) {
        return timeline(standby).isPresent()
                && observed.node(candidate)
                        .stoppedSince()
                        .map(observed.node(standby)::reportedAfter)
                        .orElseGet(observed.node(candidate)::isRunningStandby);
    }

    private Epoch epoch() {
        return observed.recordedEpoch();
    }

    private Stream<InstanceId> others() {
        return state.instances().keySet().stream().filter(id -> !id.equals(leader.instance()));
    }

    private Optional<Timeline> timeline(InstanceId member) {
        return observed.node(member).postgres().flatMap(PostgresReport::timeline);
    }

    private boolean isOnLaterTimeline(InstanceId member) {
        return !observed.node(member).isOfAnotherSystem(state)
                && timeline(member)
                        .filter(own -> own.compareTo(leader.timeline()) > 0)
                        .isPresent();
    }
}
