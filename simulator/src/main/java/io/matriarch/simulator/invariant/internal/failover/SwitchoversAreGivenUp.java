package io.matriarch.simulator.invariant.internal.failover;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.cluster.LeadershipChange.Switchover;
import io.matriarch.protocol.event.SwitchoverPrepared;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.EventPersisted;
import io.matriarch.simulator.history.Happening.Heard;
import io.matriarch.simulator.history.Happening.JournalRead;
import io.matriarch.simulator.history.Happening.StreamingBegan;
import io.matriarch.simulator.history.Happening.StreamingEnded;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Terms;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A switchover that cannot succeed is aborted, so that the primary continues or a failover can begin: <ul>
 * <li>if the primary stops accepting writes before it is told to stop;
 * <li>if by then the successor does not stream, or the primary has lost the leader key;
 * <li>if afterwards the primary does not stop in time, or no instance holds the leader key.
 * </ul>
 * It proceeds as soon as the primary reports that it has stopped, whatever the clocks say.
 */
public final class SwitchoversAreGivenUp implements Checker {

    /** The time that an orchestrator needs to notice a loss. */
    private static final long NOTICED_NANOS = Duration.ofSeconds(5).toNanos();

    /** A primary that has exited may restart at once. */
    private static final long WITHOUT_WRITES_NANOS = Duration.ofSeconds(15).toNanos();

    /** The time within which a received report is acted on. */
    private static final long TAKEN_IN_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long TAKEOVER_NANOS = Duration.ofSeconds(30).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;
    private final long demotionNanos;
    private final long withoutKeyNanos;
    private final SortedMap<InstanceId, Long> lastStreamed = new TreeMap<>();
    private Optional<Switchover> underWay = Optional.empty();
    private long stepNanos;
    private long writtenNanos;

    /** When the old primary first reported that it has stopped; {@link Scene#NEVER} before. */
    private long saidNanos = Scene.NEVER;

    public SwitchoversAreGivenUp(Scene scene, Verdicts verdicts, Duration rto) {
        this.scene = scene;
        this.verdicts = verdicts;
        this.withoutKeyNanos = Math.max(
                NOTICED_NANOS,
                Terms.of(rto).silence().multipliedBy(2).plusSeconds(1).toNanos());
        this.demotionNanos = Terms.of(rto).demotion().toNanos() + NOTICED_NANOS;
    }

    @Override
    public boolean hearsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        underWay.ifPresent(switchover -> judge(atNanos, switchover));
        underWay.ifPresent(switchover -> listen(atNanos, switchover, happening));
        if (happening instanceof StreamingBegan began) {
            lastStreamed.put(began.instance(), Long.MAX_VALUE);
        } else if (happening instanceof StreamingEnded ended) {
            lastStreamed.put(ended.instance(), atNanos);
        } else if (happening instanceof EventPersisted persisted) {
            if (persisted.event() instanceof SwitchoverPrepared) {
                underWay.ifPresent(switchover -> judgeSuccessor(atNanos, switchover));
                underWay.ifPresent(switchover -> judgeLease(atNanos, switchover));
            }
            stepNanos = atNanos;
            writtenNanos = atNanos;
            saidNanos = Scene.NEVER;
            underWay = scene.journal()
                    .map(state -> state.evolve(persisted.event()))
                    .flatMap(ClusterState::change)
                    .flatMap(SwitchoversAreGivenUp::untilItHasStopped);
        }
    }

    private static Optional<Switchover> untilItHasStopped(LeadershipChange change) {
        return change instanceof Switchover switchover && switchover.stoppedAt().isEmpty()
                ? Optional.of(switchover)
                : Optional.empty();
    }

    private void judgeSuccessor(long atNanos, Switchover switchover) {
        if (atNanos - lastStreamed.getOrDefault(switchover.to(), 0L) > NOTICED_NANOS) {
            violated(
                    atNanos,
                    "%s is demoted for a switchover to %s, which is not streaming"
                            .formatted(switchover.from(), switchover.to()));
        }
    }

    private void judgeLease(long atNanos, Switchover switchover) {
        if (scene.holder().isEmpty()
                && atNanos - scene.keyChangedNanos() > NOTICED_NANOS
                && scene.troubles().felt(atNanos, TAKEOVER_NANOS).stream()
                        .noneMatch(SwitchoversAreGivenUp::keepsSilent)) {
            violated(atNanos, "%s is demoted for a switchover without a lease".formatted(switchover.from()));
        }
    }

    private void listen(long atNanos, Switchover switchover, Happening happening) {
        if (happening instanceof JournalRead) {
            saidNanos = Scene.NEVER;
        } else if (happening instanceof Heard(var _, var report)
                && report.instance().equals(switchover.from())
                && !switchover.isBeingPrepared()
                && !report.accepted().isBefore(switchover.epoch())
                && report.postgres().isStopped()
                && report.postgres().position().isPresent()) {
            saidNanos = Math.min(saidNanos, atNanos);
        }
        if (saidNanos != Scene.NEVER && atNanos - saidNanos > TAKEN_IN_NANOS) {
            saidNanos = Scene.NEVER;
            if (scene.troubles().felt(atNanos, TAKEN_IN_NANOS).stream().noneMatch(SwitchoversAreGivenUp::keepsSilent)) {
                violated(
                        atNanos,
                        "%s has reported that it stopped for %s, but the switchover still waits for it"
                                .formatted(switchover.from(), switchover.to()));
            }
        }
    }

    /** Whether the fault may keep a decision out of the journal. */
    private static boolean keepsSilent(Trouble trouble) {
        return trouble.fault() instanceof Fault.JournalDown
                || trouble.fault() instanceof Fault.JournalSlow
                || trouble.fault() instanceof Fault.JournalAmbiguous
                || trouble.fault() instanceof Fault.OrchestratorsFrozen
                || trouble.fault() instanceof Fault.OrchestratorsWithoutJournal
                || trouble.fault() instanceof Fault.TwoOrchestrators;
    }

    private void judge(long atNanos, Switchover switchover) {
        if (scene.isWritable(switchover.from())) {
            writtenNanos = atNanos;
        }
        var complaint = switchover.isBeingPrepared()
                ? atNanos - writtenNanos > WITHOUT_WRITES_NANOS
                : atNanos - stepNanos > demotionNanos || isKeyLost(atNanos);
        if (complaint) {
            underWay = Optional.empty();
            if (scene.troubles().felt(atNanos, TAKEOVER_NANOS).stream()
                    .noneMatch(trouble -> FailoversAreGivenUp.disturbs(trouble))) {
                violated(
                        atNanos,
                        "%s can no longer complete the switchover to %s, but it was not aborted"
                                .formatted(switchover.from(), switchover.to()));
            }
        }
    }

    private boolean isKeyLost(long atNanos) {
        return scene.holder().isEmpty() && atNanos - Math.max(stepNanos, scene.keyChangedNanos()) > withoutKeyNanos;
    }

    private void violated(long atNanos, String what) {
        verdicts.violated(Invariant.NO_OPERATION_STUCK, atNanos, what);
    }
}
