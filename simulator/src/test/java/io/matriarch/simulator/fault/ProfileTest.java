package io.matriarch.simulator.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProfileTest {

    private static final Duration ROOM = Duration.ofSeconds(45);

    private static final Set<FaultKind> USUAL = EnumSet.complementOf(EnumSet.of(
            FaultKind.ORCHESTRATOR_PAUSED,
            FaultKind.ORCHESTRATORS_DOWN,
            FaultKind.ORCHESTRATORS_FROZEN,
            FaultKind.ORCHESTRATORS_CUT_FROM_HOSTS,
            FaultKind.ORCHESTRATORS_CUT_FROM_ETCD,
            FaultKind.ORCHESTRATORS_WITHOUT_JOURNAL,
            FaultKind.ORCHESTRATORS_BACK,
            FaultKind.OLD_AGENT,
            FaultKind.COMMAND,
            FaultKind.STEP_FAILS,
            FaultKind.AGENT_BROKEN,
            FaultKind.LOGINS_BROKEN,
            FaultKind.KILLED_UNDER_LOAD,
            FaultKind.PROMOTED_BY_HAND,
            FaultKind.DISK_RUNS_FULL,
            FaultKind.INODES_RUN_OUT,
            FaultKind.REPLICATION_SLOW,
            FaultKind.LEADER_KEY_DELETED,
            FaultKind.LEADER_KEY_OVERWRITTEN,
            FaultKind.KEYS_DELETED,
            FaultKind.DATA_LOST,
            FaultKind.VOLUME_SWAPPED,
            FaultKind.WAL_DAMAGED,
            FaultKind.WAL_MISSING,
            FaultKind.WAL_EMPTIED,
            FaultKind.OLDER_COPY,
            FaultKind.COPY_BOOTS,
            FaultKind.CLUSTER_PROMOTED,
            FaultKind.UPSTREAM_CUT_OFF,
            FaultKind.UPSTREAM_CRASHED,
            FaultKind.UPSTREAM_REPLACED));

    /** Of these a plan at moments of a change always has some, whatever else it draws from. */
    private static final Set<FaultKind> COSTS_THE_LEADERSHIP = EnumSet.of(
            FaultKind.POSTMASTER_KILLED,
            FaultKind.POSTMASTER_HUNG,
            FaultKind.HOST_CRASHED,
            FaultKind.POWER_LOST,
            FaultKind.NODE_CUT_OFF,
            FaultKind.MACHINE_STALLED,
            FaultKind.SWITCHOVER);

    @Test
    void theSameSeedDrawsTheSamePlan() {
        assertThat(draw("swarm", 7)).isEqualTo(draw("swarm", 7));
        assertThat(draw("swarm", 7)).isNotEqualTo(draw("swarm", 8));
    }

    @Test
    void calmDrawsNothing() {
        assertThat(draw("calm", 1).faults()).isEmpty();
    }

    @Test
    void aSingleFaultIsOneOfAnyKindSoonAndNeverOfAllNodesAtOnce() {
        var plans = plans("single-fault", 2_000);
        assertThat(plans).allSatisfy(plan -> {
            var fault = plan.faults().getFirst();
            assertThat(plan.faults()).hasSize(1);
            assertThat(plan.nodes()).isBetween(3, 5);
            assertThat(fault.at()).isBetween(Duration.ofMillis(500), Duration.ofSeconds(8));
            assertThat(fault.until()).isLessThanOrEqualTo(ROOM);
            if (fault.fault() instanceof Fault.OnNodes onNodes) {
                assertThat(onNodes.target()).isNotEqualTo(Target.ALL);
            }
        });
        assertThat(kinds(plans)).containsExactlyInAnyOrderElementsOf(USUAL);
    }

    @Test
    void aProfileForEachWordDrawsThatFaultOnly() {
        for (var kind : FaultKind.values()) {
            assertThat(kinds(plans(kind.word(), 20))).containsExactly(kind);
        }
    }

    @Test
    void aPairIsAFaultOfAnyKindAndSoonAfterItsBeginningOneThatCostsTheLeaderItsPlace() {
        var plans = plans("pair", 2_000);
        assertThat(plans).allSatisfy(plan -> {
            assertThat(plan.faults()).hasSize(2);
            var first = plan.faults().getFirst();
            var second = plan.faults().getLast();
            assertThat(second.at()).isBetween(first.at(), first.at().plusSeconds(6));
            assertThat(second.until()).isLessThanOrEqualTo(ROOM);
        });
        assertThat(kinds(plans)).containsExactlyInAnyOrderElementsOf(USUAL);
    }

    @Test
    void aCascadeIsTwoToSixFaultsInARowSomeAtOnceAndSomeLater() {
        var plans = plans("cascade", 2_000);
        assertThat(plans).allSatisfy(plan -> {
            assertThat(plan.faults().size()).isBetween(2, 6);
            assertThat(plan.faults()).isSortedAccordingTo(Comparator.comparing(PlannedFault::at));
            assertThat(plan.faults())
                    .allSatisfy(fault -> assertThat(fault.until()).isLessThanOrEqualTo(ROOM));
        });
        var between = plans.stream()
                .map(plan ->
                        plan.faults().get(1).at().minus(plan.faults().getFirst().at()))
                .toList();
        assertThat(between).anyMatch(pause -> pause.toMillis() < 5).anyMatch(pause -> pause.toSeconds() > 10);
        assertThat(kinds(plans)).containsExactlyInAnyOrderElementsOf(USUAL);
    }

    @Test
    void whatOnlyStandbysSufferFromHitsNoLeaderWhenItIsAlone() {
        assertThat(plans("replication-broken", 200))
                .allSatisfy(plan -> assertThat(plan.faults().getFirst().fault())
                        .isInstanceOfSatisfying(
                                Fault.ReplicationBroken.class,
                                broken -> assertThat(broken.target()).isNotEqualTo(Target.LEADER)));
    }

    @Test
    void aSwarmHasOneToEightFaultsWithinItsTime() {
        var plans = plans("swarm", 2_000);
        assertThat(plans).allSatisfy(plan -> {
            assertThat(plan.faults().size()).isBetween(1, 8);
            assertThat(plan.faults())
                    .allSatisfy(fault -> assertThat(fault.until()).isLessThanOrEqualTo(ROOM));
        });
        assertThat(plans.stream().map(plan -> plan.faults().size()).distinct()).hasSize(8);
        assertThat(kinds(plans)).containsExactlyInAnyOrderElementsOf(USUAL);
    }

    @Test
    void aSwarmLeavesManyKindsOut() {
        var mean = plans("swarm", 500).stream()
                .filter(plan -> plan.faults().size() == 8)
                .mapToInt(plan -> kinds(List.of(plan)).size())
                .average()
                .orElseThrow();
        assertThat(mean).isBetween(5.0, 7.5);
    }

    @Test
    void afterTheFirstFaultTheOthersComeAtMomentsOfWhatItLedTo() {
        var plans = plans("moments", 500);
        assertThat(plans).allSatisfy(plan -> {
            assertThat(plan.faults()).hasSizeBetween(2, 5);
            assertThat(plan.faults().getFirst().upon()).isEmpty();
            assertThat(plan.faults().stream().skip(1))
                    .allSatisfy(fault -> assertThat(fault.upon()).isPresent());
        });
        assertThat(plans.stream()
                        .flatMap(plan -> plan.faults().stream())
                        .flatMap(fault -> fault.upon().stream())
                        .map(FaultTrigger::moment)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(EnumSet.range(Moment.DECIDED, Moment.STREAMING));
    }

    @Test
    void everyProfileKeepsToItsKindsAndFitsLittleRoom() {
        for (var profile : Profile.all()) {
            var kinds = new HashSet<>(profile.kinds());
            if (profile.style() == Profile.Style.MOMENTS) {
                kinds.addAll(COSTS_THE_LEADERSHIP);
            } else if (profile.style() == Profile.Style.SINGLE_AND_PROMOTION) {
                kinds.add(FaultKind.CLUSTER_PROMOTED);
            } else if (profile.name().contains("no-orchestrator") || profile.style() == Profile.Style.HAND_OVER) {
                kinds.addAll(COSTS_THE_LEADERSHIP);
                Stream.of(FaultKind.values()).filter(FaultKind::isUnattended).forEach(kinds::add);
            } else if (profile.style() == Profile.Style.STORAGE) {
                kinds.addAll(COSTS_THE_LEADERSHIP);
                kinds.addAll(EnumSet.of(
                        FaultKind.REPLICATION_BROKEN,
                        FaultKind.REPLAY_PAUSED,
                        FaultKind.PAUSE,
                        FaultKind.PARAMETERS_CHANGED));
                Stream.of(FaultKind.values()).filter(FaultKind::isUnattended).forEach(kinds::add);
            }
            for (var seed = 1; seed <= 100; seed++) {
                var plan = profile.draw(seed, 3, 3, Duration.ofSeconds(3));
                assertThat(plan.faults())
                        .allSatisfy(fault ->
                                assertThat(kinds).contains(fault.fault().kind()))

                        // A trial of operations lasts until they have ended.
                        .filteredOn(_ -> profile.style() != Profile.Style.OPERATIONS
                                && profile.style() != Profile.Style.OPERATOR)
                        .allSatisfy(fault -> assertThat(fault.until()).isLessThanOrEqualTo(Duration.ofSeconds(3)));
            }
        }
    }

    @Test
    void faultsLastLongerWhereThereIsMoreRoom() {
        var longest = LongStream.rangeClosed(1, 100)
                .mapToObj(seed -> Profile.named("host-crashed").draw(seed, 3, 3, Duration.ofSeconds(450)))
                .map(plan -> plan.faults().getFirst().lasts())
                .max(Comparator.naturalOrder());
        assertThat(longest.orElseThrow()).isBetween(Duration.ofSeconds(300), Duration.ofSeconds(400));
    }

    @Test
    void aStandbyClusterHasOneFaultAndIsPromotedInHalfOfTheTrials() {
        var plans = plans("standby-cluster", 1_000);
        assertThat(plans).allMatch(FaultPlan::standbyCluster);
        assertThat(plans).allSatisfy(plan -> assertThat(plan.faults()).hasSizeBetween(1, 2));
        assertThat(plans.stream().filter(plan -> plan.faults().size() == 2).count())
                .isBetween(400L, 600L);
        assertThat(kinds(plans)).containsAll(USUAL).contains(FaultKind.UPSTREAM_CUT_OFF, FaultKind.CLUSTER_PROMOTED);
    }

    @Test
    void busyDrawsOnlyStallsWithTimeToCatchUpBetweenThem() {
        var plans = plans("busy", 200);
        assertThat(plans).allSatisfy(plan -> {
            assertThat(plan.faults()).isNotEmpty().allMatch(PlannedFault::isStall);
            for (var i = 1; i < plan.faults().size(); i++) {
                assertThat(plan.faults().get(i).at())
                        .isGreaterThanOrEqualTo(plan.faults().get(i - 1).until().plusSeconds(4));
            }
        });
        assertThat(kinds(plans))
                .containsExactlyInAnyOrder(
                        FaultKind.FSYNC_STALLED,
                        FaultKind.POSTMASTER_HUNG,
                        FaultKind.AGENT_FROZEN,
                        FaultKind.ORCHESTRATOR_PAUSED);
    }

    @Test
    void inQuorumModeTheSameGoesWrong() {
        assertThat(draw("quorum", 7)).isEqualTo(draw("single-fault", 7));
        assertThat(draw("quorum-cascade", 7)).isEqualTo(draw("cascade", 7));
        assertThat(draw("quorum-swarm", 7)).isEqualTo(draw("swarm", 7));
    }

    @Test
    void aProfileThatIsNotThereIsAskedForInVain() {
        assertThatThrownBy(() -> Profile.named("swarn"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("did you mean swarm?");
    }

    private static FaultPlan draw(String profile, long seed) {
        return Profile.named(profile).draw(seed, 3, 5, ROOM);
    }

    private static List<FaultPlan> plans(String profile, int seeds) {
        return LongStream.rangeClosed(1, seeds)
                .mapToObj(seed -> draw(profile, seed))
                .toList();
    }

    private static Set<FaultKind> kinds(List<FaultPlan> plans) {
        var kinds = new HashSet<FaultKind>();
        plans.forEach(
                plan -> plan.faults().forEach(fault -> kinds.add(fault.fault().kind())));
        return kinds;
    }
}
