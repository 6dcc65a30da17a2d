package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.AgentStarted;
import io.matriarch.simulator.history.Happening.BecameWritable;
import io.matriarch.simulator.history.Happening.KeyTaken;
import io.matriarch.simulator.history.Happening.PledgeSaved;
import io.matriarch.simulator.history.Happening.ServerEnded;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Terms;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * A demoted primary releases the leader key as soon as its server has exited. Otherwise the successor would wait for
 * the lease to expire.
 */
public final class KeysAreGivenBack implements Checker {

    /** A new agent has to inspect its server first. */
    private static final long SOON_NANOS = Duration.ofSeconds(4).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;
    private final Set<InstanceId> giveWay = new TreeSet<>();
    private final Set<InstanceId> ended = new TreeSet<>();
    private final long ttlNanos;
    private long takenNanos;
    private long sinceNanos;

    public KeysAreGivenBack(Scene scene, Verdicts verdicts, Duration rto) {
        this.ttlNanos = Terms.of(rto).lease().ttl().toNanos();
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (atNanos - sinceNanos > SOON_NANOS) {
            scene.holder().ifPresent(holder -> judge(atNanos, holder));
            sinceNanos = atNanos;
        }
        if (happening instanceof PledgeSaved(var instance, var pledge)) {
            var another = pledge.assignment()
                    .filter(goal -> !(goal instanceof Assignment.Lead))
                    .isPresent();
            if (another ? giveWay.add(instance) : giveWay.remove(instance)) {
                sinceNanos = atNanos;
            }
        } else if (happening instanceof ServerEnded(var instance, var _)) {
            if (ended.add(instance)) {
                sinceNanos = atNanos;
            }
        } else if (happening instanceof BecameWritable became) {
            ended.remove(became.instance());
        } else if (happening instanceof KeyTaken) {
            takenNanos = atNanos;
            sinceNanos = atNanos;
        } else if (happening instanceof AgentStarted) {
            sinceNanos = atNanos;
        }
    }

    private void judge(long atNanos, InstanceId holder) {
        if (giveWay.contains(holder)
                && ended.contains(holder)
                && scene.agentSinceNanos(holder).isPresent()
                && scene.troubles().felt(atNanos, aftermathNanos(holder)).stream()
                        .noneMatch(trouble -> disturbs(trouble, holder))) {
            verdicts.violated(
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
        return SOON_NANOS + (scene.agentSinceNanos(holder).orElseThrow() > takenNanos ? ttlNanos : 0);
    }

    /**
     * Whether the fault may keep the agent from learning of its demotion, reaching etcd, or killing its server's
     * processes.
     */
    private static boolean disturbs(Trouble trouble, InstanceId holder) {
        var fault = trouble.fault();
        return switch (fault.kind().area()) {
            case ETCD -> true;
            case ORCHESTRATOR, OPERATOR, UPSTREAM -> false;
            case POSTGRES, NODE, NETWORK ->
                !(fault instanceof Fault.AgentKilled || fault instanceof Fault.PostmasterKilled)
                        && (!(fault instanceof Fault.OnNodes) || trouble.hits(holder));
        };
    }
}
