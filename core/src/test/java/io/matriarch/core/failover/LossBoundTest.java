package io.matriarch.core.failover;

import static io.matriarch.core.testing.Scene.aCluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.evidence.PossibleLoss;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LossBoundTest {

    private static final long RPO = 1 << 20;

    private static Scene hostLost() {
        return aCluster().primaryAt(1, "0/3000400").hostVanishes(1).after(Duration.ofSeconds(10));
    }

    private static Scene standbysReport(Scene scene) {
        return scene.after(Duration.ofMillis(10))
                .cutOffStandbyAt(2, "0/3000100")
                .cutOffStandbyAt(3, "0/3000000")
                .react();
    }

    private static FailoverStarted started(Scene scene) {
        return (FailoverStarted) scene.recorded().getLast();
    }

    @Test
    void aFailoverStatesWhatIsKnownToBeLostAndWhatMayBe() {
        var failover = started(standbysReport(hostLost().leaseRunsOut()));

        assertThat(failover.possibleLoss()).contains(new PossibleLoss(0x300, Optional.of(RPO)));
    }

    @Test
    void nothingIsLostWhereAStandbyHasAllTheWalOfAStoppedPrimary() {
        assertThat(started(aCluster().postgresCrashes(1, "0/3000000").react()).possibleLoss())
                .contains(PossibleLoss.NONE);
    }

    @Test
    void whileTheLagIsOnRecordOnlyForceFailsOver() {
        var scene = standbysReport(hostLost().leaseRunsOutWithLagOf(1));

        assertThat(scene.recorded())
                .last()
                .isInstanceOfSatisfying(
                        FailoverRefused.class,
                        refused -> assertThat(refused.code()).isEqualTo("lag-on-record"));
        assertThat(scene.decide(new ClusterCommand.Failover(Optional.empty(), false)))
                .isInstanceOf(Decision.Refused.class);
        assertThat(started(scene.commanded(new ClusterCommand.Failover(Optional.empty(), true)))
                        .possibleLoss())
                .contains(new PossibleLoss(0x300, Optional.empty()));
    }

    @Test
    void theRecordOfAnotherInstanceDoesNotCount() {
        assertThat(standbysReport(hostLost().leaseRunsOutWithLagOf(3)).recorded())
                .last()
                .isInstanceOf(FailoverStarted.class);
    }

    @Test
    void theRecordDoesNotMatterWhenTheEndOfWalIsKnown() {
        var scene = aCluster().leaseRunsOutWithLagOf(1);

        assertThat(LossBound.objection(
                        scene.state(),
                        scene.state().leader().orElseThrow(),
                        scene.postgresCrashes(1, "0/3000000").observed()))
                .isEmpty();
    }
}
