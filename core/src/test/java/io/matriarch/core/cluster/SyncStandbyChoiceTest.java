package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.replication.CommitWarning;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SyncStandbyChoiceTest {

    private static final SyncPolicy NOT_STRICT = new SyncPolicy(false, Optional.empty());
    private static final String END = "0/3000000";

    @Test
    void theLastStandbysGoOnlyOnceCommitsWaitForThem() {
        var scene = declared(NOT_STRICT, 1).hostVanishes(2).hostVanishes(3).after(Duration.ofSeconds(3));

        assertThat(scene.primaryAt(1, END).react().state().standbys().standbys())
                .hasSize(2);
        assertThat(scene.waitingAt(1, END).react().state().standbys()).isEqualTo(StandbySet.NONE);
    }

    @Test
    void aStandbyThatStreamsAndLagsIsDroppedUnlessTheClusterIsStrict() {
        var scene = declared(NOT_STRICT, 1).showingLag(1, 3).react();

        assertThat(scene.state().standbys()).hasToString("any 1 of pg-test-2");
        assertThat(((StandbySetChosen) scene.recorded().getLast()).reason()).isEqualTo("pg-test-3 does not keep up");
        assertThat(scene.primaryAt(1, END).react().state().standbys()).hasToString("any 1 of pg-test-2, pg-test-3");
        assertThat(declared(SyncPolicy.DEFAULT, 1)
                        .showingLag(1, 3)
                        .react()
                        .state()
                        .standbys())
                .hasToString("any 1 of pg-test-2, pg-test-3");
    }

    @Test
    void laggingStandbysStayWhileCommitsDoNotWaitForThem() {
        var scene = declared(NOT_STRICT, 1);

        assertThat(scene.showingLag(1, 2, 3).react().state().standbys().standbys())
                .hasSize(2);
        assertThat(scene.waitingAt(1, END).showingLag(1, 2, 3).react().state().standbys())
                .isEqualTo(StandbySet.NONE);
    }

    @Test
    void theSetFollowsTheStandbysWhileASwitchoverIsPrepared() {
        var scene = declared(NOT_STRICT, 1).commanded(new ClusterCommand.Switchover(Optional.of(instance(2))));

        scene.waitingAt(1, END).showingLag(1, 2, 3).react();

        assertThat(scene.state().change()).isPresent();
        assertThat(scene.state().standbys()).isEqualTo(StandbySet.NONE);
    }

    @Test
    void theSetIsMaintainedInAnOperatorsPauseUnlessTheClusterIsStrict() {
        assertThat(inPause(NOT_STRICT)).contains(true);
        assertThat(inPause(SyncPolicy.DEFAULT)).isEmpty();
    }

    private static Optional<Boolean> inPause(SyncPolicy policy) {
        var state = declared(policy, 1)
                .commanded(new ClusterCommand.Pause(Optional.of(true)))
                .state();
        return ((Assignment.Lead) Assignments.of(state, instance(1)).orElseThrow())
                .quorum()
                .flatMap(Assignment.Quorum::inPause);
    }

    @Test
    void theListSaysThatNothingFailsOverUntilEtcdHasOnlyTheNewSet() {
        var scene = declared(NOT_STRICT, 1);
        var alone = StandbyRecord.settled(scene.state().epoch(), StandbySet.NONE);
        var catchingUp = alone.towards(scene.state().standbys(), instance(1));

        assertThat(note(scene.recorded(alone, 8))).startsWith("commits have one copy: no automatic failover");
        assertThat(note(scene.recorded(catchingUp, 9))).startsWith("no automatic failover");
        assertThat(note(scene.recorded(catchingUp.completed(), 10))).isEmpty();
    }

    @Test
    void theNodeCountIsLoweredToTheStandbysThatAreLeft() {
        var scene = declared(counting(3), 1);

        assertThat(scene.state().standbys()).hasToString("any 2 of pg-test-2, pg-test-3");
        assertThat(withoutTheThird(scene)).hasToString("any 1 of pg-test-2");
    }

    @Test
    void aStandbyOfLowerPriorityIsSynchronousOnlyWhileTheNodeCountNeedsIt() {
        var scene = declared(counting(1), 2);

        assertThat(scene.state().standbys()).hasToString("any 1 of pg-test-3");
        assertThat(withoutTheThird(scene)).hasToString("any 1 of pg-test-2");
        assertThat(declared(counting(1), 1).state().standbys()).hasToString("any 1 of pg-test-2, pg-test-3");
    }

    @Test
    void withoutANodeCountOnlyPriorityZeroHasAnEffect() {
        assertThat(declared(SyncPolicy.DEFAULT, 2).state().standbys().standbys())
                .hasSize(2);
        assertThat(declared(SyncPolicy.DEFAULT, 0).state().standbys()).hasToString("any 1 of pg-test-2");
    }

    @Test
    void plansSayHowLongCommitsWait() {
        assertThat(warning(declared(counting(1), 1), new ClusterCommand.Reinit(instance(3))))
                .isEmpty();
        assertThat(warning(declared(counting(1), 2), new ClusterCommand.Reinit(instance(3))))
                .startsWith("every commit needs pg-test-3");
        assertThat(warning(declared(counting(2), 1), new ClusterCommand.Switchover(Optional.empty())))
                .contains("wait some seconds for pg-test-1");
        assertThat(warning(declared(NOT_STRICT, 0), new ClusterCommand.Reinit(instance(2))))
                .contains("wait some seconds", "one copy");
    }

    private static SyncPolicy counting(int nodes) {
        return new SyncPolicy(true, Optional.of(nodes));
    }

    private static Scene declared(SyncPolicy policy, int priorityOfTheThird) {
        var scene = Scene.aQuorumCluster();
        var tags = new PatroniTags(false, false, false, false, Optional.empty())
                .withOthers(Optional.of(new TreeMap<>(Map.of("sync_priority", String.valueOf(priorityOfTheThird)))));
        var instances = new ArrayList<>(Scene.declaration().instances());
        var third = instances.removeLast();
        instances.add(new InstanceSpec(third.id(), third.address(), third.role())
                .withTags(Optional.of(new InstanceTags(false, InstanceTags.DEFAULT_WEIGHT, Optional.of(tags)))));
        return scene.commanded(new ClusterCommand.Apply(new ClusterSpec(
                        Scene.CLUSTER, policy.declaredIn(scene.state().settings()), instances)))
                .react();
    }

    private static StandbySet withoutTheThird(Scene scene) {
        return scene.hostVanishes(3)
                .after(Duration.ofSeconds(3))
                .primaryAt(1, END)
                .standbyAt(2, END)
                .react()
                .state()
                .standbys();
    }

    private static String note(Scene scene) {
        return InstanceRows.of(scene.state(), scene.observed())
                .getFirst()
                .note()
                .orElse("");
    }

    private static String warning(Scene scene, ClusterCommand command) {
        return CommitWarning.of(
                        scene.state(),
                        ((Decision.Accepted) scene.decide(command)).events().getFirst())
                .orElse("");
    }
}
