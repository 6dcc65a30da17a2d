package io.matriarch.orchestrator.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.orchestrator.testing.Failures;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class UpgradeIncidentTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final ClusterCommand ROLLBACK = new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(false));

    private final ModelCluster cluster = ModelCluster.managed(true)
            .commanded(new ClusterCommand.UpgradeMajor(
                    new UpgradeRequest.Start(18, Optional.empty(), false, false, false, UpgradeConsent.NONE)))
            .runFor(MINUTE);

    private Sla sla() {
        return Failures.log(cluster.journal())
                .sla(Instant.EPOCH, Instant.MAX, cluster.live().at());
    }

    @Test
    void anUpgradeAndItsRollbackAreOutagesAndTheRollbackALoss() {
        cluster.commanded(ROLLBACK).runFor(MINUTE);

        assertThat(sla().incidents()).extracting(Incident::outcome).containsExactly("upgraded", "rolled-back");
        assertThat(sla().incidents())
                .allMatch(incident ->
                        incident.outage().confirmed() && incident.outage().seconds() > 0);
        assertThat(sla().incidents().getLast().loss().text()).startsWith("all writes since the upgrade (at most");
        assertThat(sla().rpoBreaches()).isEqualTo(1);
    }

    @Test
    void aCancelledRollbackLosesNothing() {
        cluster.commanded(ROLLBACK).lose(3).runFor(MINUTE);

        assertThat(sla().incidents()).extracting(Incident::outcome).containsExactly("upgraded", "aborted");
        assertThat(sla().rpoBreaches()).isZero();
    }

    @Test
    void aRollbackThatEndsAFailureIsALossToo() {
        cluster.lose(1).lose(2).runFor(MINUTE).commanded(ROLLBACK).runFor(MINUTE);
        cluster.commanded(new ClusterCommand.Abort(Optional.empty(), true)).runFor(MINUTE);

        assertThat(sla().incidents().getLast().summary())
                .isEqualTo("failure of pg-test-1 ended in a rollback to pg-test-3");
        assertThat(sla().rpoBreaches()).isEqualTo(1);
    }

    @Test
    void commitsThatWaitForTheFallbackAreAnUnplannedOutage() {
        cluster.lose(2)
                .runFor(MINUTE)
                .commanded(new ClusterCommand.UpgradeMajor(new UpgradeRequest.Confirm()))
                .runFor(MINUTE);

        assertThat(sla().incidents()).extracting(Incident::kind).containsExactly("upgrade", "commit-wait");
        assertThat(sla().unplannedSeconds()).isBetween(55.0, 75.0);
    }
}
