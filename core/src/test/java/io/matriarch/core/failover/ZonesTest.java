package io.matriarch.core.failover;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static io.matriarch.core.testing.Scene.instance;
import static io.matriarch.protocol.spec.CrossZoneSync.OFF;
import static io.matriarch.protocol.spec.CrossZoneSync.PREFER;
import static io.matriarch.protocol.spec.CrossZoneSync.REQUIRE;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.InstanceEvents.InstanceRedeclared;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.spec.CrossZoneSync;
import io.matriarch.protocol.spec.ZonePolicy;
import io.matriarch.protocol.state.Zones;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** pg-test-1 is the primary; the zones of the three instances are given as a word such as {@code aab}. */
class ZonesTest {

    private static Scene in(String zones, CrossZoneSync sync, String preferred, Scene scene) {
        for (var seq = 1; seq <= zones.length(); seq++) {
            var spec = scene.state().instance(instance(seq)).orElseThrow().spec();
            scene.happened(new InstanceRedeclared(spec.inZone(zones.substring(seq - 1, seq)), scene.now()));
        }
        var policy = new ZonePolicy(sync, Optional.of(preferred).filter(zone -> !zone.isEmpty()));
        return scene.happened(
                new ClusterReconfigured(policy.declaredIn(scene.state().settings()), scene.now()));
    }

    /** With the set that the policy chooses recorded in etcd. */
    private static Scene settled(String zones, CrossZoneSync sync, String preferred) {
        var scene = in(zones, sync, preferred, aQuorumCluster()).react();
        return scene.recorded(StandbyRecord.settled(new Epoch(1), scene.state().standbys()), 8);
    }

    private static StandbySet set(int... members) {
        return StandbySet.of(IntStream.of(members).mapToObj(Scene::instance).toList());
    }

    private static Scene longWithout(int lost, int streaming, Scene scene) {
        return scene.hostVanishes(lost)
                .after(Duration.ofSeconds(30))
                .standbyAt(streaming, "0/3000000")
                .primaryAt(1, "0/3000000")
                .streamedFromBy(1, streaming)
                .react();
    }

    private static Scene detaching(Scene scene) {
        return scene.hostVanishes(1)
                .after(Duration.ofSeconds(2))
                .cutOffStandbyAt(2, "0/3000500")
                .cutOffStandbyAt(3, "0/3000500")
                .react();
    }

    private static FailoverStarted failover(Scene scene) {
        return (FailoverStarted) scene.react().recorded().getLast();
    }

    @Test
    void onlyStandbysOfOtherZonesAreSynchronous() {
        var scene = settled("aab", REQUIRE, "");

        assertThat(scene.state().standbys()).isEqualTo(set(3));
        assertThat(((StandbySetChosen) scene.recorded().getLast()).reason())
                .isEqualTo("pg-test-2 is in the primary's zone");
        assertThat(settled("aab", PREFER, "").state().standbys()).isEqualTo(set(3));
        assertThat(settled("abc", REQUIRE, "").state().standbys()).isEqualTo(set(2, 3));
        assertThat(settled("aab", OFF, "").state().standbys()).isEqualTo(set(2, 3));
    }

    @Test
    void withoutAStandbyInAnotherZoneRequireWaitsAndPreferFallsBack() {
        var waiting = longWithout(3, 2, settled("aab", REQUIRE, ""));
        assertThat(waiting.state().standbys()).isEqualTo(set(3));
        assertThat(in("aab", PREFER, "", waiting).react().state().standbys()).isEqualTo(set(2));

        var fallen = longWithout(3, 2, settled("aab", PREFER, ""));
        assertThat(fallen.state().standbys()).isEqualTo(set(2));

        fallen.attached(3).standbyAt(3, "0/3000000").primaryAt(1, "0/3000000").react();
        assertThat(fallen.state().standbys()).isEqualTo(set(3));
    }

    @Test
    void requireTakesEffectEvenWhileTheOtherZoneIsDown() {
        var scene = in("aab", REQUIRE, "", longWithout(3, 2, aQuorumCluster())).react();

        assertThat(scene.state().standbys()).isEqualTo(set(3));
    }

    @Test
    void theSetIsNotEmptyWhenNoOtherZoneIsDeclaredAnyMore() {
        var scene = settled("aaa", REQUIRE, "");

        assertThat(scene.state().standbys()).isEqualTo(set(2, 3));
        assertThat(scene.state().standbysAfterPromotionOf(instance(2))).isEqualTo(set(3));
    }

    @Test
    void theLastStandbyIsPromotedAfterTheLossOfThePrimarysZone() {
        var scene = settled("aab", REQUIRE, "")
                .hostVanishes(1)
                .hostVanishes(2)
                .after(Duration.ofSeconds(2))
                .cutOffStandbyAt(3, "0/3000500")
                .react();

        var started = failover(scene.detachedAt(3, "0/3000500"));

        assertThat(started.to()).isEqualTo(instance(3));
        assertThat(started.standbys()).contains(set(1, 2));
    }

    @Test
    void aNewPrimaryBeginsWithStandbysOutsideItsOwnZone() {
        var required = failover(detaching(settled("abb", REQUIRE, ""))
                .detachedAt(2, "0/3000500")
                .detachedAt(3, "0/3000500"));
        var preferred = failover(
                detaching(settled("abb", PREFER, "")).detachedAt(2, "0/3000500").detachedAt(3, "0/3000500"));

        assertThat(required.standbys()).contains(set(1));
        assertThat(preferred.standbys()).contains(set(3));
        var state = settled("abb", REQUIRE, "").state();
        assertThat(state.standbysAfterPromotionOf(instance(2)))
                .as("in a forced failover")
                .isEqualTo(set(1));
        assertThat(Zones.of(state).afterSwitchover(instance(1), instance(2))).isEqualTo(set(1));
    }

    @Test
    void thePreferredZoneWinsATieAndNeverBeatsMoreWal() {
        assertThat(asyncSuccessor("0/3000500", "0/3000500")).isEqualTo(instance(3));
        assertThat(asyncSuccessor("0/3000501", "0/3000500")).isEqualTo(instance(2));

        var tie = detaching(settled("abc", OFF, "c")).detachedAt(2, "0/3000500").detachedAt(3, "0/3000500");
        var behind =
                detaching(settled("abc", OFF, "c")).detachedAt(2, "0/3000501").detachedAt(3, "0/3000500");
        assertThat(failover(tie).to()).isEqualTo(instance(3));
        assertThat(failover(behind).to()).isEqualTo(instance(2));
    }

    private static InstanceId asyncSuccessor(String second, String third) {
        var scene = in("abc", OFF, "c", aCluster())
                .hostVanishes(1)
                .after(Duration.ofSeconds(10))
                .react()
                .leaseRunsOut()
                .after(Duration.ofMillis(10))
                .cutOffStandbyAt(2, second)
                .cutOffStandbyAt(3, third);
        return failover(scene).to();
    }

    @Test
    void aSwitchoverTakesThePreferredZoneEvenIfItIsALittleBehind() {
        var scene = in("abc", OFF, "c", aCluster())
                .primaryAt(1, "0/3000100")
                .standbyAt(2, "0/3000100")
                .commanded(new ClusterCommand.Switchover(Optional.empty()));

        assertThat(((SwitchoverStarted) scene.recorded().getLast()).to()).isEqualTo(instance(3));
    }

    @Test
    void aFailoverWaitsBrieflyForThePreferredStandbyToDetach() {
        var scene = detaching(
                        settled("aab", REQUIRE, "a").after(Duration.ofMillis(1)).streamed(2))
                .detachedAt(3, "0/3000500")
                .react();
        assertThat(scene.recorded()).last().isInstanceOf(RevocationStarted.class);
        assertThat(failover(scene.detachedAt(2, "0/3000500")).to()).isEqualTo(instance(2));

        var late = detaching(
                        settled("aab", REQUIRE, "a").after(Duration.ofMillis(1)).streamed(2))
                .detachedAt(3, "0/3000500");
        assertThat(failover(late.after(Duration.ofMillis(500))).to()).isEqualTo(instance(3));
    }

    @Test
    void afterACrashThePreferredStandbyNeedNotBeSynchronous() {
        var scene = detaching(
                        settled("aab", REQUIRE, "a").after(Duration.ofMillis(1)).streamed(2))
                .attached(1)
                .detachedLeaderAt(1, "0/3000500")
                .detachedAt(2, "0/3000500")
                .detachedAt(3, "0/3000500");

        assertThat(failover(scene).to()).isEqualTo(instance(2));
    }
}
