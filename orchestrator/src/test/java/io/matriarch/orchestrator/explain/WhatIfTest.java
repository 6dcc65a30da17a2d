package io.matriarch.orchestrator.explain;

import static io.matriarch.core.testing.Scene.aCluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.core.testing.Scene;
import io.matriarch.orchestrator.testing.Failures;
import io.matriarch.persistence.serialization.EventJson;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.PolicyDecision;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.protocol.report.PostgresReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WhatIfTest {

    private static WhatIf whatIf(Scene scene, String changes) {
        return Failures.log(Failures.journal(scene))
                .explainLast(scene.now(), Optional.of(Overrides.parse(Scene.CLUSTER, changes)))
                .whatIf()
                .orElseThrow();
    }

    private static DecisionReport last(WhatIf whatIf) {
        return whatIf.decisions().getLast().decision().orElseThrow();
    }

    @Test
    void theFailoverDelayIsRecordedAndCanBeChangedWithinTheRto() {
        var scene = Failures.hostLost(aCluster().withFailoverDelay(15), "0/3008000", "0/3000000");
        Failures.promoted(scene.after(Duration.ofSeconds(5)).react());

        assertThat(Failures.log(Failures.journal(scene))
                        .explainLast(scene.now(), Optional.empty())
                        .phases())
                .extracting(Explanation.Phase::name, Explanation.Phase::description)
                .contains(tuple("wait", "for the primary to return within pg_failover_delay"));
        assertThat(whatIf(scene, "pg_rto=30").result()).isEqualTo("same");
        assertThat(whatIf(scene, "pg_failover_delay=0").summary())
                .endsWith("\"promote pg-test-2\" instead of \"wait\".");
        assertThat(whatIf(scene, "pg_failover_delay=20s").summary())
                .endsWith("\"wait\" instead of \"promote pg-test-2\".");
        assertThat(whatIf(scene, "pg_failover_delay=21").summary()).contains("must be at most 20 s");
        assertThat(whatIf(scene, "pg_rto=15").summary()).contains("must be at most 10 s");
    }

    @Test
    void unchangedSettingsGiveTheRecordedDecisions() {
        var whatIf = whatIf(Failures.failover(), "pg_rpo=1MB,pg_rto=30");

        assertThat(whatIf.decisions())
                .extracting(WhatIf.Rerun::recorded, WhatIf.Rerun::result)
                .containsExactly(tuple("wait", "same"), tuple("promote pg-test-2", "same"));
        assertThat(whatIf.notes()).isEmpty();
    }

    @Test
    void aSmallerRpoRefuses() {
        var whatIf = whatIf(Failures.failover(), "pg_rpo=64KB");

        assertThat(whatIf.summary()).endsWith("would have been \"refuse\" instead of \"promote pg-test-2\".");
        assertThat(last(whatIf).candidates().getFirst().reason())
                .isEqualTo("replication lag of 98304 bytes exceeds pg_rpo (65536 bytes)");
    }

    @Test
    void aLargerRpoEndsARefusal() {
        var refused = Failures.hostLost(aCluster().withRpoBytes(1_024), "0/3008000", "0/3000000");

        assertThat(last(whatIf(refused, "pg_rpo=1MB")).target()).contains("pg-test-2");
    }

    @Test
    void tagsChangeTheChoice() {
        var tie = Failures.hostLost(aCluster(), "0/3008000", "0/3008000");

        assertThat(last(whatIf(Failures.failover(), "pg-test-2.nofailover=true"))
                        .target())
                .contains("pg-test-3");
        assertThat(last(whatIf(Failures.failover(), "pg-test-3.failover_priority=9"))
                        .target())
                .contains("pg-test-2");
        assertThat(last(whatIf(tie, "pg-test-3.tags.failover_priority=9")).target())
                .contains("pg-test-3");
    }

    @Test
    void withoutAPromotableStandbyACrashedPrimaryIsRestarted() {
        var scene = aCluster()
                .postgresCrashes(1, "0/3000200")
                .react()
                .after(Duration.ofMillis(50))
                .standbyAt(2, "0/3000200")
                .react();

        assertThat(whatIf(scene, "pg-test-2.nofailover=true").summary())
                .startsWith("At event")
                .endsWith("\"wait\" instead of \"promote pg-test-2\".");
        assertThat(whatIf(scene, "pg-test-2.nofailover=true,pg-test-3.nofailover=true")
                        .summary())
                .startsWith("No standby could have been promoted")
                .endsWith("\"restart the primary in place\" instead of \"promote pg-test-2\".");
    }

    @Test
    void inQuorumModeNoStandbyIsPromotedThatMayLackACommit() {
        assertThat(last(whatIf(Failures.quorumFailover(), "pg-test-2.nofailover=true"))
                        .target())
                .isEmpty();
    }

    @Test
    void aLongerRtoWaitsLongerForAHungPrimary() {
        var scene = aCluster().hangingAt(1, "0/3000000").react().after(Duration.ofSeconds(11));
        scene.hangingAt(1, "0/3000000")
                .standbyAt(2, "0/3000000")
                .standbyAt(3, "0/3000000")
                .react();

        var whatIf = whatIf(scene, "pg_rto=120s");

        assertThat(whatIf.summary()).endsWith("would have been \"wait\" instead of \"promote pg-test-2\".");
        assertThat(whatIf.notes())
                .singleElement()
                .asString()
                .contains("the lease would have lasted 40 s instead of 10 s");
    }

    @Test
    void anOperatorsCommandIsDecidedAgain() {
        var scene = aCluster().commanded(new ClusterCommand.Switchover(Optional.empty()));

        assertThat(last(whatIf(scene, "pg-test-2.failover_priority=0")).headline())
                .isEqualTo("switch over to pg-test-3");
    }

    @Test
    void theRecordCannotAnswerForAnotherModeOrOtherSynchronousStandbys() {
        assertThat(whatIf(Failures.failover(), "pg_rpo=0").summary()).contains("cannot answer", "ran in async mode");
        assertThat(whatIf(Failures.quorumFailover(), "pg_rpo=1MB").summary())
                .contains("cannot answer", "ran in quorum mode");
        assertThat(whatIf(Failures.quorumFailover(), "pg-test-2.nosync=true").result())
                .isEqualTo("unanswerable");
        assertThat(whatIf(Failures.failover(), "pg-test-9.nofailover=true").summary())
                .contains("pg-test-9 did not belong");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "pg_rpo",
                "pg_rpo=-1",
                "pg_rto=8",
                "pg_rto=2h",
                "pg_port=1",
                "other-2.nofailover=true",
                "pg-test-2.nofailover=yes",
                "pg-test-2.failover_priority=1001"
            })
    void refusesWhatIsNoSetting(String text) {
        assertThatThrownBy(() -> Overrides.parse(Scene.CLUSTER, text)).isInstanceOf(IllegalArgumentException.class);
    }

    /** The file is what journals hold. It is never edited. */
    @Test
    void decisionsInAJournalStayReadableAndReproducible() throws IOException {
        var lines = Files.readAllLines(Path.of("src/test/resources/recorded-decisions.jsonl"));

        assertThat(lines).isNotEmpty().allSatisfy(line -> {
            var event = EventJson.read(new ObjectMapper().readTree(line));
            var inputs = ((PolicyDecision) event).inputs().orElseThrow();
            assertThat(PolicyOutcome.of(event))
                    .get()
                    .matches(recorded -> PolicyRun.on(inputs, event.at()).actsLike(recorded));
        });
    }

    @Test
    void constantsThatJournalsHoldKeepTheirNames() {
        assertThat(Stream.of(
                                AgentReport.HealthCondition.values(),
                                PostgresReport.ServerState.values(),
                                PostgresReport.ServerRole.values(),
                                HostProbe.Result.values())
                        .flatMap(Stream::of)
                        .map(Object::toString))
                .contains(
                        ("COMMITS_HANG COMMITS_WAIT REPLAY_STANDS_STILL WAL_DISK_FULL DATA_DISK_FULL CONNECTIONS_EXHAUSTED DISK_NEARLY_FULL "
                                        + "FAR_BEHIND OUT_OF_REACH_OF_ETCD WITHOUT_ETCD COMMITS_HELD LAG_ON_RECORD UNKNOWN ABSENT INITIALIZING CLONING REWINDING "
                                        + "STOPPED CRASHED STARTING RUNNING STOPPING PRIMARY STANDBY ACCEPTED REFUSED NO_ANSWER")
                                .split(" "));
    }
}
