package io.matriarch.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.cluster.PlannedDecision;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.core.plan.Planner;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteReport;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.protocol.wal.Destruction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class CommandDestructionsTest {

    private static final NodeAddress PEER = new NodeAddress("10.9.0.1");

    private final ModelCluster cluster = ModelCluster.managed(true);

    private static UpgradeRequest to18(boolean rehearsal) {
        return new UpgradeRequest.Start(18, Optional.empty(), false, rehearsal, false, UpgradeConsent.NONE);
    }

    private static Optional<List<Destruction>> destroys(
            DecisionContext before, ClusterCommand command, Decision decision) {
        var plan = Planner.of(ClusterDecider.RULES, before, command, ((Decision.Accepted) decision).events());
        return ((CommandAnswer.Accepted)
                        new PlannedDecision(CommandRequest.of(command), decision, Optional.of(plan), Optional.empty())
                                .preview(0))
                .destroys();
    }

    private Optional<List<Destruction>> destroys(ClusterCommand command) {
        var live = cluster.live();
        var before = DecisionContext.preview(cluster.state(), RecordedObservations.restore(live.observed()), live.at());
        return destroys(before, command, cluster.copy().send(command));
    }

    private static List<String> destroys(Scene scene, SiteRequest request) {
        var command = new ClusterCommand.Site(request, true);
        var before = DecisionContext.preview(scene.state(), scene.observed(), scene.now());
        return lines(destroys(before, command, scene.decide(command)).orElseThrow());
    }

    private static List<String> lines(List<Destruction> all) {
        return all.stream().map(one -> one.kind() + " " + one.what()).toList();
    }

    @Test
    void aRestartDestroysNothingAndOnlyADryRunSaysSo() {
        var restart = new Maintenance.RollingRestart(RestartScope.ALL);

        assertThat(destroys(new ClusterCommand.Maintain(restart, Optional.empty(), true)))
                .contains(List.of());
        assertThat(destroys(new ClusterCommand.Maintain(restart))).isEmpty();
    }

    @Test
    void aRehearsalNamesTheOldDataDirectoriesExceptTheFallbacks() {
        assertThat(lines(destroys(new ClusterCommand.UpgradeMajor(to18(true))).orElseThrow()))
                .hasSize(2)
                .allMatch(line -> line.startsWith("DATA_DIRECTORY"))
                .noneMatch(line -> line.contains("pg-test-3"));
    }

    @Test
    void aConfirmationDeletesEveryOldDirectoryAndARollbackLosesTheWritesSince() {
        cluster.commanded(new ClusterCommand.UpgradeMajor(to18(false))).runFor(Duration.ofMinutes(1));

        assertThat(lines(destroys(new ClusterCommand.UpgradeMajor(new UpgradeRequest.Confirm(), true))
                        .orElseThrow()))
                .hasSize(3)
                .allMatch(line -> line.contains("is deleted"));
        assertThat(lines(destroys(new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(false), true))
                        .orElseThrow()))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("WAL all writes since the upgrade"),
                        line -> assertThat(line).contains("PostgreSQL 18 on pg-test-1"),
                        line -> assertThat(line).contains("PostgreSQL 18 on pg-test-2"));
    }

    @Test
    void cancellingAnUpgradeBeforeTheNewVersionStartsDestroysNothing() {
        cluster.commanded(new ClusterCommand.UpgradeMajor(to18(false)));

        assertThat(destroys(new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(false), true)))
                .contains(List.of());
    }

    @Test
    void aForcedPromotionAndARejoinGiveUpWal() {
        var settings = Scene.declaration()
                .settings()
                .withNamed(new TreeMap<>(Map.of("pg_site_peer", "pg-east", "pg_site_hosts", PEER.value())));
        var scene = Scene.aStandbyClusterOf(new UpstreamSpec(PEER, 5432), settings)
                .withSite(
                        1,
                        new SiteReport(
                                SiteRecord.of(0, SiteRole.STANDBY),
                                List.of(),
                                List.of(PEER + ": timed out"),
                                Optional.empty(),
                                Optional.empty(),
                                false));

        assertThat(destroys(scene, new SiteRequest.Promote(Optional.empty(), SiteRequest.Force.WITHOUT_PRIMARY)))
                .singleElement()
                .asString()
                .startsWith("WAL all that pg-east has committed after");

        scene.happened(new SiteRoleChanged(SiteRecord.of(5, SiteRole.FENCED), Optional.empty(), "", scene.now()));

        assertThat(destroys(scene, new SiteRequest.Rejoin()))
                .containsExactly("WAL the commits that pg-east lacks; their WAL goes to quarantine");
    }
}
