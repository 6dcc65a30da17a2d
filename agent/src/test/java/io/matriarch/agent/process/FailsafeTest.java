package io.matriarch.agent.process;

import static io.matriarch.agent.state.AgentWorld.OTHER;
import static io.matriarch.agent.state.AgentWorld.SELF;
import static io.matriarch.agent.state.AgentWorld.follow;
import static io.matriarch.agent.state.AgentWorld.lead;
import static io.matriarch.agent.state.AgentWorld.leadCounting;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.AgentWorld;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.protocol.report.FailsafeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A leader in durability mode async that cannot ask etcd, and those whom it asks instead. */
class FailsafeTest {

    private static final LeaseTimings LEASE = AgentWorld.TIMINGS.lease();
    private static final Duration AUTHORITY = LEASE.ttl().minus(LEASE.margin());
    private static final Duration BINDS = LEASE.ttl().plus(LEASE.margin());
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration MOMENT = Duration.ofMillis(100);

    @Test
    void goesOnWhileAllOthersConsent() {
        var world = leading();
        world.etcdAnswers = false;
        answered(world, List.of(OTHER), LONG);
        assertThat(world.isWritable()).isTrue();
        assertThat(world.works()).doesNotContain("Kill");
        assertThat(world.report().heldEpoch()).contains(new Epoch(2));
        assertThat(world.report().ailment()).contains(HealthCondition.WITHOUT_ETCD);
        assertThat(world.state.isWithoutLeaseAt(world.now)).isTrue();
    }

    @Test
    void oneThatShallCountStandbysAndCannotBeginWithoutEtcdAsksAsWell() {
        var world = leading();
        world.etcdAnswers = false;
        world.told(leadCounting(2, StandbySet.of(List.of(OTHER))));
        answered(world, List.of(OTHER), LONG);
        assertThat(world.isWritable()).isTrue();
        assertThat(world.works()).doesNotContain("Kill");
    }

    @Test
    void endsWithItsAuthorityWhenOneDoesNotConsent() {
        var world = leading();
        world.etcdAnswers = false;
        answered(world, List.of(), AUTHORITY.plus(MOMENT));
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void asksNobodyWhileItsLeaseIsFresh() {
        var world = leading();
        world.runs(LONG);
        assertThat(world.report().appeal()).isEmpty();
        world.etcdAnswers = false;
        world.runs(AUTHORITY.dividedBy(3));
        assertThat(world.report().appeal()).isEmpty();
        world.runs(AUTHORITY.dividedBy(3));
        assertThat(world.report().appeal().map(FailsafeRequest::leader)).contains(SELF);
    }

    @Test
    void authorityCountsFromWhenItAsked() {
        var world = leading();
        world.etcdAnswers = false;
        var asked = asks(world);
        world.runs(Duration.ofSeconds(2));
        world.told(new ToAgent.Confirm(asked, List.of(OTHER)));
        assertThat(world.state.writeDeadlineNanos()).contains(asked.askedNanos() + AUTHORITY.toNanos());
    }

    @Test
    void bothSidesTellTheKeeperOfTheVirtualIp() {
        var primary = leading();
        primary.etcdAnswers = false;
        var asked = asks(primary);
        primary.told(new ToAgent.Confirm(asked, List.of(OTHER)));
        assertThat(SideFeatures.addressFacts(primary.state, primary.now).provenUntilNanos())
                .contains(asked.askedNanos() + AUTHORITY.toNanos());

        var standby = following().told(new ToAgent.Consider(appeal(2)));
        var acknowledged = standby.now;
        standby.runs(Duration.ofSeconds(2));
        assertThat(SideFeatures.addressFacts(standby.state, standby.now).acknowledgedNanos())
                .contains(acknowledged);
    }

    @Test
    void answersToAPredecessorSayNothing() {
        var world = leading();
        world.etcdAnswers = false;
        var asked = asks(world);
        world.agentRestarts().attached().runs(MOMENT.multipliedBy(20));
        assertThat(world.report().appeal()).isPresent();
        var until = world.state.writeDeadlineNanos();
        world.told(new ToAgent.Confirm(asked, List.of(OTHER)));
        assertThat(world.state.writeDeadlineNanos()).isEqualTo(until);
    }

    @Test
    void aRestartedAgentOfALeaderGoesOnByTheWordOfAll() {
        var world = leading();
        world.etcdAnswers = false;
        answered(world, List.of(OTHER), LONG);
        world.agentRestarts().attached();
        answered(world, List.of(OTHER), LONG);
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void aRestartedAgentHoldsCommitsUntilAStandbyHasCaughtUp() {
        var world = lagsAfterARestartWithoutEtcd(leading());
        assertThat(world.waitsFor()).isEqualTo(StandbySet.of(List.of(OTHER)));

        world.links = List.of();
        answered(world.agentRestarts().attached(), List.of(OTHER), LONG);
        assertThat(world.waitsFor()).isEqualTo(StandbySet.of(List.of(OTHER)));

        world.links = List.of(AgentWorld.link(OTHER, 0, world.position.value()));
        answered(world, List.of(OTHER), Duration.ofSeconds(1));
        assertThat(world.waitsFor()).isEqualTo(StandbySet.NONE);
    }

    @Test
    void aRestartedAgentKeepsASynchronousSetThatEtcdMayStillHave() {
        var world =
                leading().told(leadCounting(2, StandbySet.of(List.of(OTHER)))).settles();
        world.records = false;
        lagsAfterARestartWithoutEtcd(world.told(lead(2)).settles());
        assertThat(world.isWritable()).isTrue();
        assertThat(world.works()).doesNotContain("Count");
    }

    private static AgentWorld lagsAfterARestartWithoutEtcd(AgentWorld world) {
        world.links = List.of(AgentWorld.link(OTHER, 0, world.position.value()));
        world.etcdAnswers = false;
        answered(world, List.of(OTHER), LONG);
        answered(world.agentRestarts().attached(), List.of(OTHER), LONG);
        world.position = new Lsn(world.position.value() + (2 << 20));
        answered(world, List.of(OTHER), Duration.ofMillis(500));
        return world;
    }

    @Test
    void aCrashedServerIsRestartedByTheWordOfAll() {
        var world = leading();
        world.etcdAnswers = false;
        answered(world, List.of(OTHER), LONG);
        world.postmasterDies();
        answered(world, List.of(OTHER), Duration.ofSeconds(5));
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void aServerThatIsRestartedBeforeEtcdHasSaidAnythingCountsAsItDid() {
        var standbys = StandbySet.of(List.of(OTHER));
        var world = new AgentWorld()
                .runningStandby()
                .attached()
                .told(leadCounting(2, standbys))
                .settles();
        world.records = false;
        world.told(lead(2)).settles();
        world.etcdAnswers = false;
        answered(world, List.of(OTHER), LONG);
        world.agentRestarts().attached().forgetsActions().postmasterDies();
        answered(world, List.of(OTHER), Duration.ofSeconds(5));
        assertThat(world.works()).contains("StartPrimary").doesNotContain("Count");
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void takesTheKeyAgainAndClaimsNothingMoreOnceEtcdIsBack() {
        var world = leading();
        world.etcdAnswers = false;
        answered(world, List.of(OTHER), LONG);
        world.holder = Optional.empty();
        world.etcdAnswers = true;
        answered(world, List.of(OTHER), Duration.ofSeconds(3));
        assertThat(world.holder).contains(SELF.value());
        assertThat(world.isWritable()).isTrue();
        assertThat(world.report().ailment()).isEmpty();
        assertThat(world.report().appeal().map(FailsafeRequest::withdrawn)).contains(true);
        world.told(new ToAgent.Confirm(world.report().appeal().orElseThrow(), List.of(OTHER)));
        assertThat(world.state.heartbeat().extension()).isEmpty();
        world.runs(BINDS);
        assertThat(world.report().appeal()).isEmpty();
    }

    @Test
    void aCrashedServerThatShallCountStandbysStartsOnceEtcdIsBack() {
        var world = leading();
        world.etcdAnswers = false;
        world.told(leadCounting(2, StandbySet.of(List.of(OTHER)))).postmasterDies();
        world.agentRestarts().attached();
        answered(world, List.of(OTHER), LONG);
        assertThat(world.isWritable()).isFalse();
        world.holder = Optional.empty();
        world.etcdAnswers = true;
        answered(world, List.of(OTHER), Duration.ofSeconds(5));
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void aMemberThatHasConsentedTakesNoKeyForAsLongAsItPromised() {
        var world = following();
        world.told(new ToAgent.Consider(appeal(2))).settles();
        assertThat(world.report().appeal()).contains(appeal(2));
        world.told(lead(3)).runs(BINDS.minus(Duration.ofSeconds(1)));
        assertThat(world.works()).isEmpty();
        assertThat(world.report().obstacle().orElseThrow()).contains("failsafe acknowledgement");
        world.runs(Duration.ofSeconds(2));
        assertThat(world.works()).startsWith("Acquire 3");
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void aFormerLeaderThatHasAskedItselfSaysSoWhenItConsentsToTheNext() {
        var world = leading();
        world.etcdAnswers = false;
        answered(world, List.of(OTHER), LONG);
        world.told(follow(3)).settles();
        assertThat(world.report().appeal().map(FailsafeRequest::withdrawn)).contains(true);
        world.runs(Duration.ofSeconds(3)).told(new ToAgent.Consider(appeal(3))).settles();
        assertThat(world.report().appeal()).contains(appeal(3));
    }

    @Test
    void itsSuccessorKeepsThePromise() {
        var world = following();
        world.told(new ToAgent.Consider(appeal(2))).settles();
        world.agentRestarts().attached().told(lead(3)).runs(BINDS.minus(Duration.ofSeconds(1)));
        assertThat(world.works()).doesNotContain("Acquire 3");
        world.runs(Duration.ofSeconds(2));
        assertThat(world.works()).contains("Acquire 3");
    }

    @Test
    void aWithdrawnAppealBindsNobody() {
        var world = following();
        world.told(new ToAgent.Consider(appeal(2))).settles();
        world.told(new ToAgent.Consider(appeal(2).withdraw())).settles();
        assertThat(world.report().appeal()).isEmpty();
        assertThat(world.onDisk.abstains()).isEmpty();
        world.told(lead(3)).settles();
        assertThat(world.works()).startsWith("Acquire 3");
    }

    @Test
    void doesNotSayThatItConsentsBeforeThatIsOnDisk() {
        var world = following();
        world.diskWorks = false;
        world.told(new ToAgent.Consider(appeal(2))).settles();
        assertThat(world.report().appeal()).isEmpty();
    }

    @Test
    void whoMayLeadItselfDoesNotConsent() {
        var leader = leading();
        leader.told(new ToAgent.Consider(appeal(2))).settles();
        assertThat(leader.report().appeal()).isEmpty();
        var candidate = following();
        candidate.etcdAnswers = false;
        candidate.told(lead(3)).settles();
        candidate.told(new ToAgent.Consider(appeal(2))).settles();
        assertThat(candidate.report().appeal()).isEmpty();
        // Its call for the key is still under way.
        candidate.told(follow(3)).told(new ToAgent.Consider(appeal(3))).settles();
        assertThat(candidate.report().appeal()).isEmpty();
    }

    @Test
    void whoKnowsALaterEpochDoesNotConsent() {
        var world = following();
        world.told(follow(3)).settles();
        world.told(new ToAgent.Consider(appeal(2))).settles();
        assertThat(world.report().appeal()).isEmpty();
    }

    private static FailsafeRequest appeal(long epoch) {
        return new FailsafeRequest(OTHER, new Epoch(epoch), 4711, 1, AUTHORITY, BINDS, false);
    }

    private static AgentWorld leading() {
        return new AgentWorld().runningStandby().attached().told(lead(2)).settles();
    }

    private static AgentWorld following() {
        return new AgentWorld()
                .runningStandby()
                .attached()
                .told(follow(2))
                .settles()
                .forgetsActions();
    }

    /** Runs until it asks. */
    private static FailsafeRequest asks(AgentWorld world) {
        for (var i = 0; i < 100 && world.report().appeal().isEmpty(); i++) {
            world.runs(MOMENT);
        }
        return world.report().appeal().orElseThrow();
    }

    /** Each of its appeals is answered a moment later: these have consented. */
    private static void answered(AgentWorld world, List<InstanceId> by, Duration time) {
        for (var left = time; left.isPositive(); left = left.minus(MOMENT)) {
            world.runs(MOMENT);
            world.report().appeal().ifPresent(appeal -> world.told(new ToAgent.Confirm(appeal, by)));
        }
    }
}
