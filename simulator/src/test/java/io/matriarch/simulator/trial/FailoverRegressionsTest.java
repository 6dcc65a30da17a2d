package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.corpus.Corpus;
import io.matriarch.simulator.invariant.Exemption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Regressions that require more than the checkers do, which allow a loss within pg_rpo and a few aborted failovers. */
class FailoverRegressionsTest {

    @ParameterizedTest
    @ValueSource(strings = {"aborted-candidate-is-still-promoting", "aborted-candidate-is-already-primary"})
    void anAbortedCandidateLosesNoWrite(String plan) {
        var run = run(plan);

        assertThat(run.events(FailoverAbandoned.class)).isNotEmpty();
        assertThat(run.result().losses()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "standby-follows-a-resumed-primary",
                "resumed-primary-overtakes-its-successor",
                "standbys-follow-different-primaries"
            })
    void onlyTheWritesOfTheResumedPrimaryAreLost(String plan) {
        assertThat(run(plan).result().losses())
                .singleElement()
                .satisfies(loss -> assertThat(loss.excluded()).contains(Exemption.MACHINE_PAUSED.reason()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"primary-and-standby-lose-their-data", "primary-and-standby-mount-other-volumes"})
    void membersWithoutDataCauseNoLoopOfFailovers(String plan) {
        var run = run(plan);

        // A primary whose volume comes back is restarted in place.
        assertThat(run.events(FailoverStarted.class)).hasSize(plan.endsWith("other-volumes") ? 0 : 1);
        assertThat(run.events(RevocationAbandoned.class)).hasSizeLessThanOrEqualTo(1);
    }

    /** The host is away for 50 s or more. */
    @ParameterizedTest
    @ValueSource(strings = {"host-lost-during-promotion", "standby-leader-unreachable"})
    void writesDoNotWaitForAHostThatIsLostDuringAPromotion(String plan) {
        assertThat(run(plan).longestOutageSeconds()).isBetween(1L, 15L);
    }

    @Test
    void onlyOneOfTwoEqualFailoversIsAborted() {
        var run = run("orchestrator-and-agent-start-the-same-failover");

        assertThat(run.events(FailoverAbandoned.class))
                .singleElement()
                .satisfies(aborted -> assertThat(run.events(FailoverCompleted.class))
                        .extracting(FailoverCompleted::epoch)
                        .containsExactly(aborted.epoch()));
    }

    @Test
    void anEmptiedEtcdCausesNoSecondWriter() {
        var run = run("etcd-emptied-while-the-primary-is-cut-off");

        assertThat(run.events(FailoverDeferred.class))
                .extracting(FailoverDeferred::code)
                .contains("etcd-emptied");
        assertThat(run.events(FailoverStarted.class))
                .flatMap(started -> started.possibleLoss().stream().toList())
                .anyMatch(loss -> loss.atMostBytes().isEmpty());
        assertThat(run.events(FailoverCompleted.class)).isNotEmpty();
        assertThat(run.result().coverage().keySet())
                .noneMatch(counted -> counted.startsWith(TrialResult.EXEMPTED + "1 "));
    }

    @Test
    void anAdoptionChoosesSynchronousStandbysIfEtcdHasNone() {
        assertThat(run("adoption-finds-no-synchronous-set").events(ClusterAdopted.class))
                .extracting(adopted -> adopted.standbys().toString())
                .containsExactly("any 1 of pg-a-2, pg-a-3");
    }

    @Test
    void anAdoptionDoesNotDemoteACandidateOfTheAgents() {
        var adopted =
                run("adoption-meets-a-promotion").events(ClusterAdopted.class).getFirst();

        assertThat(adopted.leader()).hasToString("pg-a-2");
        assertThat(adopted.timeline().value()).as("the promotion has not ended").isEqualTo(1);
        assertThat(adopted.upstream()).isEmpty();
    }

    @Test
    void anAdoptedStandbyLeaderSkipsTheTimelinesOfOtherMembers() {
        var adopted = run("adopted-standby-leader-needs-a-new-timeline")
                .events(ClusterAdopted.class)
                .getLast();

        assertThat(adopted.timeline()).isEqualTo(new Timeline(1));
        assertThat(adopted.spentTimeline()).contains(new Timeline(3));
    }

    @Test
    void aRestoredJournalStartsNoFailoverBesideASwitchoverInEtcd() {
        var run = run("restored-journal-lacks-a-switchover");

        assertThat(run.events(SwitchoverStarted.class)).hasSize(1);
        assertThat(run.events(FailoverStarted.class)).isEmpty();
    }

    @Test
    void aRemovalEndsAFailover() {
        assertThat(run("cluster-removed-during-a-failover").journal())
                .<Class<?>>extracting(Object::getClass)
                .containsSubsequence(FailoverStarted.class, ClusterRemovalStarted.class, ClusterRemoved.class)
                .doesNotContain(FailoverAbandoned.class, FailoverCompleted.class);
    }

    @Test
    void aPrimaryIsReplacedRightAfterAnAbortedRollback() {
        var run = run("primary-lost-after-an-aborted-rollback");

        assertThat(run.journal())
                .<Class<?>>extracting(Object::getClass)
                .as("the primary is lost before a standby has joined it")
                .containsSequence(MajorUpgradeAdvanced.class, LeaderSuspected.class);
        assertThat(run.result().losses()).isEmpty();
        assertThat(run.longestOutageSeconds()).isLessThan(10);
    }

    @Test
    void aFailoverBesideAStandbyWithoutDataIsRefusedAndHasAnExit() {
        assertThat(run("standby-without-data-cannot-detach").journal())
                .<Class<?>>extracting(Object::getClass)
                .containsSubsequence(FailoverRefused.class, FailoverCompleted.class);
    }

    private static PlanRun run(String name) {
        var run = PlanRun.of(Corpus.named(name).orElseThrow());
        assertThat(run.result().violations()).isEmpty();
        return run;
    }
}
