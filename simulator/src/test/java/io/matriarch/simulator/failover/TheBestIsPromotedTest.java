package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TheBestIsPromotedTest {

    private static final Invariant RULE = Invariant.THE_BEST_IS_PROMOTED;

    private static HistoryBuilder withStandbysAt(long b, long c) {
        return HistoryBuilder.ofAWholeCluster()
                .at(19)
                .hearsPrimary(A, 1, Math.max(b, c))
                .hearsStandby(B, b)
                .hearsStandby(C, c)
                .at(19.5)
                .suspects(A)
                .at(20);
    }

    @Test
    void noticesThatAnotherHadMore() {
        withStandbysAt(100, 200).decides(2, A, B).violates(RULE, "pg-test-3 had 0/C8");
    }

    @Test
    void isContentWithTheBest() {
        withStandbysAt(200, 100).decides(2, A, B).keeps(RULE);
    }

    @Test
    void noticesThatAnotherWithAsMuchIsPreferred() {
        withStandbysAt(200, 200).decides(2, A, B).keeps(RULE);
        withStandbysAt(200, 200).tags(C, false, false, 2).decides(2, A, B).violates(RULE, "pg-test-3 had 0/C8");
        withStandbysAt(200, 200).tags(C, false, false, 2).decides(2, A, C).keeps(RULE);
        withStandbysAt(200, 100).tags(C, false, false, 2).decides(2, A, B).keeps(RULE);
    }

    @Test
    void doesNotAskForWhoHasNoRoomOnItsDisk() {
        calm().hearsPledgeWithoutRoom(C, 1, 200).at(20).decides(2, A, B).keeps(RULE);
        calm().hearsDetached(C, 1, 200).at(20).decides(2, A, B).violates(RULE, "pg-test-3 had 0/C8");
    }

    private static HistoryBuilder calm() {
        return HistoryBuilder.ofAWholeCluster().suspects(A).at(19).hearsStandby(B, 100);
    }

    @Test
    void noticesALeaderThatIsTaggedNeverToLead() {
        withStandbysAt(200, 100).tags(B, true, false, 1).decides(2, A, B).violates(RULE, "pg-test-2 was chosen");
        HistoryBuilder.ofAWholeCluster()
                .tags(B, true, false, 1)
                .losesKey(A)
                .takesKey(B, 2)
                .violates(RULE, "pg-test-2 is the leader although its declaration excludes promotion");
    }

    @Test
    void doesNotAskForWhoMayHaveBeenOutOfTouch() {
        withStandbysAt(100, 200)
                .begins(new Fault.CutFromOrchestrators(Target.STANDBY), C)
                .decides(2, A, B)
                .keeps(RULE);
    }

    @Test
    void noticesAChoiceThatHasBeenOutOfReachForLong() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.HostCrashed(Target.STANDBY), B)
                .at(19)
                .hearsPrimary(A, 1, 200)
                .hearsStandby(B, 200)
                .hearsStandby(C, 100)
                .at(30)
                .suspects(A)
                .decides(2, A, B)
                .violates(RULE, "pg-test-2 was chosen although it has long been unreachable");
    }

    @Test
    void noticesAChoiceThatLacksTooMuch() {
        withStandbysAt(2_000_000, 100).decides(2, A, C).violates(RULE, "lag of 1999900 bytes");
    }

    @Test
    void measuresTheLagOfADamagedCandidateFromItsReadableEnd() {
        withDamagedStandby(1_999_000).suspects(A).at(20).decides(2, A, B).keeps(RULE);
        withDamagedStandby(100).suspects(A).at(20).decides(2, A, B).violates(RULE, "lag of 1999900 bytes");
    }

    @Test
    void objectsToASwitchoverToADamagedStandby() {
        withDamagedStandby(2_000_000).at(20).switchesOver(2, A, B).violates(RULE, "it had reported damaged WAL");
    }

    private static HistoryBuilder withDamagedStandby(long readable) {
        return HistoryBuilder.ofAWholeCluster()
                .at(19)
                .hearsPrimary(A, 1, 2_000_000)
                .hearsDamaged(B, readable)
                .at(19.5);
    }

    @Test
    void asksForWhoCouldLeadWhenTheLeaderIsWell() {
        HistoryBuilder.ofAWholeCluster()
                .at(19)
                .hearsPrimary(A, 1, 200)
                .hearsOutOfReachOfEtcd(B, 200)
                .hearsStandby(C, 100)
                .at(20)
                .switchesOver(2, A, C)
                .keeps(RULE);
        HistoryBuilder.ofAWholeCluster()
                .at(19)
                .hearsPrimary(A, 1, 200)
                .hearsOutOfReachOfEtcd(B, 200)
                .hearsStandby(C, 200)
                .at(20)
                .switchesOver(2, A, B)
                .violates(RULE, "it cannot reach etcd");
    }

    private static CandidateVerdict lacking(long bytes, InstanceId id, Verdict verdict) {
        return new CandidateVerdict(id, verdict, "", Optional.empty(), Optional.empty(), Optional.of(bytes));
    }

    @Test
    void noticesThatSomebodyIsSaidToLackLessThanWasKnown() {
        withStandbysAt(200, 100)
                .decides(2, A, lacking(0, B, Verdict.CHOSEN), lacking(99, C, Verdict.ELIGIBLE))
                .violates(RULE, "pg-test-3 is recorded as lagging by 99 bytes, but was known to lag by 100");
        withStandbysAt(200, 100)
                .decides(2, A, lacking(0, B, Verdict.CHOSEN), lacking(100, C, Verdict.ELIGIBLE))
                .keeps(RULE);
    }

    @Test
    void remembersWhatALeaderHadThatComesUpAgain() {
        withStandbysAt(200, 200)
                .hearsCrashed(A, 300)
                .at(20.1)
                .hearsStarting(A)
                .at(20.2)
                .decides(2, A, lacking(0, B, Verdict.CHOSEN))
                .violates(RULE, "pg-test-2 is recorded as lagging by 0 bytes, but was known to lag by 100");
    }

    @Test
    void asksWhereTheTimelinesOfWhoWasLeftBehindPart() {
        HistoryBuilder.ofAWholeCluster()
                .failsOver(A, B, 2, 100)
                .at(20)
                .hearsStandbyOn(2, A, 400)
                .hearsStandby(C, 300)
                .at(21)
                .suspects(B)
                .at(22)
                .decides(3, B, lacking(0, A, Verdict.CHOSEN), lacking(100, C, Verdict.ELIGIBLE))
                .violates(RULE, "pg-test-3 is recorded as lagging by 100 bytes, but was known to lag by 300");
        HistoryBuilder.ofAWholeCluster()
                .failsOver(A, B, 2, 100)
                .failsOver(B, A, 3, 200)
                .at(20)
                .hearsStandbyOn(3, B, 400)
                .hearsStandby(C, 300)
                .at(21)
                .suspects(A)
                .at(22)
                .decides(4, A, lacking(0, B, Verdict.CHOSEN), lacking(200, C, Verdict.ELIGIBLE))
                .violates(
                        RULE, "pg-test-3 is recorded as lagging by 200 bytes, but it was on a timeline long before 3");
    }

    private static HistoryBuilder restartsWhereItIs(HistoryBuilder story, long endOfWal) {
        var stopped = new Evidence.PostgresStopped(A, Optional.of(new Lsn(endOfWal)), story.now());
        return story.persists(new LeaderRestartOrdered(
                story.operation(), new Epoch(1), A, List.of(stopped), List.of(), "nobody has all", story.now()));
    }

    @Test
    void noticesARestartWhereAnotherHadAll() {
        restartsWhereItIs(withStandbysAt(200, 100).hearsCrashed(A, 200), 200)
                .violates(RULE, "a standby had all of its WAL");
    }

    @Test
    void isContentWithARestartWhereNobodyHadAll() {
        restartsWhereItIs(withStandbysAt(200, 100).hearsCrashed(A, 201), 201).keeps(RULE);
    }

    @Test
    void letsAnOperatorForceIt() {
        withStandbysAt(100, 100)
                .hearsPrimary(A, 1, 5_000_000)
                .happens(new TraceEvent.CommandGiven(new ClusterCommand.Failover(Optional.of(C), true)))
                .at(20.1)
                .decides(
                        2,
                        A,
                        C,
                        new Evidence.OrderedByOperator(
                                true, HistoryBuilder.begin().now()))
                .keeps(RULE);
    }

    @Test
    void letsAnOperatorForceOneThatWasLeftBehindForLong() {
        leftBehindIsChosen(true).keeps(RULE);
        leftBehindIsChosen(false).violates(RULE, "it was on timeline 1 and the primary on 3");
    }

    private static HistoryBuilder leftBehindIsChosen(boolean forced) {
        var story = HistoryBuilder.ofAWholeCluster()
                .failsOver(A, B, 2, 100)
                .failsOver(B, A, 3, 200)
                .at(20)
                .hearsStandby(C, 300)
                .at(21)
                .suspects(A)
                .at(22);
        return story.decides(4, A, C, new Evidence.OrderedByOperator(forced, story.now()));
    }

    @Test
    void noticesAnOrderThatWasNotHeeded() {
        withStandbysAt(100, 100)
                .happens(new TraceEvent.CommandGiven(new ClusterCommand.Failover(Optional.of(C), true)))
                .decides(
                        2,
                        A,
                        B,
                        new Evidence.OrderedByOperator(
                                true, HistoryBuilder.begin().now()))
                .violates(RULE, "the operator requested pg-test-3");
    }

    @Test
    void noticesThatAStoppedLeaderHadMore() {
        withStandbysAt(100, 100)
                .hearsCrashed(A, 150)
                .at(20.1)
                .decides(
                        2,
                        A,
                        B,
                        new Evidence.PostgresStopped(
                                A,
                                Optional.of(new Lsn(150)),
                                HistoryBuilder.begin().now()))
                .violates(RULE, "the primary had reported WAL up to 0/96");
    }

    @Test
    void noticesAChoiceOfAServerThatDoesNotRun() {
        withStandbysAt(100, 100).hearsCrashed(B, 100).at(20.1).decides(2, A, B).violates(RULE, "CRASHED");
    }

    @Test
    void noticesThatWhoFailedIsTriedAgain() {
        var story = withStandbysAt(100, 100).decides(2, A, B);
        story.at(29.5)
                .persists(new FailoverAbandoned(story.operation(), new Epoch(2), B, "it did not lead", story.now()))
                .hearsStandby(B, 100)
                .hearsStandby(C, 100)
                .at(30)
                .decides(3, A, B)
                .violates(RULE, "its promotion had already failed");
    }

    @Test
    void noticesAChoiceByWhatWasSaidTooEarly() {
        var story = withStandbysAt(200, 100).losesKey(A);
        story.at(20.2)
                .decides(
                        2,
                        A,
                        B,
                        new Evidence.AgentUnreachable(A, Duration.ofSeconds(3), story.now()),
                        new Evidence.LeaderKeyAbsent(11, story.now()))
                .violates(RULE, "before the old primary stopped accepting writes");
    }

    @Test
    void noticesAChoiceByWhatWasSaidBeforeTheOldLeaderWasKilled() {
        var story = withStandbysAt(200, 100).losesKey(A);
        story.at(20.1)
                .hearsStandby(B, 200)
                .hearsStandby(C, 100)
                .at(20.2)
                .happens(new TraceEvent.FenceEnded(HistoryBuilder.ORCHESTRATOR, A, new FenceOutcome.Fenced()))
                .decides(
                        2,
                        A,
                        B,
                        new Evidence.AgentUnreachable(A, Duration.ofSeconds(3), story.now()),
                        new Evidence.LeaderKeyAbsent(11, story.now()),
                        new Evidence.FencedOverSsh(A, story.now()))
                .violates(RULE, "before the old primary stopped accepting writes");
    }

    @Test
    void countsWhatTheFirstOfSeveralReportsSaidThatCameAtOnce() {
        withStandbysAt(200, 100)
                .hearsCrashed(B, 200)
                .at(20.5)
                .hearsStandby(B, 200)
                .hearsCrashed(B, 200)
                .decides(2, A, B)
                .keeps(RULE);
    }

    @Test
    void asksWhetherTheKeyWasGoneWhenItWasDecided() {
        var story = withStandbysAt(200, 100)
                .losesKey(A)
                .at(20.1)
                .hearsStandby(B, 200)
                .hearsStandby(C, 100)
                .at(20.2);
        var decision = story.now();
        story.at(20.3)
                .takesKey(A, 1)
                .losesKey(A)
                .at(20.4)
                .decidedAt(
                        decision,
                        2,
                        A,
                        B,
                        new Evidence.AgentUnreachable(A, Duration.ofSeconds(3), decision),
                        new Evidence.LeaderKeyAbsent(11, decision))
                .keeps(RULE);
    }

    @Test
    void letsAnOperatorForceAStoppedStandbyOnlyIfNoneRuns() {
        stoppedIsChosen(withStandbysAt(100, 100).hearsStoppedStandby(C, 100), true)
                .keeps(RULE);
        stoppedIsChosen(withStandbysAt(100, 100).hearsStoppedStandby(C, 100), false)
                .violates(RULE, "STOPPED");
        stoppedIsChosen(withStandbysAt(100, 100), true).violates(RULE, "STOPPED");
    }

    private static HistoryBuilder stoppedIsChosen(HistoryBuilder story, boolean forced) {
        return story.hearsStoppedStandby(B, 100)
                .at(20.1)
                .decides(2, A, B, new Evidence.OrderedByOperator(forced, story.now()));
    }

    @Test
    void onlyThePrimarysOwnOlderCopyExcusesWalThatItsSuccessorLacks() {
        var copy = new Fault.OlderCopy(Target.LEADER);
        lacksWalOf(A, 2, HistoryBuilder.ofAWholeCluster().begins(copy, A)).keeps(RULE);
        lacksWalOf(A, 2, HistoryBuilder.ofAWholeCluster().begins(copy, C))
                .violates(RULE, "had reported WAL up to 0/96");
        var beforeItLed =
                HistoryBuilder.ofAWholeCluster().begins(copy, C).ends().at(12).failsOver(A, C, 2, 100);
        lacksWalOf(C, 3, beforeItLed).violates(RULE, "had reported WAL up to 0/96");
    }

    private static HistoryBuilder lacksWalOf(InstanceId primary, int epoch, HistoryBuilder story) {
        story.at(19)
                .hearsStandby(B, 100)
                .hearsCrashed(primary, 150)
                .suspects(primary)
                .at(20);
        return story.decides(
                epoch, primary, B, new Evidence.PostgresStopped(primary, Optional.of(new Lsn(150)), story.now()));
    }

    @Test
    void timelinesBeginAgainAfterAMajorUpgrade() {
        upgradedOnTimeline3().decides(5, A, C).keeps(RULE);
        upgradedOnTimeline3().decides(5, A, B).violates(RULE, "pg-test-3 had 0/1F4");
    }

    private static HistoryBuilder upgradedOnTimeline3() {
        return HistoryBuilder.ofAWholeCluster()
                .failsOver(A, B, 2, 100)
                .failsOver(B, A, 3, 200)
                .upgrades(A, 4)
                .at(19)
                .hearsStandby(B, 400)
                .hearsStandby(C, 500)
                .suspects(A)
                .at(20);
    }
}
