package io.matriarch.simulator.invariant.internal.journal;

import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.EventPersisted;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Decisions;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;

/**
 * A decision's evidence does not cite an outdated answer of etcd while etcd is unavailable, and does not call etcd
 * unavailable while it answers.
 */
public final class EtcdIsQuotedRight implements Checker {

    /** By then every orchestrator has noticed that etcd does not answer. */
    private static final long NOTICED_NANOS = Duration.ofSeconds(8).toNanos();

    /** By then every orchestrator has had an answer again. */
    private static final long ANSWERED_NANOS = Duration.ofSeconds(20).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;

    public EtcdIsQuotedRight(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof EventPersisted(var _, var _, var _, var event)) {
            var evidence = Decisions.evidence(event);
            if (evidence.stream().anyMatch(EtcdIsQuotedRight::isAnAnswer) && isSilent(atNanos)) {
                verdicts.violated(
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        atNanos,
                        "etcd has not answered for %d s, but the evidence cites it: %s"
                                .formatted(NOTICED_NANOS / 1_000_000_000, event));
            }
            if (evidence.stream().anyMatch(Evidence.LeaderKeyUnknown.class::isInstance) && isAnswering(atNanos)) {
                verdicts.violated(
                        Invariant.PEOPLE_ARE_TOLD_WHAT_IS_SO,
                        atNanos,
                        "etcd is reachable, but the evidence says otherwise: " + event);
            }
        }
    }

    private static boolean isAnAnswer(Evidence evidence) {
        return evidence instanceof Evidence.LeaderKeyHeld || evidence instanceof Evidence.LeaderKeyAbsent;
    }

    /** What was decided earlier may come into the journal late. */
    private boolean isSilent(long atNanos) {
        var felt = scene.troubles().felt(atNanos, NOTICED_NANOS);
        return felt.stream().anyMatch(trouble -> silences(trouble) && trouble.isFelt(atNanos - NOTICED_NANOS, 0))
                && felt.stream().noneMatch(trouble -> trouble.fault().kind().area() == FaultArea.ORCHESTRATOR);
    }

    private static boolean silences(Trouble trouble) {
        return trouble.endedNanos() == Long.MAX_VALUE
                && (trouble.fault() instanceof Fault.EtcdFrozen || trouble.fault() instanceof Fault.EtcdQuorumLost);
    }

    /** Whether no recent fault can have kept etcd's answers from an orchestrator. */
    private boolean isAnswering(long atNanos) {
        return scene.isBuilt()
                && scene.troubles().felt(atNanos, ANSWERED_NANOS).stream().noneMatch(EtcdIsQuotedRight::mayKeepAnswers);
    }

    private static boolean mayKeepAnswers(Trouble trouble) {
        return switch (trouble.fault().kind().area()) {
            case ETCD, ORCHESTRATOR -> true;
            case NETWORK -> !(trouble.fault() instanceof Fault.OnNodes);
            case POSTGRES, NODE, OPERATOR, UPSTREAM -> false;
        };
    }
}
