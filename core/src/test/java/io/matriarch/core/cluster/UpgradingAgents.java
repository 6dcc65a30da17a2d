package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Reaction;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.replication.MembershipProgress;
import io.matriarch.core.testing.Scene;
import io.matriarch.core.upgrade.MajorUpgradeProgress;
import io.matriarch.core.upgrade.UpgradeOrders;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.protocol.upgrade.UpgradeStep;
import io.matriarch.protocol.upgrade.UpgradedData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** Three agents that follow their assignments and answer the steps of a major upgrade. Every round checks what must never happen. */
public final class UpgradingAgents {

    private static final SystemIdentifier NEW_SYSTEM = new SystemIdentifier("18");
    private static final String END = "0/3000000";

    public enum Data {
        OLD,
        HALF_MADE,
        NEW,
        NONE
    }

    public final Scene scene;
    public final Map<Integer, Data> data = new TreeMap<>(Map.of(1, Data.OLD, 2, Data.OLD, 3, Data.OLD));
    final Set<Integer> gone = new TreeSet<>();

    /** Steps that fail, as {@code LINK 2}. */
    public final Set<String> failing = new TreeSet<>();

    /** Steps that find a mismatch. */
    public final Set<String> mismatching = new TreeSet<>();

    public final Set<Integer> cloned = new TreeSet<>();

    /** Members that stop before the end of the primary's WAL. */
    public final Set<Integer> behind = new TreeSet<>();

    public final List<String> lostSubscriptions = new ArrayList<>();
    public final List<String> lostSlots = new ArrayList<>();

    /** Whether PostgreSQL 18 has ever been told to accept writes. */
    public boolean newVersionStarted;

    private final SystemIdentifier oldSystem;

    public UpgradingAgents(boolean quorum) {
        scene = quorum ? Scene.aQuorumCluster() : Scene.aCluster();
        oldSystem = scene.state().system().orElseThrow();
    }

    public UpgradingAgents ask(UpgradeRequest request) {
        scene.commanded(new ClusterCommand.UpgradeMajor(request));
        return this;
    }

    public Optional<UpgradePhase> phase() {
        return scene.state().majorUpgrade().map(MajorUpgrade::phase);
    }

    /** Until nothing is left to do but to wait for the operator or a host; 200 s pass at most. */
    public UpgradingAgents run() {
        return runUntil(
                () -> phase().filter(phase -> phase != UpgradePhase.UNCONFIRMED).isEmpty());
    }

    public UpgradingAgents runUntil(BooleanSupplier done) {
        for (var round = 0; round < 100 && !done.getAsBoolean(); round++) {
            round();
        }
        return this;
    }

    public void lose(int seq) {
        gone.add(seq);
        scene.hostVanishes(seq);
    }

    public void bringBack() {
        gone.forEach(scene::attached);
        gone.clear();
        round();
    }

    public void replaceOrchestrator() {
        scene.anotherOrchestratorStarts().leaseRunsOut();
        data.keySet().stream().filter(seq -> !gone.contains(seq)).forEach(scene::attached);
    }

    public MajorUpgradeEnded end() {
        return scene.recorded().stream()
                .filter(MajorUpgradeEnded.class::isInstance)
                .map(MajorUpgradeEnded.class::cast)
                .toList()
                .getLast();
    }

    /** One decision a round, so that a test can stop at every one. */
    private void round() {
        scene.after(Duration.ofSeconds(2));
        for (var seq : List.copyOf(data.keySet())) {
            if (!gone.contains(seq)) {
                follow(seq, Assignments.of(scene.state(), instance(seq)).orElseThrow());
                answer(seq);
            }
        }
        var now = scene.now();
        var events = MajorUpgradeProgress.react(
                        new DecisionContext(scene.state(), scene.observed(), now, () -> new OperationId("backup")),
                        ClusterDecider.RULES)
                .map(Reaction::events)
                .orElseGet(() -> MembershipProgress.events(
                        scene.state(),
                        scene.observed(),
                        Timings.of(scene.state().settings()),
                        now));
        events.forEach(scene::happened);
        assertThat(AgentReactions.mayDecideOn(scene.state()))
                .isEqualTo(!scene.state().isOfflineForUpgrade());
    }

    private void follow(int seq, Assignment assignment) {
        var wanted = scene.state().system().equals(Optional.of(NEW_SYSTEM)) ? Data.NEW : Data.OLD;
        if (assignment instanceof Assignment.Rest) {
            scene.stopped(seq, behind.contains(seq) ? "0/2000000" : END);
        } else if (assignment instanceof Assignment.Lead) {
            assertThat(data.get(seq)).as("the data of the primary %s", seq).isEqualTo(wanted);
            newVersionStarted |= wanted == Data.NEW;
            scene.leaderKeyHeldBy(seq).primaryAt(seq, END);
        } else {
            assertThat(data.get(seq)).as("the data of the standby %s", seq).isIn(wanted, Data.NONE);
            if (data.put(seq, wanted) == Data.NONE) {
                cloned.add(seq);
            }
            scene.standbyAt(seq, END);
        }
    }

    private void answer(int seq) {
        if (!(UpgradeOrders.outstanding(scene.state()).get(instance(seq)) instanceof UpgradeMessage.Order order)) {
            return;
        }
        var step = order.step();
        if (step.needsStoppedServer()) {
            assertThat(Assignments.of(scene.state(), instance(seq)).orElseThrow())
                    .isInstanceOf(Assignment.Rest.class);
        }
        assertThat(step == UpgradeStep.UNDO && newVersionStarted)
                .as("an undo after the start")
                .isFalse();
        var fails = failing.contains(step + " " + seq);
        data.put(seq, after(step, fails, data.getOrDefault(seq, Data.NONE)));
        var upgraded = Optional.of(new UpgradedData(NEW_SYSTEM, Lsn.parse(END), 1, "00"))
                .filter(_ -> step == UpgradeStep.UPGRADE);
        var result = fails
                ? StepResult.failed(step, "injected")
                : new StepResult(
                        step,
                        Optional.empty(),
                        List.of(),
                        step == UpgradeStep.REHEARSE ? lostSlots : List.of(),
                        upgraded,
                        Optional.empty(),
                        Optional.of(lostSubscriptions).filter(_ -> step == UpgradeStep.REHEARSE));
        if (mismatching.contains(step + " " + seq)) {
            data.put(seq, Data.OLD);
            result = StepResult.mismatch(step, "base/5/100 is missing");
        }
        var answer = new UpgradeMessage.Answer(order.upgrade(), result);
        scene.happened(UpgradeOrders.event(scene.state(), instance(seq), answer, scene.now())
                .orElseThrow());
        assertThat(UpgradeOrders.event(scene.state(), instance(seq), answer, scene.now()))
                .isEmpty();
    }

    private static Data after(UpgradeStep step, boolean fails, Data before) {
        return switch (step) {
            case CHECK, REHEARSE, VERIFY, SERVE, RETURN, OPEN, FORCE, ANALYZE, EXTENSIONS, CLEAN -> before;
            case UPGRADE, LINK -> fails ? Data.HALF_MADE : Data.NEW;
            case UNDO -> fails ? Data.HALF_MADE : Data.OLD;
            case DISCARD, SET_ASIDE -> fails ? Data.HALF_MADE : Data.NONE;
        };
    }

    public boolean isOnOldVersion() {
        return scene.state().system().equals(Optional.of(oldSystem));
    }
}
