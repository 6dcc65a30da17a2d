package io.matriarch.core.leadership;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When agents may be told of a failover that an orchestrator has recovered from its journal. */
class ChangeProgressTest {

    private static final Instant RECOVERED = Instant.parse("2026-01-01T00:01:00Z");
    private static final Instant A_MOMENT_LATER = RECOVERED.plusMillis(100);

    private final Scene scene = aCluster()
            .postgresCrashes(1, "0/3000500")
            .after(Duration.ofMillis(50))
            .cutOffStandbyAt(2, "0/3000500")
            .react();
    private Observations observed = Observations.none(RECOVERED);

    /** The candidate is 2; 3 is promotable too. */
    @BeforeEach
    void theOtherCandidateIsHeard() {
        heard(3, scene.unawareStandbyAt(3, "0/3000500"));
    }

    @Test
    void nobodyIsToldBeforeTheLeaderWasHeard() {
        assertThat(mayBeTold(A_MOMENT_LATER)).isFalse();
        etcdSays(new LeaderKey.Held(instance(1).value(), new Epoch(1), 7, Optional.empty()));
        assertThat(mayBeTold(A_MOMENT_LATER)).isFalse();
    }

    @Test
    void allAreToldOnceTheLeaderSaysThatItIsDown() {
        etcdSays(new LeaderKey.Held(instance(1).value(), new Epoch(1), 7, Optional.empty()));
        heard(scene.downAt(1, "0/3000500"));
        assertThat(mayBeTold(A_MOMENT_LATER)).isTrue();
    }

    @Test
    void nobodyIsToldOfAFailoverWhoseLeaderIsBack() {
        etcdSays(new LeaderKey.Held(instance(1).value(), new Epoch(1), 7, Optional.empty()));
        heard(scene.backAt(1, "0/3000500"));
        assertThat(mayBeTold(A_MOMENT_LATER)).isFalse();
    }

    @Test
    void allAreToldWhenTheLeaderDoesNotHoldTheKeyAnyMore() {
        etcdSays(new LeaderKey.Absent(new Epoch(1), 8));
        assertThat(mayBeTold(A_MOMENT_LATER)).isTrue();
    }

    @Test
    void whoIsNotHeardIsNotWaitedForForLong() {
        assertThat(mayBeTold(RECOVERED.plusSeconds(2))).isTrue();
    }

    @Test
    void nobodyIsToldBeforeWhoCouldLeadInsteadWasHeard() {
        observed = Observations.none(RECOVERED);
        etcdSays(new LeaderKey.Absent(new Epoch(1), 8));
        assertThat(mayBeTold(A_MOMENT_LATER)).isFalse();
        assertThat(mayBeTold(RECOVERED.plusSeconds(2))).isTrue();
    }

    @Test
    void aFailoverIsGivenUpWhenTheLeaderHasLedOnAndAnotherHasMoreOfThat() {
        assertThat(found("0/3000500", "0/3000900"))
                .first(type(FailoverAbandoned.class))
                .extracting(FailoverAbandoned::reason)
                .isEqualTo("pg-test-3 now has more WAL than the chosen candidate pg-test-2");
    }

    @Test
    void whoWasChosenIsAskedAgainBeforeItIsGivenUpForWhatItSaidBefore() {
        etcdSays(new LeaderKey.Absent(new Epoch(1), 8));
        heard(2, scene.unawareStandbyAt(2, "0/3000500"), A_MOMENT_LATER.minusMillis(1));
        heard(3, scene.unawareStandbyAt(3, "0/3000900"), A_MOMENT_LATER);
        assertThat(judged(A_MOMENT_LATER)).isEmpty();
        assertThat(mayBeTold(A_MOMENT_LATER)).isFalse();

        heard(2, scene.unawareStandbyAt(2, "0/3000900"), A_MOMENT_LATER);
        assertThat(judged(A_MOMENT_LATER)).isEmpty();
        assertThat(mayBeTold(A_MOMENT_LATER)).isTrue();
    }

    @Test
    void whoWasChosenIsGivenUpForWhatItSaidBeforeWhenItSaysNothingElseForLong() {
        heard(2, scene.unawareStandbyAt(2, "0/3000500"), A_MOMENT_LATER.minusMillis(1));
        heard(3, scene.unawareStandbyAt(3, "0/3000900"), A_MOMENT_LATER);
        assertThat(judged(RECOVERED.plusSeconds(2))).first().isInstanceOf(FailoverAbandoned.class);
    }

    @Test
    void aFailoverIsGivenUpWhenTheLeaderHasLedOnSinceUnheard() {
        etcdSays(new LeaderKey.Absent(new Epoch(1), 9).withAffirmedAt(9));
        assertThat(judged(A_MOMENT_LATER))
                .first(type(FailoverAbandoned.class))
                .extracting(FailoverAbandoned::reason)
                .isEqualTo("pg-test-1 has restarted in the meantime and may have accepted writes");
    }

    @Test
    void aFailoverGoesOnWhenTheLeaderHasNotLedOnOrStandsStillAgain() {
        etcdSays(new LeaderKey.Absent(new Epoch(1), 9));
        assertThat(judged(A_MOMENT_LATER)).isEmpty();
        etcdSays(new LeaderKey.Absent(new Epoch(1), 9).withAffirmedAt(9));
        heard(scene.downAt(1, "0/3000500"));
        assertThat(judged(A_MOMENT_LATER)).isEmpty();
    }

    @Test
    void aFailoverGoesOnWhenNobodyHasMore() {
        assertThat(found("0/3000500", "0/3000500")).isEmpty();
    }

    @Test
    void aFailoverIsGivenUpWhenTheLeaderHasLedOnAndItsOwnDiskHasThat() {
        scene.downAt(1, "0/3000900");
        assertThat(found("0/3000500", "0/3000500")).first().isInstanceOf(FailoverAbandoned.class);
    }

    @Test
    void whoDecidesAFailoverDoesNotThinkBetterOfItBecauseAnotherHasMoreByThen() {
        var reaction = ChangeProgress.of(
                        scene.state(),
                        scene.unawareStandbyAt(2, "0/3000500")
                                .unawareStandbyAt(3, "0/3000900")
                                .observed(),
                        scene.now(),
                        scene.state().change().orElseThrow())
                .react();
        assertThat(reaction.events()).isEmpty();
    }

    /** What an orchestrator makes of the failover that it finds. */
    private List<ClusterEvent> found(String chosenAt, String otherAt) {
        heard(1, scene);
        heard(2, scene.unawareStandbyAt(2, chosenAt));
        heard(3, scene.unawareStandbyAt(3, otherAt));
        return judged(A_MOMENT_LATER);
    }

    private List<ClusterEvent> judged(Instant now) {
        return ChangeProgress.of(
                        scene.state(), observed, now, scene.state().change().orElseThrow())
                .react()
                .events();
    }

    private void etcdSays(LeaderKey key) {
        observed = observed.keySeen(key, RECOVERED);
    }

    private void heard(Scene now) {
        heard(1, now);
    }

    private void heard(int seq, Scene now) {
        heard(seq, now, A_MOMENT_LATER);
    }

    private void heard(int seq, Scene now, Instant at) {
        var report = now.observed().node(instance(seq)).report().orElseThrow();
        observed = observed.with(instance(seq), node -> node.attached(RECOVERED).reported(report, at));
    }

    private boolean mayBeTold(Instant now) {
        return ChangeProgress.maySendAssignments(scene.state(), observed, now);
    }
}
