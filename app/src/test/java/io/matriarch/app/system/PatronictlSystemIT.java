package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** The distribution's patronictl changes a cluster through its agents. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // made before all tests
final class PatronictlSystemIT {

    private static final String PASSWORD = "not in any log";

    private OperatedLab ops;
    private String cluster;

    @BeforeAll
    void build() throws Exception {
        ops = new OperatedLab(new LabNetwork("mxpc", "10.97.52"));
        cluster = ops.cluster;
    }

    @BeforeEach
    void awaitHealth() throws InterruptedException {
        ops.awaitHealth();
    }

    @AfterAll
    void close() {
        if (ops != null) {
            ops.close();
        }
    }

    @Test
    @Order(1)
    void writesNeedTheDeclaredCredentials() throws Exception {
        var mark = ops.mark();
        assertThat(patronictl("pause")).contains("405", "declares no patroni_password");
        assertThat(patronictl("edit-config", "--force", "--quiet", "--set", "ttl=66"))
                .contains("Configuration changed");
        ops.await("the refusal", () -> ops.events(mark, "command-refused").size() == 1);
        assertThat(patronictl("show-config")).doesNotContain("ttl: 66");
        switchOverThroughEtcd();
        ops.await("the refusal", () -> ops.events(mark, "command-refused").size() == 2);
        ops.redeclare(
                "pgbackrest_enabled:",
                "patroni_username: dba\n        patroni_password: %s\n        pgbackrest_enabled:".formatted(PASSWORD));
        ops.await(
                "the credentials",
                () -> ops.lab.hosts().stream()
                        .allMatch(host -> file(host, "config.json").contains(PASSWORD)));
        assertThat(as("dba:wrong", "pause")).contains("401", "not authenticated");
        assertThat(as("", "pause")).contains("401", "no auth header");
        assertThat(ops.events(mark, "cluster-paused")).isEmpty();
        assertThat(ops.events(mark, "command-refused")).hasSize(2);
    }

    @Test
    @Order(2)
    void switchesOverAndRecordsTheCaller() throws Exception {
        for (var command : List.of("switchover", "failover")) {
            ops.awaitHealth();
            var mark = ops.mark();
            var next = ops.standbys().getLast();
            assertThat(patronictl(command, "--candidate", next.toString(), "--force"))
                    .contains("Successfully", "over to \"%s\"".formatted(next));
            assertThat(next.ask("select pg_is_in_recovery()")).contains("f");
            assertThat(ops.events(mark, "switchover-started")).singleElement().satisfies(PatronictlSystemIT::hasCaller);
        }
    }

    @Test
    @Order(3)
    void restartsReloadsAndReinitializes() throws Exception {
        var standby = ops.standbys().getFirst();
        var name = standby.toString();
        var mark = ops.mark();
        var started = OperatedLab.startTime(standby);
        var pending = patronictl("restart", name, "--force", "--pending");
        if (patronictl("version").contains("patronictl version 3.")) {
            assertThat(pending).contains("503", "conditions are not satisfied");
        } else {
            // It sends no request to a member without a pending restart.
            assertThat(pending).doesNotContain("Success", "Failed");
        }
        assertThat(patronictl("restart", name, "--force", "--timeout", "5"))
                .contains("400", "timeout is not supported");

        standby.ask("alter system set work_mem = '7MB'");
        assertThat(patronictl("reload", name, "--force")).contains("Reload request received");
        ops.await("the reload", () -> standby.ask("show work_mem").equals(Optional.of("7MB")));
        assertThat(OperatedLab.startTime(standby)).isEqualTo(started);

        assertThat(patronictl("restart", name, "--force", "--pg-version", "99.1"))
                .contains("Success: restart on");
        assertThat(OperatedLab.startTime(standby)).isNotEmpty().isNotEqualTo(started);

        assertThat(patronictl("reinit", name, "--force", "--wait")).contains("Reinitialize is completed");
        ops.await("the copy", () -> ops.events(mark, "instance-task-completed").size() == 2);
        assertThat(ops.events(mark, "instance-task-started")).hasSize(2).allSatisfy(PatronictlSystemIT::hasCaller);
        assertThat(ops.events(mark, "instance-reload-ordered"))
                .singleElement()
                .satisfies(PatronictlSystemIT::hasCaller);
    }

    @Test
    @Order(4)
    void schedulesListsAndFlushes() throws Exception {
        var mark = ops.mark();
        var next = ops.standbys().getFirst();
        var tomorrow = Instant.now()
                .plus(Duration.ofDays(1))
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
        assertThat(patronictl("switchover", "--force", "--scheduled", tomorrow)).contains("Switchover scheduled");
        assertThat(patronictl("switchover", "--force", "--scheduled", tomorrow)).contains("409", "already scheduled");
        assertThat(patronictl("restart", next.toString(), "--force", "--scheduled", tomorrow))
                .contains("restart scheduled");
        assertThat(patronictl("list")).contains("Switchover scheduled at", "Scheduled restart", tomorrow);
        assertThat(ops.succeed("schedule", "list")).contains("switchover from " + ops.primary(), "restart of " + next);
        assertThat(patronictl("flush", "switchover")).contains("Success: scheduled switchover deleted");
        assertThat(patronictl("flush", next.toString(), "restart", "--force")).contains("Success: flush");
        assertThat(patronictl("list")).doesNotContainIgnoringCase("scheduled");

        assertThat(patronictl(
                        "switchover",
                        "--force",
                        "--candidate",
                        next.toString(),
                        "--scheduled",
                        Instant.now().plusSeconds(10).toString()))
                .contains("Switchover scheduled");
        ops.await("the switchover", () -> ops.primary().equals(next));
        assertThat(ops.events(mark, "command-refused"))
                .noneMatch(event -> event.path("code").asText().equals("unsupported"));
    }

    @Test
    @Order(5)
    void whatItWritesToEtcdIsResetAndRecordedAsRefused() throws Exception {
        var mark = ops.mark();
        assertThat(patronictl("edit-config", "--force", "--quiet", "--set", "ttl=77"))
                .contains("Configuration changed");
        ops.await("the refusal", () -> ops.events(mark, "command-refused").size() == 1);
        assertThat(patronictl("show-config")).doesNotContain("ttl: 77");

        var primary = ops.primary();
        switchOverThroughEtcd();
        ops.await("the refusal", () -> ops.events(mark, "command-refused").size() == 2);
        assertThat(ops.events(mark, "command-refused"))
                .extracting(event -> event.path("command").asText())
                .containsExactly("edit-config", "failover");
        assertThat(ops.primary()).isEqualTo(primary);
    }

    @Test
    @Order(6)
    void failsOverAPausedClusterWhosePrimaryIsGone() throws Exception {
        var failed = ops.primary();
        var next = ops.standbys().getLast();
        var mark = ops.mark();
        assertThat(patronictl("pause", "--wait")).contains("Success: cluster management is paused");
        assertThat(patronictl("list")).contains("Maintenance mode: on");
        failed.crash();
        ops.await(
                "the end of the lease",
                () -> ops.lab.holder().isEmpty()
                        && ops.lab.api().cluster().suspectedSince().isPresent());

        assertThat(patronictl("failover", "--candidate", next.toString(), "--force"))
                .contains("Successfully failed over");
        assertThat(ops.events(mark, "failover-started")).singleElement().satisfies(PatronictlSystemIT::hasCaller);
        assertThat(patronictl("resume")).contains("Success: cluster management is resumed");
        assertThat(ops.lab.api().cluster().paused()).isFalse();
        failed.boot();
    }

    @Test
    @Order(7)
    void worksOverHttpsAndIsRefusedWithoutAnOrchestrator() throws Exception {
        ops.redeclare("pgbackrest_enabled:", "patroni_ssl_enabled: true\n        pgbackrest_enabled:");
        var primary = ops.primary();
        var member = "%s%s/members/%s".formatted(ops.lab.settings().namespace(), cluster, primary);
        ops.await("HTTPS", () -> ops.lab.etcd().holder(member).contains("https://"));
        var mark = ops.mark();
        assertThat(patronictl("reload", primary.toString(), "--force")).contains("Reload request received");
        assertThat(ops.events(mark, "instance-reload-ordered"))
                .singleElement()
                .satisfies(PatronictlSystemIT::hasCaller);
        assertThat(ops.succeed("events", cluster, "--output", "json")).doesNotContain(PASSWORD);
        assertThat(ops.lab.hosts()).noneMatch(host -> file(host, "agent.log").contains(PASSWORD));
        ops.succeed("replay", cluster, "--verify");

        ops.lab.orchestrator().kill();
        assertThat(patronictl("switchover", "--force")).contains("503", "no orchestrator is connected");
    }

    private void switchOverThroughEtcd() throws Exception {
        var primary = ops.primary();
        ops.refuseConnections(primary, "INPUT", 8008, true);
        try {
            assertThat(patronictl("switchover", "--force")).contains("falling back to DCS");
        } finally {
            ops.refuseConnections(primary, "INPUT", 8008, false);
        }
    }

    private static void hasCaller(JsonNode event) {
        assertThat(event.path("caller").asText()).isEqualTo("patroni:dba");
        assertThat(event.path("callerAddress").asText()).startsWith("10.97.52.");
    }

    private static String file(LabHost host, String name) {
        return Programs.output(List.of(
                "cat",
                OperatedLab.FILES
                        .node(host.instance())
                        .resolve("agent")
                        .resolve(name)
                        .toString()));
    }

    private String patronictl(String command, String... arguments) throws Exception {
        return as("dba:" + PASSWORD, command, arguments);
    }

    private String as(String login, String command, String... arguments) throws Exception {
        var user = login.split(":", -1);
        var config = Files.writeString(
                OperatedLab.FILES.root().resolve("patronictl.yml"),
                "{ namespace: /pg/, etcd3: { hosts: '%s:2379' }, restapi: { %s } }"
                        .formatted(
                                ops.lab.etcdAddresses().getFirst(),
                                login.isEmpty()
                                        ? ""
                                        : "authentication: { username: %s, password: %s }"
                                                .formatted(user[0], user[1])));
        var words =
                Stream.concat(Stream.of(command, cluster), Stream.of(arguments)).toArray(String[]::new);
        return ops.run(List.of("patronictl", "--insecure", "--config-file", config.toString()), words)
                .out();
    }
}
