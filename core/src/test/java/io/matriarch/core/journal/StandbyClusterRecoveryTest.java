package io.matriarch.core.journal;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.plan.Planner;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.LastLeader;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class StandbyClusterRecoveryTest extends OutdatedJournal {

    private static final UpstreamSpec UPSTREAM = new UpstreamSpec(new NodeAddress("10.20.0.1"), 5432);

    @Test
    void aStandbyClusterWhoseInventoryLacksTheUpstreamWaitsForIt() {
        findAStandbyClusterWithoutItsUpstream();

        assertThat(recorded).noneMatch(ClusterAdopted.class::isInstance);
        assertThat(note(1)).contains("declare its pg_upstream", "matriarch failover pg-test --force");

        apply(withUpstream());

        assertThat(adoption().upstream()).contains(UPSTREAM);
        assertThat(adoption().epoch()).isEqualTo(FOURTH);
    }

    @Test
    void aStandbyClusterWithoutAnUpstreamIsPromotedByForceInANewEpoch() {
        findAStandbyClusterWithoutItsUpstream();

        accept(new ClusterCommand.Failover(Optional.empty(), true));

        assertThat(adoption().leader()).isEqualTo(instance(2));
        assertThat(adoption().upstream()).isEmpty();
        assertThat(adoption().epoch()).isEqualTo(new Epoch(104));
    }

    @Test
    void anOldJournalDoesNotPromoteAClusterThatHasBecomeAStandbySince() {
        oldJournal();
        findStandbys();

        assertThat(recorded).noneMatch(ClusterAdopted.class::isInstance);
        assertThat(note(1)).contains("use a newer or an empty journal");

        accept(new ClusterCommand.Failover(Optional.empty(), true));

        assertThat(adoption().epoch()).isEqualTo(FOURTH.next());
    }

    @Test
    void theWaitForALostStandbyLeaderSaysThatForcePromotes() {
        var last = new LastLeader(
                instance(2), FOURTH, false, Optional.empty(), DiscardableWal.nothing(SYSTEM), Optional.empty());
        apply(Scene.declaration());
        etcd(released(2));
        stopped(1, 4, "0/5000000", Optional.of(last));
        stopped(3, 4, "0/5000000", Optional.of(last));
        after(Duration.ofHours(1));

        assertThat(JournalRecovery.obstacle(state, observed, now).orElseThrow())
                .contains("it is a standby cluster", "--force` promotes it");
    }

    @Test
    void anOldJournalOfAStandbyClusterAdoptsItAsPromotedAlthoughItsPrimaryIsDown() {
        state = Scene.aStandbyClusterOf(UPSTREAM).state();
        etcd(released(2));
        stopped(1, 4, "0/5000000", remembers(2, 4));
        stopped(3, 4, "0/5000000", remembers(2, 4));
        after(Duration.ofSeconds(10));

        assertThat(adoption().upstream()).isEmpty();
    }

    @Test
    void aJournalFromBeforeItBecameAStandbyAsksForAnotherJournalAndNotForADeletion() {
        oldJournal();
        hostsHave(1, 2, 3);
        report(2, FOURTH, ServerRole.STANDBY, 4);

        assertThat(refusal(new ClusterCommand.Apply(withUpstream())))
                .contains("use a newer or an empty journal")
                .doesNotContain("--delete-data");
    }

    @Test
    void thePlanAndTheExitOfForceSayThatItPromotes() {
        findAStandbyClusterWithoutItsUpstream();
        var force = new ClusterCommand.Failover(Optional.empty(), true);
        var context = new DecisionContext(state, observed, now, () -> new OperationId("command"));

        var plan = Planner.of(ClusterDecider.RULES, context, force, ((Decision.Accepted) decide(force)).events());

        assertThat(plan.steps()).anyMatch(step -> step.startsWith("promote this standby cluster"));
        assertThat(plan.harms()).anyMatch(harm -> harm.sentence().contains("any commit of the upstream"));
        assertThat(OutdatedJournalOperation.in(context).flatMap(operation -> operation.otherExits().stream()))
                .singleElement()
                .matches(exit -> exit.loses().contains("promotes this standby cluster"));
    }

    @Test
    void forceDoesNotPromoteAnotherMemberThanItsCandidate() {
        oldJournal();
        findStandbys();

        assertThat(refusal(new ClusterCommand.Failover(Optional.of(instance(3)), true)))
                .contains("With --force and no --candidate, pg-test-2 leads");

        accept(new ClusterCommand.Failover(Optional.of(instance(2)), true));

        assertThat(adoption().leader()).isEqualTo(instance(2));
    }

    private String refusal(ClusterCommand command) {
        return ((Decision.Refused) decide(command)).refusal().sentence();
    }

    private static ClusterSpec withUpstream() {
        var declared = Scene.declaration();
        var settings = declared.settings();
        return new ClusterSpec(
                declared.name(),
                settings.withInterior(settings.databaseSettings().from(UPSTREAM)),
                declared.instances());
    }

    private void findAStandbyClusterWithoutItsUpstream() {
        apply(Scene.declaration());
        findStandbys();
    }

    private void findStandbys() {
        var last = new LastLeader(
                instance(2), FOURTH, false, Optional.empty(), DiscardableWal.nothing(SYSTEM), Optional.empty());
        etcd(held(2, FOURTH));
        IntStream.rangeClosed(1, 3).forEach(seq -> stopped(seq, 4, "0/5000000", Optional.of(last)));
        after(Duration.ofHours(1));
    }
}
