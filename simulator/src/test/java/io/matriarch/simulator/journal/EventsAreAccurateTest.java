package io.matriarch.simulator.journal;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EventsAreAccurateTest {

    private static final Invariant RULE = Invariant.PEOPLE_ARE_TOLD_WHAT_IS_SO;

    private static HistoryBuilder suspectedFor(HistoryBuilder story, Evidence... evidence) {
        return story.persists(new LeaderSuspected(new Epoch(1), A, story.now(), List.of(evidence), story.now()));
    }

    @Test
    void noticesASuspicionForNothing() {
        suspectedFor(
                        HistoryBuilder.ofAWholeCluster().at(20),
                        new Evidence.LeaderKeyHeld(
                                "pg-test-1", 7, HistoryBuilder.begin().now()))
                .violates(RULE, "without evidence of a failure");
    }

    @Test
    void noticesASilenceOfAnotherLength() {
        silentFor(2_000).keeps(RULE);
        silentFor(0).violates(RULE, "was not received 0 ms before");
    }

    @Test
    void letsWhatCameWhileTheJournalWasSlowCountAsHeardLater() {
        var story = HistoryBuilder.ofAWholeCluster()
                .at(20)
                .begins(new Fault.JournalSlow(3))
                .hearsPrimary(A, 1, 100)
                .at(23)
                .ends()
                .at(60);
        suspectedFor(story, new Evidence.AgentUnreachable(A, Duration.ofSeconds(38), story.now()))
                .keeps(RULE);
    }

    /** It was heard last two seconds before. */
    private static HistoryBuilder silentFor(int millis) {
        var story =
                HistoryBuilder.ofAWholeCluster().at(20).hearsPrimary(A, 1, 100).at(22);
        return suspectedFor(story, new Evidence.AgentUnreachable(A, Duration.ofMillis(millis), story.now()));
    }

    @Test
    void noticesAnEndOfWalThatNobodyHasNamed() {
        stoppedAt(Optional.of(new Lsn(300))).keeps(RULE);
        stoppedAt(Optional.empty()).violates(RULE, "at Optional.empty, which its agent never reported");
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // as evidence has it
    private static HistoryBuilder stoppedAt(Optional<Lsn> end) {
        var story = HistoryBuilder.ofAWholeCluster().at(20).hearsCrashed(A, 300).at(20.1);
        return suspectedFor(story, new Evidence.PostgresStopped(A, end, story.now()));
    }

    @Test
    void noticesThatAnOperatorIsSaidToHaveForcedWhatHeOrdered() {
        ordered(true).keeps(RULE);
        ordered(false).violates(RULE, "an operator forced a failover, but none did");
    }

    private static HistoryBuilder ordered(boolean force) {
        var story = HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.CommandGiven(new ClusterCommand.Failover(Optional.empty(), force)));
        return story.decides(2, A, B, new Evidence.OrderedByOperator(true, story.now()));
    }

    @Test
    void noticesThatItIsNotSaidOfEverybodyWhyItMayNotLead() {
        refused(B, C).keeps(RULE);
        refused(B).violates(RULE, "gives reasons for [pg-test-2], expected reasons for [pg-test-2, pg-test-3]");
        refused().violates(RULE, "gives reasons for []");
    }

    private static HistoryBuilder refused(InstanceId... rejected) {
        var story = HistoryBuilder.ofAWholeCluster().suspects(A);
        var verdicts = Stream.of(rejected)
                .map(id -> new CandidateVerdict(
                        id, Verdict.REJECTED, "too far behind", Optional.empty(), Optional.empty(), Optional.empty()))
                .toList();
        return story.persists(new FailoverRefused(
                new Epoch(1), A, "no-candidate", "all are too far behind", List.of(), verdicts, story.now()));
    }

    @Test
    void noticesThatAnObstacleIsNotPassedOn() {
        abandoned("is out of disk")
                .violates(RULE, "pg-test-2 reported an error, but the event states that it reported none");
    }

    private static HistoryBuilder abandoned(String obstacle) {
        var story = HistoryBuilder.ofAWholeCluster()
                .suspects(A)
                .decides(2, A, B)
                .at(20)
                .hearsObstacle(B, obstacle)
                .at(21);
        return story.persists(new FailoverAbandoned(
                new OperationId("op-9"),
                new Epoch(2),
                B,
                "it did not lead within 10 s: its agent reports no error",
                story.now()));
    }

    @Test
    void noticesANewLeaderThatIsSaidToBeOnAnotherTimeline() {
        completedOn(1).keeps(RULE);
        completedOn(2).violates(RULE, "pg-test-2 is recorded as leader on timeline 2, which it never reported");
    }

    /** It says that it leads on the first. */
    private static HistoryBuilder completedOn(int timeline) {
        return HistoryBuilder.ofAWholeCluster()
                .suspects(A)
                .decides(2, A, B)
                .at(20)
                .hearsPrimary(B, 2, 100)
                .at(20.1)
                .completes(2, B, timeline);
    }

    @Test
    void noticesThatWhoComesIsSaidToGo() {
        counts("pg-test-2 is streaming, pg-test-3 is streaming").keeps(RULE);
        counts("pg-test-2 stopped streaming, pg-test-3 stopped streaming")
                .violates(RULE, "changed from [] to [pg-test-2, pg-test-3]");
    }

    private static HistoryBuilder counts(String reason) {
        var story = HistoryBuilder.inQuorumMode();
        return story.persists(new StandbySetChosen(new Epoch(1), StandbySet.of(List.of(B, C)), reason, story.now()));
    }
}
