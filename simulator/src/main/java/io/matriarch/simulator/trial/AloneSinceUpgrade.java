package io.matriarch.simulator.trial;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/** Whether a major upgrade had to start its primary without a synchronous standby, and may still have none. */
final class AloneSinceUpgrade {
    /** After the confirmation, a minute for a standby to rejoin and 75 s to become synchronous. */
    static final Duration GRACE = Duration.ofSeconds(135);

    private final Set<InstanceId> linked = new TreeSet<>();
    private boolean isAlone;
    private long untilNanos = Long.MAX_VALUE;

    void on(long atNanos, ClusterEvent event, ClusterState state) {
        if (event instanceof MajorUpgradeStepEnded step
                && step.result().step() == UpgradeStep.LINK
                && step.result().failure().isEmpty()) {
            linked.add(step.instance());
        } else if (event instanceof MajorUpgradeAdvanced next && next.phase() != UpgradePhase.STARTING) {
            linked.clear();
            if (next.phase() == UpgradePhase.CONFIRMING || next.phase() == UpgradePhase.CLOSING) {
                untilNanos = Math.min(untilNanos, atNanos + GRACE.toNanos());
            }
        } else if (event instanceof StandbySetChosen chosen
                && chosen.standbys().isEmpty()
                && !SyncPolicy.of(state.settings()).strict()
                && state.isOfflineForUpgrade()
                && linked.stream().noneMatch(id -> couldAcknowledge(id, state))) {
            isAlone = true;
            untilNanos = Long.MAX_VALUE;
        }
    }

    private static boolean couldAcknowledge(InstanceId id, ClusterState state) {
        return !state.isLedBy(id)
                && state.instance(id)
                        .filter(member -> member.spec().mayBeSynchronous()
                                && member.spec()
                                        .patroni()
                                        .replicatefrom()
                                        .map(state::isLedBy)
                                        .orElse(true))
                        .isPresent();
    }

    /** Commits wait for a standby again. */
    void end() {
        isAlone = false;
    }

    /** Whether a primary that was lost at that time needs an operator for this reason. */
    boolean exemptsLossAt(long nanos) {
        return isAlone && nanos <= untilNanos;
    }
}
