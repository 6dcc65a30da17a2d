package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.agent.LoggedDecision;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.LogPosition;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MostAdvancedDetachedIsPromotedTest {

    private static final Invariant RULE = Invariant.THE_BEST_IS_PROMOTED;
    private static final OperationId OPERATION = new OperationId("op-9");
    private static final StandbySet BOTH = StandbySet.of(List.of(B, C));

    @Test
    void isContentWithTheMostAdvanced() {
        decides(revoked(BOTH).pledges(B, 2).pledges(C, 2), C, pledged(B, 2, 100), pledged(C, 2, 200))
                .keeps(RULE);
    }

    @Test
    void noticesThatAnotherHadMore() {
        decides(revoked(BOTH).pledges(B, 2).pledges(C, 2), B, pledged(B, 2, 100), pledged(C, 2, 200))
                .violates(RULE, "any 1 of pg-test-2, pg-test-3 may have acknowledged more");
    }

    @Test
    void takesNoTimelineFromAReplacedJournalThatImportsTheAgentsDecisions() {
        decides(besideAJournalLedByB(), C, pledged(B, 2, 100), pledged(C, 2, 200))
                .keeps(RULE);
        decides(besideAJournalLedByB(), B, pledged(B, 2, 100), pledged(C, 2, 200))
                .violates(RULE, "any 1 of pg-test-2, pg-test-3 may have acknowledged more");
    }

    private static HistoryBuilder besideAJournalLedByB() {
        var other = HistoryBuilder.ofAWholeCluster().failsOver(A, B, 2, 50);
        var story = revoked(BOTH).pledges(B, 2).pledges(C, 2);
        var decided =
                new InstanceJoined(C, new Timeline(1), "streaming", Optional.empty(), Optional.empty(), story.now());
        return story.happens(new TraceEvent.JournalReplaced(story.journal().size(), other.state()))
                .happens(new TraceEvent.AgentDecided(
                        1, new LoggedDecision(C, story.now(), Optional.empty(), List.of(decided))))
                .persists(new AgentDecisionsImported(C, new LogPosition(1, 1), 1, story.now(), story.now()))
                .persists(decided);
    }

    @Test
    void noticesThatAnotherWithAsMuchIsPreferred() {
        chosen(withAsMuch(revoked(BOTH)), B, pledged(B, 2, 100), pledged(C, 2, 100))
                .keeps(RULE);
        chosen(withAsMuch(revoked(BOTH).tags(C, false, false, 2)), B, pledged(B, 2, 100), pledged(C, 2, 100))
                .violates(RULE, "pg-test-3 has as much WAL and ranks higher");
        var onlyB = StandbySet.of(List.of(B));
        chosen(withAsMuch(revoked(onlyB).tags(C, false, false, 2)), B, pledged(B, 2, 100), pledged(C, 2, 100))
                .keeps(RULE);
    }

    @Test
    void noticesThatAnotherWithAsMuchHasRoomOnItsDisk() {
        chosen(withoutFreeSpace(revoked(BOTH)), C, pledged(B, 2, 100), pledged(C, 2, 100))
                .keeps(RULE);
        chosen(withoutFreeSpace(revoked(BOTH)), B, pledged(B, 2, 100), pledged(C, 2, 100))
                .violates(RULE, "pg-test-3 has as much WAL and ranks higher");
        chosen(withoutFreeSpace(revoked(BOTH).tags(B, false, false, 2)), C, pledged(B, 2, 100), pledged(C, 2, 100))
                .keeps(RULE);
    }

    private static HistoryBuilder withoutFreeSpace(HistoryBuilder story) {
        return story.pledges(B, 2)
                .pledges(C, 2)
                .at(20)
                .hearsPledgeWithoutRoom(B, 2, 100)
                .hearsDetached(C, 2, 100)
                .at(20.5);
    }

    private static HistoryBuilder withAsMuch(HistoryBuilder story) {
        return story.pledges(B, 2)
                .pledges(C, 2)
                .at(20)
                .hearsDetached(B, 2, 100)
                .hearsDetached(C, 2, 100)
                .at(20.5);
    }

    @Test
    void noticesARevocationThatIsShortByOne() {
        decides(revoked(BOTH).pledges(B, 2), B, pledged(B, 2, 100))
                .violates(RULE, "any 1 of pg-test-2, pg-test-3 may have acknowledged more");
    }

    @Test
    void isContentWithOneWhereOneIsEnough() {
        decides(revoked(StandbySet.of(List.of(B))).pledges(B, 2), B, pledged(B, 2, 100))
                .keeps(RULE);
    }

    @Test
    void noticesAPledgeThatIsNotOnDisk() {
        decides(revoked(BOTH).pledges(B, 2), B, pledged(B, 2, 100), pledged(C, 2, 100))
                .violates(RULE, "pg-test-3 has not detached for epoch 2");
    }

    @Test
    void noticesAPledgeOfAnEarlierEpoch() {
        decides(revoked(BOTH).pledges(B, 2).pledges(C, 2), B, pledged(B, 2, 100), pledged(C, 1, 100))
                .violates(RULE, "pg-test-3 has not detached for epoch 2");
    }

    @Test
    void noticesAPledgeThatNobodyHasToldOf() {
        chosen(
                        revoked(BOTH).pledges(B, 2).hearsDetached(B, 2, 200).pledges(C, 2),
                        B,
                        pledged(B, 2, 200),
                        pledged(C, 2, 100))
                .violates(
                        RULE,
                        "pg-test-3 is recorded as detached for epoch 2 with WAL up to 0/64, which it never reported");
        chosen(revoked(BOTH).pledges(B, 2).hearsDetached(B, 2, 200), B, pledged(B, 2, 300))
                .violates(
                        RULE,
                        "pg-test-2 is recorded as detached for epoch 2 with WAL up to 0/12C, which it never reported");
    }

    @Test
    void takesWhoeverHasAllOfAStoppedLeaderIfThatOneCountedIt() {
        var ofC = StandbySet.of(List.of(C));
        decides(revoked(ofC).pledges(A, 2).pledges(C, 2), C, pledged(A, 2, 100), pledged(C, 2, 100))
                .keeps(RULE);
        decides(revoked(ofC).pledges(A, 2).pledges(B, 2), B, pledged(A, 2, 100), pledged(B, 2, 100))
                .violates(RULE, "any 1 of pg-test-3 may have acknowledged more");
    }

    @Test
    void noticesALeaderThatHasNotPledged() {
        decides(revoked(BOTH).pledges(B, 2).pledges(C, 2), B, pledged(C, 2, 100))
                .violates(RULE, "pg-test-2 was chosen although it has not detached");
    }

    @Test
    void noticesPledgesThatNobodyWasAskedFor() {
        decides(HistoryBuilder.ofAWholeCluster().suspects(A).pledges(B, 2).pledges(C, 2), B, pledged(B, 2, 100))
                .violates(RULE, "no standby was asked to detach");
    }

    @Test
    void noticesThatSomebodyIsSaidToLackLessThanItDoes() {
        toldOfB(Optional.of(100L)).keeps(RULE);
        toldOfB(Optional.of(0L)).violates(RULE, "pg-test-2 lags the other standbys by Optional[100] bytes");
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // as verdicts have it
    private static HistoryBuilder toldOfB(Optional<Long> lagBytes) {
        var verdict = new CandidateVerdict(
                B, Verdict.ELIGIBLE, "has pledged", Optional.of(new Lsn(100)), Optional.of(new Timeline(1)), lagBytes);
        var story = revoked(BOTH)
                .pledges(B, 2)
                .pledges(C, 2)
                .hearsDetached(B, 2, 100)
                .hearsDetached(C, 2, 200);
        return chosen(story, C, List.of(verdict), pledged(B, 2, 100), pledged(C, 2, 200));
    }

    private static HistoryBuilder revoked(StandbySet standbys) {
        var story = HistoryBuilder.ofAWholeCluster().suspects(A);
        return story.persists(new RevocationStarted(
                OPERATION,
                new Epoch(2),
                A,
                StandbyRecord.settled(new Epoch(1), standbys),
                9,
                "nobody hears it",
                story.now(),
                story.now(),
                List.of(),
                story.now()));
    }

    private static Evidence.Pledged pledged(InstanceId standby, int epoch, long received) {
        return new Evidence.Pledged(
                standby,
                new Epoch(epoch),
                new Lsn(received),
                HistoryBuilder.begin().now());
    }

    /** On what all of them have told. */
    private static HistoryBuilder decides(HistoryBuilder story, InstanceId to, Evidence.Pledged... pledges) {
        for (var pledge : pledges) {
            story.hearsDetached(
                    pledge.standby(),
                    (int) pledge.epoch().value(),
                    pledge.received().value());
        }
        return chosen(story, to, pledges);
    }

    private static HistoryBuilder chosen(HistoryBuilder story, InstanceId to, Evidence.Pledged... pledges) {
        return chosen(story, to, List.of(), pledges);
    }

    private static HistoryBuilder chosen(
            HistoryBuilder story, InstanceId to, List<CandidateVerdict> verdicts, Evidence.Pledged... pledges) {
        return story.persists(new FailoverStarted(
                OPERATION,
                new Epoch(2),
                Optional.of(A),
                to,
                "enough have pledged",
                story.now(),
                story.now(),
                List.of(pledges),
                verdicts,
                Optional.of(StandbySet.of(List.of(A))),
                Optional.of(9L),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                story.now()));
    }
}
