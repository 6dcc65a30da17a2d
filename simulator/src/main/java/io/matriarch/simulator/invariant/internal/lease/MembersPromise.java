package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.AppealTold;
import io.matriarch.simulator.history.Happening.KeyGone;
import io.matriarch.simulator.history.Happening.KeyTaken;
import io.matriarch.simulator.history.Happening.Told;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Terms;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * A member acknowledges a failsafe request if it knows no later epoch and has not been primary recently
 * (docs/etcd.md#failsafe-mode). One silent member would stop a healthy primary.
 */
public final class MembersPromise implements Checker {

    private static final long SECOND = 1_000_000_000L;

    /** The longest time for which repeated requests may go unanswered. */
    private static final long PATIENCE_NANOS = 3 * SECOND;

    /** Requests come every second. After a longer gap the count restarts, since the last one may have been lost. */
    private static final long PAUSE_NANOS = 2 * SECOND;

    private record Question(Appeal appeal, long sinceNanos, long lastNanos) {

        private boolean isAskedAgain(Appeal next, long atNanos) {
            return appeal.isOfRow(next) && atNanos - lastNanos <= PAUSE_NANOS;
        }
    }

    private final Scene scene;
    private final Verdicts verdicts;
    private final Map<InstanceId, Question> unanswered = new HashMap<>();
    private final Map<InstanceId, Appeal> promised = new HashMap<>();
    private final Map<InstanceId, Long> ledUntilNanos = new HashMap<>();

    /** For this long a former primary may take its lease for valid. */
    private final long mayStillLeadNanos;

    public MembersPromise(Scene scene, Verdicts verdicts, Duration rto) {
        this.mayStillLeadNanos = Terms.leaseLongOverNanos(rto);
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof Told(var _, var instance, ToAgent.Consider(var appeal))) {
            asked(atNanos, instance, appeal);
        } else if (happening instanceof AppealTold(var by, var appeal)) {
            promised.put(by, appeal);
            unanswered.remove(by);
        } else if (happening instanceof KeyGone || happening instanceof KeyTaken) {
            scene.holder().ifPresent(holder -> ledUntilNanos.put(holder, atNanos));
        }
    }

    private void asked(long atNanos, InstanceId instance, Appeal appeal) {
        var promise = promised.get(instance);
        if (appeal.withdrawn() || (promise != null && promise.isOfRow(appeal))) {
            unanswered.remove(instance);
            return;
        }
        var before = unanswered.get(instance);
        if (before == null || !before.isAskedAgain(appeal, atNanos) || !couldPromise(atNanos, instance, appeal)) {
            unanswered.put(instance, new Question(appeal, atNanos, atNanos));
            return;
        }
        unanswered.put(instance, new Question(appeal, before.sinceNanos(), atNanos));
        if (atNanos - before.sinceNanos() > PATIENCE_NANOS) {
            verdicts.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "%s does not acknowledge the failsafe request of %s although nothing prevents it"
                            .formatted(instance, appeal.leader()));
        }
    }

    private boolean couldPromise(long atNanos, InstanceId instance, Appeal appeal) {
        return !scene.isHolder(instance)
                && !scene.isWritable(instance)
                && scene.pledgedBy(instance).equals(appeal.epoch())
                && !mayThinkThatItLeads(atNanos, instance)
                && scene.agentSinceNanos(instance)
                        .filter(since -> atNanos - since > PATIENCE_NANOS)
                        .isPresent()
                && scene.troubles().all().stream()
                        .noneMatch(trouble ->
                                keepsFromPromising(trouble, instance) && trouble.isFelt(atNanos, PATIENCE_NANOS));
    }

    /** By its own clock, which may have stood still. */
    private boolean mayThinkThatItLeads(long atNanos, InstanceId instance) {
        var ledUntil = ledUntilNanos.get(instance);
        return ledUntil != null
                && (atNanos - ledUntil <= mayStillLeadNanos
                        || scene.troubles().all().stream()
                                .anyMatch(trouble -> trouble.fault() instanceof Fault.MachineStalled
                                        && trouble.hits(instance)
                                        && trouble.isFelt(atNanos, mayStillLeadNanos)));
    }

    /** Whether the fault may keep it from receiving the request or persisting its acknowledgement. */
    private static boolean keepsFromPromising(Trouble trouble, InstanceId instance) {
        var fault = trouble.fault();
        return switch (fault.kind().area()) {
            case ETCD, OPERATOR, UPSTREAM -> false;
            case ORCHESTRATOR -> true;
            case POSTGRES, NODE, NETWORK ->
                !(fault instanceof Fault.CutFromEtcd) && (!(fault instanceof Fault.OnNodes) || trouble.hits(instance));
        };
    }
}
