package io.matriarch.simulator.fencing;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.AgentStarted;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.KeyTaken;
import io.matriarch.simulator.history.TraceEvent.PledgeSaved;
import io.matriarch.simulator.history.TraceEvent.ServerEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.ExpectedTimings;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * A demoted primary releases the leader key as soon as its server has exited. Otherwise the successor would wait for
 * the lease to expire.
 */
public final class LeaderKeyIsReleased implements Checker {

    /** A new agent has to inspect its server first. */
    private static final long SOON_NANOS = Duration.ofSeconds(4).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final Set<InstanceId> giveWay = new TreeSet<>();
    private final Set<InstanceId> ended = new TreeSet<>();
    private final long ttlNanos;
    private long takenNanos;
    private long sinceNanos;

    public LeaderKeyIsReleased(ObservedState observed, Findings findings, Duration rto) {
        this.ttlNanos = ExpectedTimings.of(rto).lease().ttl().toNanos();
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (atNanos - sinceNanos > SOON_NANOS) {
            observed.holder().ifPresent(holder -> judge(atNanos, holder));
            sinceNanos = atNanos;
        }
        if (traceEvent instanceof PledgeSaved(var instance, var persisted)) {
            var another = persisted
                    .assignment()
                    .filter(goal -> !(goal instanceof Assignment.Lead))
                    .isPresent();
            if (another ? giveWay.add(instance) : giveWay.remove(instance)) {
                sinceNanos = atNanos;
            }
        } else if (traceEvent instanceof ServerEnded(var instance, var _)) {
            if (ended.add(instance)) {
                sinceNanos = atNanos;
            }
        } else if (traceEvent instanceof BecameWritable became) {
            ended.remove(became.instance());
        } else if (traceEvent instanceof KeyTaken) {
            takenNanos = atNanos;
            sinceNanos = atNanos;
        } else if (traceEvent instanceof AgentStarted) {
            sinceNanos = atNanos;
        }
    }

    private void judge(long atNanos, InstanceId holder) {
        if (giveWay.contains(holder)
                && ended.contains(holder)
                && observed.agentSinceNanos(holder).isPresent()
                && observed.faults().active(atNanos, aftermathNanos(holder)).stream()
                        .noneMatch(injected -> disturbs(injected, holder))) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "%s is demoted and its PostgreSQL has exited, but it has not released the leader key for %d s"
                            .formatted(holder, SOON_NANOS / 1_000_000_000));
        }
    }

    /**
     * A restarted agent may not know of a lease that had expired by its clock and that etcd has refreshed since, which
     * lasts one more TTL.
     */
    private long aftermathNanos(InstanceId holder) {
        return SOON_NANOS + (observed.agentSinceNanos(holder).orElseThrow() > takenNanos ? ttlNanos : 0);
    }

    /**
     * Whether the fault may keep the agent from learning of its demotion, reaching etcd, or killing its server's
     * processes.
     */
    private static boolean disturbs(InjectedFault injected, InstanceId holder) {
        var fault = injected.fault();
        return switch (fault.kind().area()) {
            case ETCD -> true;
            case ORCHESTRATOR, OPERATOR, UPSTREAM -> false;
            case POSTGRES, NODE, NETWORK ->
                !(fault instanceof Fault.AgentKilled || fault instanceof Fault.PostmasterKilled)
                        && (!(fault instanceof Fault.OnNodes) || injected.hits(holder));
        };
    }
}
