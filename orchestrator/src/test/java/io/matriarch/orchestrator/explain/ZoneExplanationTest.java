package io.matriarch.orchestrator.explain;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.testing.Scene;
import io.matriarch.orchestrator.risk.Risk;
import io.matriarch.orchestrator.risk.RiskAssessment;
import io.matriarch.orchestrator.testing.Failures;
import io.matriarch.protocol.event.InstanceEvents.InstanceRedeclared;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.spec.CrossZoneSync;
import io.matriarch.protocol.spec.ZonePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Zones in {@code risk} and in the what-if of {@code explain}. */
class ZoneExplanationTest {

    private static Scene in(String zones, ZonePolicy policy, Scene scene) {
        for (var seq = 1; seq <= zones.length(); seq++) {
            var spec = scene.state().instance(Scene.instance(seq)).orElseThrow().spec();
            scene.happened(new InstanceRedeclared(spec.inZone(zones.substring(seq - 1, seq)), scene.now()));
        }
        return scene.happened(
                new ClusterReconfigured(policy.declaredIn(scene.state().settings()), scene.now()));
    }

    private static Scene quorum(String zones, CrossZoneSync sync) {
        return recorded(in(zones, new ZonePolicy(sync, Optional.empty()), aQuorumCluster()));
    }

    private static Scene recorded(Scene scene) {
        return scene.react()
                .recorded(StandbyRecord.settled(new Epoch(1), scene.state().standbys()), 8);
    }

    private static Risk risk(Scene scene) {
        var live = LiveInputs.of(scene.state(), scene.observed(), scene.now(), Optional.empty());
        return RiskAssessment.of(new ClusterView(
                KeptDefaults.in(scene.state()), 9, List.of(), new TreeMap<>(), new TreeMap<>(), Optional.of(live)));
    }

    private static List<String> findings(Scene scene) {
        return risk(scene).findings().stream()
                .map(finding -> finding.severity() + " " + finding.code())
                .toList();
    }

    private static WhatIf whatIf(Scene scene, String changes) {
        return Failures.log(Failures.journal(scene))
                .explainLast(scene.now(), Optional.of(Overrides.parse(Scene.CLUSTER, changes)))
                .whatIf()
                .orElseThrow();
    }

    @Test
    void riskTellsWhatTheLossOfThePrimarysZoneWouldDo() {
        assertThat(findings(quorum("abc", CrossZoneSync.REQUIRE))).isEmpty();
        assertThat(findings(quorum("aaa", CrossZoneSync.OFF))).isEmpty();
        assertThat(findings(in("aab", ZonePolicy.NONE, aCluster()))).isEmpty();
        assertThat(findings(quorum("aab", CrossZoneSync.OFF))).containsExactly("warning zone-loss-blocks-failover");
        assertThat(findings(quorum("aab", CrossZoneSync.REQUIRE))).containsExactly("warning zone-loss-blocks-writes");
        assertThat(findings(quorum("abb", CrossZoneSync.PREFER))).isEmpty();
    }

    @Test
    void riskTellsWhenNoStandbyOfAnotherZoneIsLeft() {
        assertThat(findings(quorum("aab", CrossZoneSync.REQUIRE).hostVanishes(3)))
                .contains("critical no-standby-in-other-zone");

        var fallen = quorum("aab", CrossZoneSync.PREFER)
                .hostVanishes(3)
                .after(Duration.ofSeconds(30))
                .standbyAt(2, "0/3000000")
                .primaryAt(1, "0/3000000")
                .streamedFromBy(1, 2);
        assertThat(findings(recorded(fallen))).contains("warning no-standby-in-other-zone");
    }

    @Test
    void riskNamesTheSuccessorInThePreferredZone() {
        var policy = new ZonePolicy(CrossZoneSync.OFF, Optional.of("c"));

        assertThat(risk(in("abc", policy, aCluster())).successor()).contains("pg-test-3");
        assertThat(risk(in("abc", policy, aQuorumCluster())).successor()).contains("pg-test-3");
    }

    @Test
    void aWhatIfRepeatsTheRecordedPreferenceAndCanChangeIt() {
        var policy = new ZonePolicy(CrossZoneSync.OFF, Optional.of("c"));
        var tie = Failures.hostLost(in("abc", policy, aCluster()), "0/3008000", "0/3008000");
        var other = "would have been \"promote pg-test-2\" instead of \"promote pg-test-3\".";

        assertThat(whatIf(tie, "pg-test-3.nosync=true").result()).isEqualTo("same");
        assertThat(whatIf(tie, "pg_preferred_zone=b").summary()).endsWith(other);
        assertThat(whatIf(tie, "pg_preferred_zone=").summary()).endsWith(other);
        assertThat(whatIf(tie, "pg-test-2.zone=c").summary()).endsWith(other);
        assertThat(whatIf(tie, "pg-test-7.zone=c").summary()).contains("pg-test-7 did not belong to the cluster");
    }

    @Test
    void aWhatIfCannotTellWhatOtherSynchronousStandbysWouldHaveHad() {
        assertThat(whatIf(Failures.quorumFailover(), "pg_cross_zone_sync=require")
                        .result())
                .isEqualTo("unanswerable");
        assertThatThrownBy(() -> Overrides.parse(Scene.CLUSTER, "pg_cross_zone_sync=yes"))
                .hasMessage("pg_cross_zone_sync must be off, prefer or require");
    }
}
