package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutCompleted;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CommandsAreCarriedOutTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    private static HistoryBuilder wanting(Fault fault) {
        return HistoryBuilder.ofAWholeCluster().begins(fault, B);
    }

    @Test
    void noticesAForcedFailoverThatDoesNotCome() {
        wanting(new Fault.ForcedFailover())
                .endsWellUnder(A)
                .violates(RULE, "the forced-failover that an operator requested");
        wanting(new Fault.ForcedFailover())
                .failsOver(A, B, 2, 100)
                .endsWellUnder(B)
                .keeps(RULE);
    }

    @Test
    void noticesAPauseWithoutEnd() {
        var story = wanting(new Fault.Pause());
        story.persists(new ClusterPaused(story.now()))
                .endsWellUnder(A)
                .violates(RULE, "the pause that an operator requested");
        var resumed = wanting(new Fault.Pause());
        resumed.persists(new ClusterPaused(resumed.now()))
                .persists(new ClusterResumed(resumed.now()))
                .endsWellUnder(A)
                .keeps(RULE);
    }

    @Test
    void noticesAServerThatIsNotRestarted() {
        wanting(new Fault.Restart(Target.STANDBY))
                .endsWellUnder(A)
                .violates(RULE, "the restart that an operator requested");
        var story = wanting(new Fault.Restart(Target.STANDBY));
        story.persists(new InstanceTaskCompleted(story.operation(), B, story.now()))
                .endsWellUnder(A)
                .keeps(RULE);
    }

    @Test
    void noticesARestartThatIsSaidToBeDoneTooEarly() {
        var early = restartingA();
        early.persists(new InstanceTaskCompleted(early.operation(), A, early.now()))
                .violates(RULE, "the restart of pg-test-1 is recorded as completed, but it does not accept writes yet");
        var done = restartingA().becomesWritable(A, 1, 1, 0);
        done.persists(new InstanceTaskCompleted(done.operation(), A, done.now()))
                .keeps(RULE);
    }

    @Test
    void noticesAFailureThatIsSaidToBeDone() {
        var story = wanting(new Fault.Reinit(Target.STANDBY));
        var reinit = story.operation();
        story.hearsOutcome(B, new AgentReport.Outcome(reinit, Optional.of("no room for a copy")))
                .persists(new InstanceTaskCompleted(reinit, B, story.now()))
                .violates(RULE, "its agent reported a failure: no room for a copy");
        var done = wanting(new Fault.Reinit(Target.STANDBY));
        done.hearsOutcome(B, new AgentReport.Outcome(reinit, Optional.empty()))
                .persists(new InstanceTaskCompleted(reinit, B, done.now()))
                .keeps(RULE);
    }

    @Test
    void noticesTheLastStandbyTakenAwayForParameters() {
        restartsB(withoutC().at(20)).violates(RULE, "pg-test-2 is restarted for a parameter change");
        restartsB(withoutC().at(20).streams(C, A)).keeps(RULE);
        restartsB(withoutC()).keeps(RULE);
    }

    @Test
    void noticesParametersThatCountAsEverywhereThoughARestartHasFailed() {
        var story = withoutB();
        story.persists(new RolloutCompleted(story.operation(), List.of(B), Optional.empty(), story.now()))
                .violates(RULE, "the restart of pg-test-2 failed");
        var next = withoutB();
        next.persists(new RolloutAbandoned(
                        next.operation(), "pg-test-2 was not restarted", Optional.empty(), next.now()))
                .persists(new RolloutStarted(next.operation(), List.of("shared_buffers"), next.now()))
                .persists(new RolloutCompleted(next.operation(), List.of(B), Optional.empty(), next.now()))
                .keeps(RULE);
    }

    @Test
    void holdsAFailedRestartOnlyAgainstTheRolloutThatBeganIt() {
        restartFailsInSecondRollout(false).keeps(RULE);
        restartFailsInSecondRollout(true).violates(RULE, "the restart of pg-test-2 failed");
    }

    private static HistoryBuilder restartFailsInSecondRollout(boolean beganIt) {
        var story = wanting(new Fault.ParametersChanged());
        var first = story.operation();
        var second = story.operation();
        var restart = new InstanceTaskStarted(story.operation(), B, TaskKind.RESTART, story.now())
                .because("the change of shared_buffers requires a restart");
        story.persists(new RolloutStarted(first, List.of("shared_buffers"), story.now()));
        if (!beganIt) {
            story.persists(restart);
        }
        story.persists(new RolloutAbandoned(first, "superseded", Optional.empty(), story.now()))
                .persists(new RolloutStarted(second, List.of("shared_buffers"), story.now()));
        if (beganIt) {
            story.persists(restart);
        }
        return story.persists(new InstanceTaskFailed(restart.operation(), B, "its agent is unreachable", story.now()))
                .persists(new RolloutCompleted(second, List.of(), Optional.empty(), story.now()));
    }

    @Test
    void noticesParametersThatCountAsEverywhereThoughSomebodyWaitsForARestart() {
        var server = HistoryBuilder.server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), 100);
        var pending = new TreeMap<>(Map.of("shared_buffers", "128MB"));
        var waiting = server.with(new ParameterReport(Optional.empty(), pending, List.of(), new TreeMap<>()));
        var early = wanting(new Fault.ParametersChanged()).hears(B, 1, waiting).at(25);
        early.persists(new RolloutCompleted(early.operation(), List.of(B), Optional.empty(), early.now()))
                .violates(RULE, "pg-test-2 has a pending restart");
        var done = wanting(new Fault.ParametersChanged()).hears(B, 1, waiting).at(25);
        done.hears(B, 1, server)
                .persists(new RolloutCompleted(done.operation(), List.of(B), Optional.empty(), done.now()))
                .keeps(RULE);
    }

    @Test
    void noticesParametersThatNotAllHaveReadYet() {
        everywhereWhen(Optional.empty()).violates(RULE, "pg-test-2 has not reloaded the parameters");
        everywhereWhen(Optional.of(
                        HistoryBuilder.ofAWholeCluster().state().settingsOf(B).parameterDigest()))
                .keeps(RULE);
    }

    private static HistoryBuilder everywhereWhen(Optional<String> read) {
        var server = HistoryBuilder.server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), 100);
        var story = wanting(new Fault.ParametersChanged())
                .hears(B, 1, server.with(new ParameterReport(read, new TreeMap<>(), List.of(), new TreeMap<>())));
        return story.persists(new RolloutCompleted(story.operation(), List.of(), Optional.empty(), story.now()));
    }

    /** It was restarted for other parameters, and did not come up. */
    private static HistoryBuilder withoutB() {
        var story = wanting(new Fault.ParametersChanged());
        var restart = new InstanceTaskStarted(story.operation(), B, TaskKind.RESTART, story.now());
        return story.persists(restart.because("the declared shared_buffers counts after that"))
                .persists(new InstanceTaskFailed(restart.operation(), B, "the disk is full", story.now()));
    }

    private static HistoryBuilder withoutC() {
        return wanting(new Fault.ParametersChanged()).happens(new TraceEvent.StreamingEnded(C, "the host crashed"));
    }

    private static HistoryBuilder restartsB(HistoryBuilder story) {
        var restart = new InstanceTaskStarted(story.operation(), B, TaskKind.RESTART, story.now());
        return story.persists(restart.because("the declared shared_buffers counts after that"));
    }

    private static HistoryBuilder restartingA() {
        return HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.Restart(Target.LEADER), A)
                .ceases(A);
    }

    @Test
    void expectsNothingOfAClusterThatNobodyLeadsYet() {
        HistoryBuilder.begin()
                .at(1)
                .begins(new Fault.ForcedFailover(), A)
                .endsWellUnder(A)
                .keeps(RULE);
    }

    @Test
    void expectsNoFailoverBeforeAnybodyHasJoined() {
        var story = HistoryBuilder.ofAWholeCluster();
        story.persists(new InstanceLost(B, "not there yet", story.now()))
                .persists(new InstanceLost(C, "not there yet", story.now()))
                .begins(new Fault.ForcedFailover())
                .endsWellUnder(A)
                .keeps(RULE);
    }

    @Test
    void letsALeaderKeepItsData() {
        HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.Reinit(Target.LEADER), A)
                .endsWellUnder(A)
                .keeps(RULE);
    }

    @Test
    void expectsNothingWhereSomethingElseWentWrong() {
        wanting(new Fault.ForcedFailover())
                .begins(new Fault.HostCrashed(Target.STANDBY), B)
                .endsWellUnder(A)
                .keeps(RULE);
    }
}
