package io.matriarch.simulator.journal;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.evidence.PhaseDuration.Phase;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordedTimesAreAccurateTest {

    private static final Invariant RULE = Invariant.THE_JOURNAL_TELLS_THE_TIMES;
    private static final OperationId CHANGE = new OperationId("change");

    private static Instant second(double seconds) {
        return VirtualTime.START.plusNanos(Math.round(seconds * 1e9));
    }

    /** It said at 20 s that it accepts writes, and nothing more. */
    private static HistoryBuilder lastHeardAt20() {
        return HistoryBuilder.ofAWholeCluster()
                .at(19)
                .hearsPrimary(A, 1, 100)
                .at(20)
                .hearsPrimary(A, 1, 100)
                .at(22);
    }

    private static HistoryBuilder suspectedAt22(double lastWellSeconds) {
        var story = lastHeardAt20();
        return story.persists(new LeaderSuspected(new Epoch(1), A, second(lastWellSeconds), List.of(), story.now()));
    }

    private static FailoverStarted failover(double failedSeconds, double suspectedSeconds) {
        return new FailoverStarted(
                CHANGE,
                new Epoch(2),
                Optional.of(A),
                B,
                "the leader is gone",
                second(failedSeconds),
                second(suspectedSeconds),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                second(30));
    }

    private static PhaseDuration lasted(Phase phase, int seconds) {
        return new PhaseDuration(phase, Duration.ofSeconds(seconds));
    }

    private static FailoverCompleted completedAt31(PhaseDuration... phases) {
        return new FailoverCompleted(CHANGE, new Epoch(2), B, new Timeline(2), List.of(phases), second(31));
    }

    @Test
    void letsPassWhatIsSo() {
        suspectedAt22(20)
                .at(30)
                .persists(failover(20, 22))
                .at(31)
                .persists(completedAt31(lasted(Phase.DETECT, 2), lasted(Phase.FENCE, 8), lasted(Phase.PROMOTE, 1)))
                .keeps(RULE);
    }

    @Test
    void noticesThatALeaderIsSaidToHaveBeenWellLonger() {
        suspectedAt22(22).violates(RULE, "was not last healthy at the recorded time");
    }

    @Test
    void noticesThatALeaderIsSaidToHaveBeenWellForLess() {
        suspectedAt22(19).violates(RULE, "was not last healthy at the recorded time");
    }

    @Test
    void believesAnOrchestratorThatMayHaveBegunAnew() {
        var story = lastHeardAt20().begins(new Fault.OrchestratorCrashed());
        story.persists(new LeaderSuspected(new Epoch(1), A, story.now(), List.of(), story.now()))
                .keeps(RULE);
    }

    @Test
    void noticesAFailoverWithOtherTimesThanTheSuspicion() {
        suspectedAt22(20).at(30).persists(failover(22, 20)).violates(RULE, "the failover records");
    }

    @Test
    void noticesAServerThatIsSaidToHaveEndedBeforeItWasWell() {
        var story = suspectedAt22(20).at(23);
        var stopped = new Evidence.PostgresStopped(A, Optional.empty(), second(12));
        story.persists(new LeaderRestartOrdered(
                        CHANGE, new Epoch(1), A, List.of(stopped), List.of(), "nobody has all", story.now()))
                .violates(RULE, "but was healthy after that");
    }

    @Test
    void noticesThatPartsAreConfused() {
        suspectedAt22(20)
                .at(30)
                .persists(failover(20, 22))
                .at(31)
                .persists(completedAt31(lasted(Phase.FENCE, 2), lasted(Phase.DETECT, 8), lasted(Phase.PROMOTE, 1)))
                .violates(RULE, "lasted");
    }

    @Test
    void noticesThatAPartOfASwitchoverIsCountedTwice() {
        HistoryBuilder.ofAWholeCluster()
                .at(20)
                .persists(new SwitchoverStarted(CHANGE, new Epoch(2), A, B, List.of(), second(20)))
                .at(21)
                .persists(new SwitchoverPrepared(CHANGE, A, second(21)))
                .at(23)
                .persists(new SwitchoverLeaderStopped(CHANGE, A, new Lsn(100), second(23)))
                .at(24)
                .persists(new SwitchoverCompleted(
                        CHANGE,
                        new Epoch(2),
                        B,
                        new Timeline(2),
                        List.of(lasted(Phase.CHECKPOINT, 1), lasted(Phase.STOP, 3), lasted(Phase.PROMOTE, 1)),
                        second(24)))
                .violates(RULE, "lasted");
    }
}
