package io.matriarch.core.leadership;

import io.matriarch.core.decision.Reaction;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;

/** The state machine of one change of primary: its next events, by what the agents report, and its timeout. */
public sealed interface ChangeProgress permits BootstrapProgress, DetachProgress, FailoverProgress, SwitchoverProgress {

    static ChangeProgress of(ClusterState state, Observations observed, Instant now, LeadershipChange change) {
        return switch (change) {
            case LeadershipChange.Bootstrap bootstrap -> new BootstrapProgress(state, observed, now, bootstrap);
            case LeadershipChange.Revocation revocation -> new DetachProgress(state, observed, now, revocation);
            case LeadershipChange.Failover failover -> new FailoverProgress(state, observed, now, failover);
            case LeadershipChange.Switchover switchover -> new SwitchoverProgress(state, observed, now, switchover);
        };
    }

    /** The next step; no events while it waits. */
    Reaction react();

    /** When the present phase times out. A bootstrap is only reported as overdue then. */
    Instant deadline();

    /**
     * Whether agents may be sent their assignments yet. An orchestrator that has just started does not know whether the
     * old primary has received the change. If not, that may have restarted in place and accept writes that the
     * candidate lacks. So its report is awaited for a bounded time, unless it has lost the leader key.
     */
    default boolean maySendAssignments() {
        return true;
    }

    /** As {@link #maySendAssignments()}, and true without a change of primary. */
    static boolean maySendAssignments(ClusterState state, Observations observed, Instant now) {
        return state.change()
                .map(change -> of(state, observed, now, change).maySendAssignments())
                .orElse(true);
    }

    /** Whether {@code id} keeps its last assignment for now. */
    static boolean isHeldBack(ClusterState state, Observations observed, InstanceId id, Instant now) {
        return (state.change().orElse(null) instanceof LeadershipChange.Failover failover
                        && new FailoverProgress(state, observed, now, failover).awaitsOldPrimaryReport(id))
                || CandidateReplay.holdsBack(state, observed, id, now);
    }
}
