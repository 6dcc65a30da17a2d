package io.matriarch.simulator.sla;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.simulator.history.FaultLog;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.CommandGiven;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.KeyTaken;
import io.matriarch.simulator.history.TraceEvent.WorkBegun;
import io.matriarch.simulator.history.TraceEvent.WriteAcknowledged;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the outages in a trace: each gap between acknowledged writes, after the cluster was built, that exceeds {@value
 * #LEAST_MILLIS} ms or includes a promotion or restart.
 *
 * <p>Detection ends with the first suspicion or decision in the journal. Fencing ends when the next writer acquires the
 * leader key, or starts if it has kept the key. Promotion ends when it becomes writable. A phase that did not occur
 * takes no time. If the primary stayed, routing begins when the fault ends; after network faults alone, the whole
 * outage is routing.
 */
public final class Outages {

    /** Two clients write every 200 ms each, so a shorter pause is no outage. */
    public static final long LEAST_MILLIS = 300;

    /** Begins the reason of an outage that is held to the limit for operations; the operation and its phase follow. */
    public static final String ONE_HOST_LOST = "one host lost in ";

    private static final long LEAST_NANOS = Duration.ofMillis(LEAST_MILLIS).toNanos();

    private final RtoScope scope;
    private final List<Outage> all = new ArrayList<>();
    private final List<Mark> marks = new ArrayList<>();
    private boolean built;

    /** Whether it is declared as a standby cluster, whose clients write to the upstream. */
    private boolean isStandby;

    private long lastAcknowledgedNanos;
    private @Nullable InstanceId lastBy;

    /** Whether etcd's record lets the primary commit alone, as in quorum mode before its first synchronous standby. */
    private boolean commitsAlone;

    /** The same when the last write was acknowledged. */
    private boolean committedAlone;

    /** Whether an operation runs that suspends failover or stops the cluster, and whether one did at the last write. O3 judges that outage. */
    private boolean isSuspended;

    private boolean wasSuspended;

    /** A step on the way back to writes. */
    private record Mark(Step step, String who, long atNanos) {}

    private enum Step {
        /** A suspicion or a switchover has begun; writes may go on meanwhile. */
        NOTICED,
        /** That is over. */
        SETTLED,
        DECIDED,
        KEY_TAKEN,
        START_BEGUN,
        WRITABLE,
        FAULT_OVER
    }

    /** @param faultLog updated by the caller */
    public Outages(FaultLog faultLog) {
        this.scope = new RtoScope(faultLog);
    }

    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof WriteAcknowledged write) {
            onAcknowledged(atNanos, write.by());
        } else if (traceEvent instanceof EventPersisted event) {
            onEvent(atNanos, event.event());
        } else if (traceEvent instanceof KeyTaken(var holder, var _, var _)) {
            marks.add(new Mark(Step.KEY_TAKEN, holder, atNanos));
        } else if (traceEvent instanceof WorkBegun(var instance, ServerWork.StartPrimary _, var _)) {
            marks.add(new Mark(Step.START_BEGUN, instance.value(), atNanos));
        } else if (traceEvent instanceof BecameWritable became) {
            marks.add(new Mark(Step.WRITABLE, became.instance().value(), atNanos));
        } else if (traceEvent instanceof TraceEvent.FaultEnded(var fault, var _)
                && fault.lasts().isPositive()) {
            marks.add(new Mark(Step.FAULT_OVER, "", atNanos));
        } else if (traceEvent instanceof TraceEvent.StandbysRecorded recorded) {
            commitsAlone = recorded.record().inForce().contains(StandbySet.NONE);
        } else if (traceEvent instanceof CommandGiven(ClusterCommand.Apply(var declared))) {
            onDeclared(
                    atNanos, declared.settings().databaseSettings().upstream().isPresent());
        } else if (traceEvent instanceof TraceEvent.Built) {
            built = true;
            marks.clear();
            lastAcknowledgedNanos = atNanos;
        }
    }

    /** Clients expect to write from the declaration that promotes a standby cluster. */
    private void onDeclared(long atNanos, boolean standby) {
        if (isStandby && !standby) {
            lastAcknowledgedNanos = atNanos;
        }
        isStandby = standby;
    }

    private void onEvent(long atNanos, ClusterEvent event) {
        isSuspended = suspends(event) || (isSuspended && !endsSuspension(event));
        wasSuspended |= event instanceof MajorUpgradeAdvanced next && next.phase() == UpgradePhase.STOPPING;
        if (event instanceof SwitchoverStarted || event instanceof LeaderSuspected) {
            marks.add(new Mark(Step.NOTICED, "", atNanos));
        } else if (event instanceof SwitchoverCompleted
                || event instanceof SwitchoverAbandoned
                || event instanceof LeaderRecovered
                || event instanceof FailoverCompleted) {
            marks.add(new Mark(Step.SETTLED, "", atNanos));
        } else if (event instanceof FailoverStarted
                || event instanceof RevocationStarted
                || event instanceof LeaderRestartOrdered) {
            marks.add(new Mark(Step.DECIDED, "", atNanos));
        }
    }

    private static boolean suspends(ClusterEvent event) {
        return (event instanceof HandoverStarted started && !started.kind().adopts())
                || event instanceof ClusterRemovalStarted
                || (event instanceof MajorUpgradeAdvanced next && next.phase() == UpgradePhase.STOPPING);
    }

    private static boolean endsSuspension(ClusterEvent event) {
        return event instanceof HandoverEnded
                || event instanceof ClusterRegistered
                || event instanceof MajorUpgradeEnded
                || (event instanceof MajorUpgradeAdvanced next && !next.phase().isOffline());
    }

    private void onAcknowledged(long atNanos, InstanceId by) {
        if (built && (atNanos - lastAcknowledgedNanos > LEAST_NANOS || hasTakenOver(by))) {
            all.add(split(atNanos, by.value()));
        }
        lastAcknowledgedNanos = atNanos;
        lastBy = by;
        committedAlone = commitsAlone;
        wasSuspended = isSuspended;
        if (!marks.isEmpty()) {
            forget();
        }
    }

    /** By a promotion or a restart. A real server may be seen as writable only after its first write. */
    private boolean hasTakenOver(InstanceId server) {
        return !marks.isEmpty() && has(server.equals(lastBy) ? Step.START_BEGUN : Step.WRITABLE, server.value());
    }

    /** Whether that server has taken that step since the last write. */
    private boolean has(Step step, String server) {
        return marks.stream().anyMatch(mark -> mark.step() == step && mark.who().equals(server));
    }

    /** Drops the marks of earlier writes, except a suspicion or switchover that is still open. */
    private void forget() {
        var settled = last(Step.SETTLED, "", Long.MAX_VALUE, Long.MIN_VALUE);
        marks.removeIf(mark -> mark.step() != Step.NOTICED || mark.atNanos() <= settled);
    }

    /** When {@code server} was ready, and only routing remained. */
    private long ready(String server, long endNanos) {
        if (has(Step.WRITABLE, server)) {
            return last(Step.WRITABLE, server, endNanos, endNanos);
        }
        return scope.isOnlyNetwork(lastAcknowledgedNanos, endNanos)
                ? lastAcknowledgedNanos
                : last(Step.FAULT_OVER, "", endNanos, endNanos);
    }

    private Outage split(long endNanos, String by) {
        var from = lastAcknowledgedNanos;
        var writable = Math.max(from, ready(by, endNanos));
        var key = last(Step.START_BEGUN, by, writable, last(Step.KEY_TAKEN, by, writable, writable));
        var taken = last(Step.KEY_TAKEN, by, writable, key);
        var fenced = Math.clamp(Math.min(key, taken), from, writable);
        var noticed = Math.clamp(firstNotice(fenced), from, fenced);
        return new Outage(
                scope.cause(from, endNanos),
                from,
                Duration.ofNanos(endNanos - from),
                Duration.ofNanos(noticed - from),
                Duration.ofNanos(fenced - noticed),
                Duration.ofNanos(writable - fenced),
                Duration.ofNanos(endNanos - writable),
                scope.exclusion(from, endNanos)
                        .or(() -> Optional.of(RtoExclusion.IN_OPERATION).filter(_ -> wasSuspended))
                        .or(() -> committedAlone ? Optional.of(RtoExclusion.NO_SYNCHRONOUS_STANDBY) : Optional.empty())
                        .map(RtoExclusion::reason));
    }

    private long last(Step step, String who, long untilNanos, long otherwise) {
        var found = otherwise;
        for (var mark : marks) {
            if (mark.step() == step && mark.who().equals(who) && mark.atNanos() <= untilNanos) {
                found = mark.atNanos();
            }
        }
        return found;
    }

    private long firstNotice(long otherwise) {
        for (var mark : marks) {
            if (mark.step() == Step.NOTICED || mark.step() == Step.DECIDED) {
                return mark.atNanos();
            }
        }
        return otherwise;
    }

    /** The trial is over; an outage that goes on ends here. */
    public void end(long atNanos) {
        if (built && !isStandby && atNanos - lastAcknowledgedNanos > LEAST_NANOS) {
            all.add(split(atNanos, ""));
        }
    }

    /** In their order. */
    public List<Outage> all() {
        return Collections.unmodifiableList(all);
    }
}
