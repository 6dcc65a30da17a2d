package io.matriarch.simulator.invariant;

import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.simulator.history.TraceEvent;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Which primaries run without a write deadline, and whether etcd's record and the journal justify that. */
public final class DeadlineWaivers {

    private final ObservedState observed;
    private final Set<InstanceId> waived = new TreeSet<>();
    private @Nullable StandbyRecord record;
    private String lastHolder = "";

    DeadlineWaivers(ObservedState observed) {
        this.observed = observed;
    }

    void on(TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.DeadlineWaived(var instance, var on) when on -> waived.add(instance);
            case TraceEvent.DeadlineWaived(var instance, var _) -> waived.remove(instance);
            case TraceEvent.ServerEnded(var instance, var _) -> waived.remove(instance);
            // A release ends the watchdog processes.
            case TraceEvent.EventPersisted(var _, var _, var _, ClusterRemoved _) -> waived.clear();
            case TraceEvent.StandbysRecorded(var next, var _) -> record = next;
            case TraceEvent.KeyTaken taken -> lastHolder = taken.holder();
            default -> {}
        }
    }

    public boolean isWaived(InstanceId instance) {
        return waived.contains(instance);
    }

    /** Whether it is the last primary, and no other can be promoted while it still commits. */
    public boolean needsNoDeadline(InstanceId instance) {
        var waitsForStandbys = record != null
                && record.epoch().equals(observed.keyEpoch())
                && !record.inForce().contains(StandbySet.NONE);
        return lastHolder.equals(instance.value()) && (waitsForStandbys || hasNoCandidate(instance));
    }

    /** Whether a Patroni or another site can replace the primary without detaching its standbys. */
    public boolean canBeReplacedFromOutside() {
        return observed.journal()
                .filter(state -> SitePair.isIn(state.settings())
                        || state.handover()
                                .filter(handover -> handover.kind().adopts())
                                .isPresent())
                .isPresent();
    }

    public boolean hasNoCandidate(InstanceId primary) {
        return observed.journal().stream()
                .flatMap(state -> state.instances().values().stream())
                .allMatch(member -> member.id().equals(primary) || member.membership() == Membership.EXPECTED);
    }
}
