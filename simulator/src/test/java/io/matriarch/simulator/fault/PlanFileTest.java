package io.matriarch.simulator.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlanFileTest {

    private static final StoredPlan PLAN = new StoredPlan(
            Optional.of("leader-vanishes"),
            Optional.of("shows how a plan looks"),
            Optional.of("swarm"),
            OptionalLong.of(-17),
            Optional.of(Duration.ofSeconds(30)),
            OptionalLong.of(0),
            new FaultPlan(
                    3,
                    1,
                    true,
                    false,
                    List.of(
                            new PlannedFault(
                                    Duration.ofMillis(2_500),
                                    Duration.ofSeconds(20),
                                    new Fault.HostCrashed(Target.LEADER)),
                            PlannedFault.at(Duration.ofSeconds(4), new Fault.Switchover()),
                            new PlannedFault(
                                    Duration.ofSeconds(5),
                                    Duration.ofMillis(1),
                                    new Fault.NodeHalfCutOff(Target.ALL, true)),
                            PlannedFault.at(Duration.ofSeconds(5), new Fault.PostmasterKilled(Target.LEADER))
                                    .upon(new FaultTrigger(Moment.KEY_TAKEN, Duration.ofMillis(8)))),
                    ZoneLayout.NONE,
                    SyncLayout.DEFAULT),
            Optional.empty());

    @Test
    void looksLikeSomethingToReadAndToChange() {
        assertThat(PlanFile.write(PLAN)).isEqualTo("""
                        {
                          "name" : "leader-vanishes",
                          "why" : "shows how a plan looks",
                          "profile" : "swarm",
                          "seed" : -17,
                          "settings" : {"pg_rto" : "30s", "pg_rpo" : 0},
                          "nodes" : 3,
                          "offline" : 1,
                          "standby_cluster" : true,
                          "faults" : [
                            {"at" : "2.5s", "lasts" : "20s", "fault" : "host-crashed", "target" : "leader"},
                            {"at" : "4s", "fault" : "switchover"},
                            {"at" : "5s", "lasts" : "0.001s", "fault" : "node-half-cut-off", "target" : "all", "outgoing" : true},
                            {"at" : "5s", "upon" : "key-taken", "after" : "0.008s", "fault" : "postmaster-killed", "target" : "leader"}
                          ]
                        }
                        """);
    }

    @Test
    void readsWhatItWrote() {
        assertThat(PlanFile.read("x.json", PlanFile.write(PLAN))).isEqualTo(new PlanReading.Read(PLAN));
    }

    @Test
    void readsEveryPlanThatIsDrawn() {
        for (var profile : Profile.all()) {
            for (var seed = 1; seed <= 50; seed++) {
                var plan = StoredPlan.of(seed, profile.draw(seed, 3, 5, Duration.ofSeconds(45)));
                assertThat(PlanFile.read("x.json", PlanFile.write(plan))).isEqualTo(new PlanReading.Read(plan));
            }
        }
    }

    @Test
    void aPlanNeedsNoMoreThanNodesAndFaults() {
        assertThat(PlanFile.read("x.json", "{\"nodes\": 3, \"faults\": []} // that is all"))
                .isInstanceOf(PlanReading.Read.class);
    }

    @Test
    void namesFilePathValueAndRuleOfEverythingThatIsWrong() {
        assertThat(refusals("""
                        {
                          "sed": 1,
                          "profile": "swarn",
                          "seed": 1.5,
                          "settings": {"pg_rto": "30", "pg_rpo": -1, "ttl": 3},
                          "nodes": 20,
                          "faults": [
                            {"at": "1s", "lasts": "1s", "fault": "host-crushed", "target": "leader"},
                            {"at": "1s", "lasts": "1s", "fault": "clock-rate", "target": "boss", "rate": 7},
                            {"at": "1s", "lasts": "1s", "fault": "clock-rate", "target": "leader", "rate": 7},
                            {"at": "-1s", "lasts": "PT2H", "fault": "etcd-frozen", "target": "leader"},
                            {"at": "1s", "lasts": "1s", "fault": "switchover"},
                            {"fault": "node-half-cut-off", "target": "all", "outgoing": "yes"},
                            {"at": "1s", "upon": "lunch", "after": "1s", "fault": "switchover"},
                            {"at": "1s", "upon": "promoted", "fault": "switchover"},
                            {"at": "1s", "after": "1s", "fault": "switchover"},
                            7
                          ]
                        }
                        """))
                .containsExactlyInAnyOrder(
                        "x.json: sed: '1': unknown field; did you mean seed?",
                        "x.json: settings.ttl: '3': unknown field",
                        "x.json: nodes: '20': expected the number of instances, from 2 to 9",
                        "x.json: faults[0].fault: 'host-crushed': unknown fault; did you mean host-crashed?",
                        "x.json: faults[1].target: 'boss': expected one of the targets leader, candidate, standby, all, decider, leader_zone, other_zone, standbys",
                        "x.json: faults[2]: 'clock-rate': rate 7.0 must be from 0.5 to 2",
                        "x.json: faults[3].target: 'leader': unknown field",
                        "x.json: faults[3].at: '-1s': expected a duration such as 12.345s, 200ms or PT12.345S",
                        "x.json: faults[3].lasts: 'PT2H': must be from 0s to 3600s",
                        "x.json: faults[4].lasts: '1s': must be omitted: switchover is instantaneous",
                        "x.json: faults[5].at: expected a duration such as 12.345s, 200ms or PT12.345S",
                        "x.json: faults[5].lasts: expected a duration such as 12.345s, 200ms or PT12.345S",
                        "x.json: faults[5].outgoing: 'yes': expected true or false",
                        "x.json: faults[6].upon: 'lunch': expected one of the triggers decided, pledged, handed-over,"
                                + " writes-ended, key-gone, key-taken, promoted, completed, abandoned, streaming, decider-acquired"
                                + ", task-started, task-completed, rollout-started, rotation-started, passwords-distributed"
                                + ", schedule-created, schedule-triggered, removal-started, upgrade-checking, upgrade-rehearsing"
                                + ", upgrade-stopping, upgrade-upgrading, upgrade-linking, upgrade-starting, upgrade-analyzing"
                                + ", upgrade-extensions, upgrade-backup, upgrade-unconfirmed, upgrade-confirming, upgrade-aborting"
                                + ", upgrade-rolling-back, upgrade-restarting, upgrade-closing, handover-install, handover-pause-patroni"
                                + ", handover-verify, handover-prepare, handover-start-standby-agents, handover-start-primary-agent, handover-move-standby"
                                + ", handover-manage-primary, handover-drop-slots, handover-undo, handover-suspend, handover-stop-agents"
                                + ", handover-restore-patroni, handover-start-patroni, handover-resume-patroni, handover-ended",
                        "x.json: faults[7].after: expected a duration such as 12.345s, 200ms or PT12.345S",
                        "x.json: faults[8].after: '1s': after requires upon",
                        "x.json: faults[9]: '7': expected an object with at, fault and the fault's parameters",
                        "x.json: profile: 'swarn': unknown profile; did you mean swarm?; use one of "
                                + String.join(", ", Profile.generalNames()) + ", or the name of a fault",
                        "x.json: seed: '1.5': expected an integer",
                        "x.json: settings.pg_rto: '30': expected a duration such as 12.345s, 200ms or PT12.345S",
                        "x.json: settings.pg_rpo: '-1': expected an integer, 0 or more");
    }

    @Test
    void refusesWhatIsNoJson() {
        assertThat(refusals("{\"nodes\": 3")).singleElement().asString().startsWith("x.json: line 1, column ");
        assertThat(refusals("{\"nodes\": 3, \"nodes\": 4, \"faults\": []}"))
                .singleElement()
                .asString()
                .contains("Duplicate");
        assertThat(refusals("")).isNotEmpty();
        assertThat(refusals("[]")).containsExactly("x.json: '[]': expected an object with nodes and faults");
    }

    @Test
    void saysWhichFileIsNotThere(@TempDir Path directory) throws IOException {
        var file = directory.resolve("plan.json");
        assertThat(PlanFile.load(file)).isInstanceOf(PlanReading.Refused.class);
        Files.writeString(file, PlanFile.write(PLAN));
        assertThat(PlanFile.load(file)).isEqualTo(new PlanReading.Read(PLAN));
    }

    private static List<String> refusals(String text) {
        return switch (PlanFile.read("x.json", text)) {
            case PlanReading.Read(var plan) -> List.of("read: " + plan);
            case PlanReading.Refused(var errors) ->
                errors.stream().map(PlanError::sentence).toList();
        };
    }

    @Test
    void nobodyIsPromotedWhereThereIsNoStandbyCluster() {
        assertThat(refusals("""
                        {"nodes": 3, "faults": [{"at": "1s", "fault": "cluster-promoted"}]}
                        """))
                .containsExactly(
                        "x.json: standby_cluster: 'false': must be true, because cluster-promoted requires it");
    }
}
