package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.LastLeader;
import io.matriarch.protocol.wal.RecordedHistory;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DiscardRuleTest {

    private static final SystemIdentifier SYSTEM = new SystemIdentifier("7");
    private static final DiscardableWal NOTHING = DiscardableWal.nothing(SYSTEM);
    private static final TimelineCompatibility.WalHistory OLD_PRIMARY = past(1, "", 900, false);
    private static final TimelineCompatibility.WalHistory REPLAYED = past(1, "", 900, true);
    private static final TimelineCompatibility.WalHistory SUCCESSOR = past(2, "1 0/500", 2000, false);
    private static final DiscardableWal TAIL = NOTHING.withTail(new Timeline(1), Lsn.parse("0/500"));

    private enum Verdict {
        DISCARDS,
        KEEPS,
        WAITS
    }

    private long commits = 3;
    private String published = DiscardedWalParameter.PENDING;
    private Optional<LastLeader> last = Optional.empty();

    @Test
    void discardsOnlyFromThePositionThatAFailoverGaveUp() {
        assertThat(inCluster(OLD_PRIMARY, SUCCESSOR, TAIL)).isEqualTo(Verdict.DISCARDS);
        assertThat(inCluster(OLD_PRIMARY, SUCCESSOR, NOTHING)).isEqualTo(Verdict.KEEPS);
        assertThat(inCluster(OLD_PRIMARY, SUCCESSOR, NOTHING.withTail(new Timeline(1), Lsn.parse("0/600"))))
                .isEqualTo(Verdict.KEEPS);
    }

    @Test
    void onlyADecisionOnThisVeryTimelineShowsASuccessor() {
        var three = new Timeline(3);
        var decided = DiscardedWalParameter.value(three, NOTHING.withTimelines(2, 2));
        var foreign = DiscardedWalParameter.value(three, DiscardableWal.everything(SYSTEM));

        assertThat(DiscardedWalParameter.successorOf(SUCCESSOR, decided, past(3, "1 0/500\n2 0/900", 2000, false)))
                .contains(three);
        assertThat(DiscardedWalParameter.successorOf(SUCCESSOR, decided, past(3, "1 0/500", 2000, false)))
                .contains(three);
        assertThat(DiscardedWalParameter.successorOf(SUCCESSOR, decided, past(3, "1 0/700\n2 0/900", 2000, true)))
                .as("the timeline 2 of a former upstream")
                .isEmpty();
        assertThat(DiscardedWalParameter.successorOf(SUCCESSOR, foreign, past(3, "1 0/700", 2000, true)))
                .as("a former upstream that Matriarch does not run")
                .isEmpty();
    }

    @Test
    void walWithoutACommitNeedsNoDecision() {
        commits = 0;

        assertThat(inCluster(OLD_PRIMARY, SUCCESSOR, NOTHING)).isEqualTo(Verdict.DISCARDS);
    }

    @Test
    void everyTimelineThatIsLostHasToBeGivenUp() {
        var abortedCandidate = past(2, "1 0/600", 900, false);
        var primary = past(3, "1 0/500", 2000, false);

        assertThat(inCluster(abortedCandidate, primary, TAIL)).isEqualTo(Verdict.KEEPS);
        assertThat(inCluster(abortedCandidate, primary, TAIL.withTimelines(2, 2)))
                .isEqualTo(Verdict.DISCARDS);
    }

    @Test
    void aRestoreGivesUpWhatLedToItsTimelineAndNoOtherEndOfAnEarlierOne() {
        var restored = past(3, "1 0/100", 2000, false);
        var givenUp = NOTHING.withHistoryUpTo(2, 2);

        assertThat(inCluster(SUCCESSOR, restored, givenUp)).isEqualTo(Verdict.DISCARDS);
        assertThat(inCluster(OLD_PRIMARY, restored, givenUp)).isEqualTo(Verdict.KEEPS);
    }

    @Test
    void aPositionSaysNothingOfAnotherForkWithTheSameNumber() {
        var otherFork = past(2, "1 0/800", 900, false);
        var primary = past(3, "1 0/500\n2 0/600", 2000, false);

        assertThat(inCluster(otherFork, primary, TAIL.withTail(new Timeline(2), Lsn.parse("0/600"))))
                .isEqualTo(Verdict.KEEPS);
    }

    @Test
    void nothingIsGivenUpOfTheTimelineThatThePrimaryWrites() {
        assertThat(inCluster(SUCCESSOR, OLD_PRIMARY, TAIL)).isEqualTo(Verdict.KEEPS);
        assertThat(inCluster(REPLAYED, past(1, "", 700, false), DiscardableWal.everything(SYSTEM)))
                .isEqualTo(Verdict.KEEPS);
    }

    @Test
    void aPrimaryThatHasLedByAnEmptyEtcdKeepsWhatItWrote() {
        last = Optional.of(wrote(1).unconfirmed(Lsn.parse("0/500")));
        assertThat(inCluster(OLD_PRIMARY, SUCCESSOR, TAIL)).isEqualTo(Verdict.KEEPS);

        last = Optional.of(wrote(1).unconfirmed(Lsn.parse("0/400")));
        assertThat(inCluster(OLD_PRIMARY, SUCCESSOR, TAIL))
                .as("a failover since")
                .isEqualTo(Verdict.DISCARDS);
    }

    @Test
    void anAssignmentWithoutDecisionsPermitsNothing() {
        assertThat(verdict(OLD_PRIMARY, SUCCESSOR, Optional.empty())).isEqualTo(Verdict.WAITS);
    }

    @Test
    void aStandbyClusterGoesByWhatItsUpstreamPublishesForItsTimeline() {
        assertThat(inStandbyCluster(REPLAYED)).isEqualTo(Verdict.WAITS);

        published = DiscardedWalParameter.value(new Timeline(1), TAIL);
        assertThat(inStandbyCluster(REPLAYED)).isEqualTo(Verdict.WAITS);

        published = DiscardedWalParameter.value(new Timeline(2), NOTHING);
        assertThat(inStandbyCluster(REPLAYED)).isEqualTo(Verdict.KEEPS);

        published = DiscardedWalParameter.value(new Timeline(2), TAIL);
        assertThat(inStandbyCluster(REPLAYED)).isEqualTo(Verdict.DISCARDS);
    }

    @Test
    void aForeignUpstreamGivesUpWhatWasOnlyReplayed() {
        published = "";
        assertThat(inStandbyCluster(REPLAYED)).isEqualTo(Verdict.DISCARDS);
        assertThat(inStandbyCluster(OLD_PRIMARY)).isEqualTo(Verdict.KEEPS);

        last = Optional.of(wrote(1));
        assertThat(inStandbyCluster(REPLAYED)).isEqualTo(Verdict.KEEPS);
    }

    private static LastLeader wrote(int timeline) {
        return new LastLeader(
                InstanceId.parse("pg-test-1"),
                new Epoch(1),
                true,
                Optional.of(new Timeline(timeline)),
                NOTHING,
                Optional.empty());
    }

    private static TimelineCompatibility.WalHistory past(int timeline, String history, int end, boolean standby) {
        return new TimelineCompatibility.WalHistory(
                SYSTEM, TimelineHistory.parse(new Timeline(timeline), history), Lsn.parse("0/" + end), standby);
    }

    private Verdict inCluster(
            TimelineCompatibility.WalHistory ours, TimelineCompatibility.WalHistory theirs, DiscardableWal givenUp) {
        return verdict(
                ours,
                theirs,
                Optional.of(new RecordedHistory(
                        theirs.history().current(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(givenUp),
                        Optional.empty())));
    }

    private Verdict inStandbyCluster(TimelineCompatibility.WalHistory ours) {
        return verdict(ours, SUCCESSOR, Optional.of(RecordedHistory.ofStandbyCluster(Optional.of(NOTHING))));
    }

    private Verdict verdict(
            TimelineCompatibility.WalHistory ours,
            TimelineCompatibility.WalHistory theirs,
            Optional<RecordedHistory> history) {
        var facts = new DiscardRule.Facts() {
            @Override
            public Optional<Lsn> recordEnd(Lsn start) {
                return Optional.of(new Lsn(start.value() + 8));
            }

            @Override
            public DiscardedWal counted(DiscardedWal wal) {
                return wal.holding(commits, Optional.empty());
            }

            @Override
            public boolean isOfAnotherPromotion() {
                return false;
            }

            @Override
            public Optional<DiscardableWal> published() {
                return DiscardedWalParameter.read(published, theirs);
            }
        };
        var discard = new DiscardRule(ours, theirs, new DiscardRule.Grounds(history, last, false), facts)
                .assess(TimelineCompatibility.of(ours, theirs));
        if (discard instanceof WalStorage.Discard.Known known) {
            return known.wal().orElseThrow().beyondDecision() ? Verdict.KEEPS : Verdict.DISCARDS;
        }
        return Verdict.WAITS;
    }
}
