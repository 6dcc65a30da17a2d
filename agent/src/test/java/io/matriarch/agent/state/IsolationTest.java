package io.matriarch.agent.state;

import static io.matriarch.agent.state.AgentWorld.OTHER;
import static io.matriarch.agent.state.AgentWorld.OTHER_ADDRESS;
import static io.matriarch.agent.state.AgentWorld.SYSTEM;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.FrozenPrimary;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.DeadlineWaiver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The early freeze of ADR 67. */
class IsolationTest {

    private static final StandbySet STANDBY = new StandbySet(1, new TreeSet<>(List.of(OTHER)));
    private static final Assignment.Lead UNWAIVED = (Assignment.Lead) AgentWorld.leadCounting(1, STANDBY);
    private static final Assignment LEAD = UNWAIVED.withWaiver(Optional.of(DeadlineWaiver.SYNCHRONOUS_STANDBYS));
    private static final MemberProbeResult SAME_EPOCH = new MemberProbeResult.Accepted(SYSTEM, new Epoch(1));

    private static AgentConfig config(int delaySeconds, DeclaredRole other, boolean paused) {
        var usual = AgentWorld.config(ClusterSettings.defaults()
                .withRtoAndRpo(ofSeconds(30), 0)
                .withNamed(new TreeMap<>(Map.of(NamedSetting.FAILOVER_DELAY.key(), delaySeconds + "s"))));
        return new AgentConfig(
                        usual.instance(),
                        usual.address(),
                        usual.baseDirectory(),
                        usual.binDirectory(),
                        usual.etcdEndpoints(),
                        usual.lease(),
                        usual.settings(),
                        List.of(
                                usual.members().getFirst(),
                                new Member(OTHER, OTHER_ADDRESS).withDeclared(Optional.of(other))),
                        usual.postgresPassword(),
                        usual.replicationPassword(),
                        usual.rolePasswords())
                .withPaused(Optional.of(paused));
    }

    private static AgentWorld primary(AgentConfig config, Assignment goal) {
        var world = new AgentWorld()
                .attached()
                .told(AgentWorld.bootstrap(1))
                .settles()
                .told(new ToAgent.Configure(config));
        world.links = List.of(AgentWorld.link(OTHER, 1, 1000));
        return world.told(goal).runs(ofSeconds(10)).forgetsActions();
    }

    private static AgentWorld primary(int delaySeconds) {
        return primary(config(delaySeconds, DeclaredRole.REPLICA, false), LEAD);
    }

    private static AgentWorld isolated(AgentWorld world) {
        world.etcdAnswers = false;
        world.standbysAcknowledge = false;
        world.memberAnswer = new MemberProbeResult.NoAnswer();
        return world;
    }

    private static AgentWorld frozenEarly() {
        var world = isolated(primary(3)).runs(ofSeconds(3));
        assertThat(world.isFrozen()).isTrue();
        return world;
    }

    private static void assertNeverFrozenEarly(AgentWorld world) {
        for (var i = 0; i < 60; i++) {
            assertThat(world.runs(ofMillis(100)).isFrozen()).isFalse();
        }
    }

    private static void assertRunsOn(AgentWorld world) {
        assertThat(world.report().servesWrites()).isTrue();
        assertThat(world.isWritable()).isTrue();
        assertThat(world.works()).doesNotContain("Kill", "Stop");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 6})
    void freezesHalfASecondBeforeTheDelayEndsAndLeavesTheWaiverAlone(int delaySeconds) {
        var world = isolated(primary(delaySeconds));

        assertThat(world.runs(ofSeconds(delaySeconds).minusMillis(1_010)).isFrozen())
                .isFalse();
        assertThat(world.runs(ofMillis(520)).isFrozen()).isTrue();
        assertThat(world.watchdogDeadline).isEqualTo(new WatchdogDeadline.Disarmed());
        assertThat(world.onDisk.waiver()).isPresent();
    }

    @Test
    void withALongDelayFreezesWhileTheWalReceiversOfItsStandbysStillRun() {
        assertThat(isolated(primary(12)).runs(ofMillis(6_510)).isFrozen()).isTrue();
    }

    @Test
    void doesNotMoveADeadlineThatIsNotWaived() {
        var world = isolated(primary(config(3, DeclaredRole.REPLICA, false), UNWAIVED))
                .runs(ofSeconds(1));
        var deadline = world.watchdogDeadline;

        assertThat(world.runs(ofSeconds(2)).isFrozen()).isTrue();
        assertThat(world.watchdogDeadline)
                .isInstanceOf(WatchdogDeadline.Armed.class)
                .isEqualTo(deadline);
    }

    @Test
    void aHealthyPrimaryAsksNobody() {
        var world = primary(2).runs(ofSeconds(30));

        assertThat(world.actions)
                .noneMatch(action -> action instanceof Action.ProbeMember || action instanceof Action.FreezeUntil);
        assertThat(world.answers()).isEmpty();
        assertThat(world.idleWakes).isEqualTo(primary(0).runs(ofSeconds(30)).idleWakes);
    }

    @Test
    void leavesAPrimaryThatNobodyWouldReplaceAfterADelay() {
        assertNeverFrozenEarly(isolated(primary(1)));
        assertNeverFrozenEarly(isolated(primary(config(3, DeclaredRole.REPLICA, true), LEAD)));
        assertNeverFrozenEarly(isolated(primary(config(3, DeclaredRole.OFFLINE, false), LEAD)));
        assertNeverFrozenEarly(isolated(primary(config(3, DeclaredRole.REPLICA, false), AgentWorld.lead(1))));
    }

    @Test
    void leavesAPrimaryThatAMembersHostAnswersWithoutItsAgent() {
        var world = isolated(primary(2));
        world.memberAnswer = new MemberProbeResult.Unknown();

        assertNeverFrozenEarly(world);
    }

    @Test
    void leavesAPrimaryThatEtcdAnswersSlowly() {
        var world = isolated(primary(2));
        world.etcdAnswers = true;
        world.etcdMillis = 400;

        assertNeverFrozenEarly(world);
    }

    @Test
    void asksTheOrchestratorAndLeavesAPrimaryThatItAnswers() {
        var world = isolated(primary(2));
        for (var i = 0; i < 60; i++) {
            if (world.runs(ofMillis(100)).answers().contains(new FromAgent.AssignmentRequested())) {
                world.forgetsActions().told(LEAD);
            }
            assertThat(world.isFrozen()).isFalse();
        }
    }

    @Test
    void anAgentThatWakesOrStartsProbesBeforeItFreezes() {
        var stalled = isolated(primary(3)).runs(ofMillis(1_900)).freezes(ofSeconds(2));
        stalled.memberAnswer = SAME_EPOCH;
        assertNeverFrozenEarly(stalled);

        var started = isolated(primary(3)).freezes(ofSeconds(5)).agentRestarts(config(3, DeclaredRole.REPLICA, false));
        assertThat(started.runs(ofSeconds(2)).isFrozen()).isFalse();
        assertThat(started.runs(ofSeconds(1)).isFrozen()).isTrue();
    }

    @Test
    void aMemberOfItsEpochThawsItAndExtendsNoDeadline() {
        var world = frozenEarly();
        world.memberAnswer = SAME_EPOCH;

        assertRunsOn(world.runs(ofMillis(600)));
        assertThat(world.runs(ofMillis(4_500)).watchdogDeadline.hasPassed(world.now))
                .isTrue();
    }

    @Test
    void etcdOrAnAssignmentOfItsEpochThawsIt() {
        var byEtcd = frozenEarly();
        byEtcd.etcdAnswers = true;
        assertRunsOn(byEtcd.runs(ofMillis(1_600)));

        var byAssignment = frozenEarly();
        assertThat(byAssignment.told(new ToAgent.RequestReport()).isFrozen()).isTrue();
        assertRunsOn(byAssignment.told(LEAD).settles());
    }

    @Test
    void anyOtherAnswerOfAMemberNeitherThawsNorKillsIt() {
        for (var answer : List.of(
                new MemberProbeResult.Accepted(SYSTEM, new Epoch(2)),
                new MemberProbeResult.Accepted(new SystemIdentifier("1"), new Epoch(1)),
                new MemberProbeResult.Unknown())) {
            var world = frozenEarly();
            world.memberAnswer = answer;
            assertThat(world.runs(ofSeconds(2)).isFrozen()).isTrue();
        }
    }

    @Test
    void aMemberOfALaterEpochIsNoContact() {
        var world = isolated(primary(3));
        world.memberAnswer = new MemberProbeResult.Accepted(SYSTEM, new Epoch(2));

        assertThat(world.runs(ofMillis(2_510)).isFrozen()).isTrue();
    }

    @Test
    void afterALaterEpochNoMemberThawsItButEtcdDoes() {
        var world = frozenEarly();
        world.memberAnswer = new MemberProbeResult.Accepted(SYSTEM, new Epoch(2));
        world.runs(ofSeconds(1)).memberAnswer = SAME_EPOCH;
        assertThat(world.runs(ofSeconds(1)).isFrozen()).isTrue();

        world.etcdAnswers = true;
        assertRunsOn(world.runs(ofMillis(1_600)));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aRequestThatTimesOutAfterTheHandshakeDoesNotPutOffTheFreeze(int delaySeconds) {
        var world = isolated(primary(delaySeconds));
        world.memberAnswer = new MemberProbeResult.Unknown();
        world.memberMillis = 1_000;
        while (world.actions.stream().noneMatch(Action.ProbeMember.class::isInstance)) {
            world.runs(ofMillis(10));
        }
        world.memberAnswer = new MemberProbeResult.NoAnswer();

        assertThat(world.runs(ofSeconds(delaySeconds).minusMillis(490)).isFrozen())
                .isTrue();
    }

    @Test
    void pollsThatItMissesAfterTheThawAreExplainedByTheFreeze() {
        var world = frozenEarly();
        world.silent = true;
        world.memberAnswer = SAME_EPOCH;

        assertThat(world.runs(ofSeconds(2)).isFrozen()).isFalse();
        assertThat(FrozenPrimary.isShownBy(world.postgres())).isTrue();
    }

    @Test
    void itsReportTellsAnEarlyFreezeFromThatOfTheWriteDeadline() {
        var world = frozenEarly();

        assertThat(FrozenPrimary.failure(world.report())).contains("frozen before its write deadline");
        assertThat(FrozenPrimary.failure(world.runs(ofSeconds(6)).report())).contains("frozen at its write deadline");
    }

    @Test
    void aLaterEpochKillsItWithoutAThaw() {
        var world = frozenEarly();
        world.killWorks = false;

        assertThat(world.told(AgentWorld.follow(2)).works()).containsExactly("Kill");
        assertThat(world.watchdogDeadline.hasPassed(world.now)).isTrue();
    }

    @Test
    void theWriteDeadlineTakesOverWithoutAGapAndNoMemberThawsItThen() {
        var world = frozenEarly();
        for (var i = 0; i < 900; i++) {
            assertThat(world.runs(ofMillis(10)).isFrozen()).isTrue();
        }
        world.memberAnswer = SAME_EPOCH;
        assertThat(world.runs(ofSeconds(2)).isFrozen()).isTrue();

        world.etcdAnswers = true;
        world.standbysAcknowledge = true;
        assertRunsOn(world.runs(ofSeconds(2)));
    }

    @Test
    void endsWithoutItsAgentOrUnderTheNext() {
        assertThat(frozenEarly().freezes(ofSeconds(8)).isWritable()).isTrue();

        assertRunsOn(frozenEarly()
                .agentRestarts(config(3, DeclaredRole.REPLICA, false))
                .settles());
    }
}
