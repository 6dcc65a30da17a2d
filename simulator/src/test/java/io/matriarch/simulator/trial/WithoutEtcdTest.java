package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.corpus.Corpus;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** etcd is gone for most of a minute, for the whole cluster or for its primary. */
class WithoutEtcdTest {

    private final List<Long> failovers = new ArrayList<>();
    private final List<String> ailments = new ArrayList<>();
    private long etcdBackNanos;
    private boolean demoted;

    @Test
    void writesGoOnAndNobodyIsPromoted() {
        var result = run("etcd-away");
        assertThat(result.violations()).isEmpty();
        assertThat(result.outages()).isEmpty();
        assertThat(failovers).isEmpty();
        assertThat(ailments)
                .containsExactlyInAnyOrder(
                        HealthCondition.WITHOUT_ETCD.words(),
                        HealthCondition.OUT_OF_REACH_OF_ETCD.words(),
                        HealthCondition.OUT_OF_REACH_OF_ETCD.words());
    }

    @Test
    void nobodyIsPromotedForADeadLeaderBeforeEtcdIsBack() {
        var result = run("etcd-away-and-leader-dies");
        assertThat(result.violations()).isEmpty();
        assertThat(failovers).hasSize(1).first().satisfies(at -> assertThat(at).isGreaterThan(etcdBackNanos));
        assertThat(result.outages())
                .hasSize(1)
                .first()
                .satisfies(
                        outage -> assertThat(outage.total()).isBetween(Duration.ofSeconds(16), Duration.ofSeconds(40)));
    }

    /** The leader has to stop for a moment, when there is neither etcd nor an orchestrator. */
    @Test
    void writesDoNotWaitForEtcdWhenAnotherOrchestratorFindsQuorumModeJustLeft() {
        assertThat(run("async-declared-and-orchestrator-replaced").outages())
                .singleElement()
                .satisfies(outage -> assertThat(outage.total()).isLessThan(Duration.ofSeconds(3)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "switchover-from-a-quorum-primary-without-etcd",
                "switchover-from-a-primary-in-failsafe-mode",
                "lease-nearly-over-before-a-switchover",
                "lease-ends-in-a-switchover",
                "etcd-lost-before-the-demotion"
            })
    void aSwitchoverDoesNotStopAPrimaryWithoutEtcd(String plan) {
        var result = run(plan);
        assertThat(result.violations()).isEmpty();
        assertThat(demoted).isFalse();
        assertThat(result.outages()).isEmpty();
    }

    private TrialResult run(String name) {
        var plan = Corpus.named(name).orElseThrow();
        try (var trial = new Trial(AkkaRuntime.create())) {
            var settings = TrialSettings.defaults(Calibration.shipped()).of(plan);
            return trial.run(settings, plan.plan(), plan.seed().orElseThrow(), History.Precision.MOMENTS, this::heard);
        }
    }

    private void heard(long atNanos, TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.EventPersisted(var _, var _, var _, FailoverStarted _) -> failovers.add(atNanos);
            case TraceEvent.EventPersisted(var _, var _, var _, SwitchoverPrepared _) -> demoted = true;
            case TraceEvent.EventPersisted(var _, var _, var _, InstanceHealthChanged health) ->
                health.ailment().ifPresent(ailments::add);
            case TraceEvent.FaultEnded ended
            when ended.fault().fault().word().startsWith("etcd") -> etcdBackNanos = atNanos;
            default -> {}
        }
    }
}
