package io.matriarch.protocol.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.RestReply;
import io.matriarch.protocol.agent.RestRequest;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.drain.DrainOrder;
import io.matriarch.protocol.drain.Reconnection;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.job.JobOrders;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.LinkFinding;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkSource;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class AgentMessagesTest {

    private static final JsonMapper JSON = JsonMapper.builder()
            .addModule(new Jdk8Module())
            .addModule(new JavaTimeModule())
            .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
            .build();

    private static final String PASSWORD = "Sesame.Open-7";
    private static final InstanceId FIRST = new ClusterName("herd").instance(1);
    private static final NodeAddress ADDRESS = new NodeAddress("10.0.0.1");
    private static final OperationId OPERATION = new OperationId("op-1");
    private static final Optional<SystemIdentifier> SYSTEM = Optional.of(new SystemIdentifier("7268616322854375442"));

    private static final FailsafeRequest APPEAL = new FailsafeRequest(
            FIRST, new Epoch(3), Long.MIN_VALUE, -17, Duration.ofSeconds(8), Duration.ofSeconds(12), false);

    static Stream<ToAgent> requests() {
        return Stream.concat(
                Stream.of(
                        new ToAgent.Hello(ToAgent.PROTOCOL_VERSION, "orchestrator-1"),
                        new ToAgent.Configure(config()),
                        new ToAgent.Assign(new Assignment.Lead(
                                new Epoch(2), true, SYSTEM, Optional.of(new Lsn(-1)), Optional.empty())),
                        new ToAgent.Assign(new Assignment.Lead(
                                new Epoch(2), false, Optional.empty(), Optional.empty(), Optional.empty())),
                        new ToAgent.Assign(new Assignment.Follow(new Epoch(2), FIRST, ADDRESS, 5432, true, SYSTEM)),
                        new ToAgent.Assign(new Assignment.Rest(Epoch.NONE)),
                        new ToAgent.Consider(APPEAL),
                        new ToAgent.Confirm(APPEAL.withdraw(), List.of(FIRST)),
                        new ToAgent.RequestReport(),
                        new ToAgent.Reload(),
                        new ToAgent.Drain(new DrainOrder(
                                new OperationId("op-1"), Optional.of(InstanceId.parse("pg-test-2")), true)),
                        new ToAgent.Cancel(new OperationId("op-1")),
                        new ToAgent.Replied(3, RestReply.of(RestReply.Status.REFUSED, "paused")),
                        new ToAgent.Upgrade(new UpgradeMessage.Fetch(OPERATION, FIRST, 7)),
                        new ToAgent.FindDrift(7, Optional.empty()),
                        new ToAgent.Reconnect(7),
                        new ToAgent.StopConsumers(List.of(
                                new ConsumerFinding("feed", new Timeline(2), new Lsn(64), Optional.of(new Lsn(640))))),
                        new ToAgent.ChangeCatalog(
                                CatalogOrder.opened(
                                        Instant.EPOCH,
                                        CatalogOrder.Cause.APPLY,
                                        List.of(new CatalogObject(
                                                CatalogObject.Kind.ROLE,
                                                "old",
                                                Optional.empty(),
                                                Optional.of(16_384L)))),
                                "mark"),
                        new ToAgent.ReadCatalog(7, true, Optional.empty()),
                        new ToAgent.Jobs(new JobOrders(
                                List.of(new SideJob(new OperationId("op-1"), new SideJob.Check(), Instant.EPOCH)),
                                List.of(),
                                List.of(),
                                true,
                                List.of())),
                        links(),
                        new ToAgent.Retire(true)),
                Arrays.stream(ToAgent.Work.values())
                        .map(work -> new ToAgent.Perform(OPERATION, new Epoch(3), work, restorationFor(work))));
    }

    private static ToAgent links() {
        var plan = new ImportPlan(
                LinkSource.parse("postgresql://app@db.test/shop"),
                "secret",
                4,
                List.of("app"),
                List.of("public.log"),
                List.of("audit"),
                true,
                false);
        var imported = new Import(
                OPERATION, OPERATION, plan, LinkStep.COPY, 1, Instant.EPOCH, Import.Records.NONE, Optional.empty());
        return new ToAgent.Links(
                new Epoch(3),
                List.of(
                        new LinkOrder.OfImport(imported, Optional.of(new Secret(PASSWORD))),
                        new LinkOrder.OfFallback(OPERATION, LinkStep.FOLLOW, "FOLLOW", 15, FIRST)));
    }

    private static Optional<RestoreSpec> restorationFor(ToAgent.Work work) {
        return work == ToAgent.Work.RESTORE
                ? Optional.of(RestoreSpec.to(new RecoveryTarget.RestorePoint("before")))
                : Optional.empty();
    }

    static Stream<FromAgent> answers() {
        return Stream.of(
                new FromAgent.Welcome(ToAgent.PROTOCOL_VERSION, "abc123", FIRST, 4711),
                new FromAgent.Reported(report()),
                new FromAgent.Reported(new AgentReport(
                        0,
                        FIRST,
                        Epoch.NONE,
                        PostgresReport.of(ServerState.ABSENT),
                        Optional.empty(),
                        Duration.ZERO,
                        Optional.empty(),
                        List.of(),
                        Optional.empty())),
                new FromAgent.StaleEpoch(new Epoch(1), new Epoch(2)),
                new FromAgent.AssignmentRequested(),
                new FromAgent.Requested(
                        3,
                        new RestRequest.Maintain(Maintenance.Restart.of(FIRST, true), Optional.empty()),
                        Optional.of("10.0.0.7")),
                new FromAgent.Requested(4, new RestRequest.Reinitialize(), Optional.empty()),
                new FromAgent.Rejected(Optional.of(OPERATION), "a primary is never cloned"),
                new FromAgent.Rejected(Optional.empty(), "not understood"),
                new FromAgent.Upgrade(
                        new UpgradeMessage.Answer(OPERATION, StepResult.failed(UpgradeStep.LINK, "no space"))),
                new FromAgent.Linked(new LinkReport(
                        OPERATION,
                        "1",
                        Optional.of(new LinkReport.Result(
                                false,
                                "1 obstacle",
                                List.of(LinkFinding.obstacle("no key", "ALTER TABLE log REPLICA IDENTITY FULL")),
                                Optional.of(Import.Records.NONE))),
                        LinkReport.Status.NONE.withLagBytes(Optional.of(64L)))),
                new FromAgent.Reconnected(7, Reconnection.unknown("timed out")),
                new FromAgent.CatalogRead(7, BackupCatalog.unknown("timed out")),
                new FromAgent.DriftFound(
                        7, new DriftReport(List.of("role app: CREATE ROLE"), Optional.of("no answer"))));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void aRequestReadsBackAsItWasWritten(ToAgent message) throws JsonProcessingException {
        assertThat(JSON.readValue(JSON.writerFor(ToAgent.class).writeValueAsString(message), ToAgent.class))
                .isEqualTo(message);
    }

    @ParameterizedTest
    @MethodSource("answers")
    void anAnswerReadsBackAsItWasWritten(FromAgent message) throws JsonProcessingException {
        assertThat(JSON.readValue(JSON.writerFor(FromAgent.class).writeValueAsString(message), FromAgent.class))
                .isEqualTo(message);
    }

    @Test
    void everyMessageIsTried() {
        assertThat(requests().map(Object::getClass).distinct()).hasSize(ToAgent.class.getPermittedSubclasses().length);
        assertThat(answers().map(Object::getClass).distinct()).hasSize(FromAgent.class.getPermittedSubclasses().length);
    }

    @Test
    void theConfigurationOnDiskReadsBack() throws JsonProcessingException {
        assertThat(JSON.readValue(JSON.writeValueAsString(config()), AgentConfig.class))
                .isEqualTo(config());
    }

    @Test
    void carriesSecretsInJsonAndPrintsThemNowhere() throws JsonProcessingException {
        var message = new ToAgent.Configure(config());

        assertThat(JSON.writeValueAsString(message)).contains(PASSWORD);
        assertThat(message.toString()).doesNotContain(PASSWORD).contains("***");
        assertThat(new Secret(PASSWORD)).hasToString("***");
    }

    @Test
    void aReportKnowsTheOutcomeOfItsWorks() {
        assertThat(report().outcomeOf(OPERATION)).isPresent();
        assertThat(report().outcomeOf(new OperationId("op-2"))).isEmpty();
    }

    @Test
    void onlyARunningPrimaryIsWritable() {
        assertThat(report().postgres().isWritable()).isTrue();
        assertThat(Arrays.stream(ServerState.values()).map(PostgresReport::of)).noneMatch(PostgresReport::isWritable);
    }

    private static AgentConfig config() {
        var settings = ClusterSettings.defaults()
                .withRoles(List.of(new RoleSpec(
                        new RoleName("app"),
                        1,
                        true,
                        false,
                        false,
                        false,
                        true,
                        false,
                        false,
                        -1,
                        List.of(),
                        Optional.empty())));
        return new AgentConfig(
                FIRST,
                ADDRESS,
                "/var/lib/matriarch",
                Optional.of("/usr/lib/postgresql/15/bin"),
                List.of("http://10.0.0.9:2379"),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofMillis(2500)),
                settings,
                List.of(new Member(FIRST, ADDRESS)),
                new Secret(PASSWORD),
                new Secret(PASSWORD),
                new TreeMap<>(Map.of(new RoleName("app"), new Secret(PASSWORD))));
    }

    private static AgentReport report() {
        return new AgentReport(
                12,
                FIRST,
                new Epoch(3),
                new PostgresReport(
                        ServerState.RUNNING,
                        Optional.of(ServerRole.PRIMARY),
                        SYSTEM,
                        Optional.of(new Timeline(4)),
                        Optional.of(Lsn.parse("16/B374D848")),
                        Optional.of(Lsn.ZERO),
                        Optional.of(new PostgresReport.Upstream(
                                Optional.of(ADDRESS), true, Optional.of(Duration.ofMillis(120)), Optional.empty())),
                        List.of(new PostgresReport.StandbyLink(
                                "herd-2", "streaming", Optional.of(new Lsn(9)), Optional.empty(), Optional.empty())),
                        Optional.of(150_018),
                        Optional.empty()),
                Optional.of(new Epoch(3)),
                Duration.ofMillis(7_400),
                Optional.of(new AgentReport.Activity("clone", Optional.of(10L), Optional.empty(), Optional.empty())),
                List.of(new AgentReport.Outcome(OPERATION, Optional.of("disk full"))),
                Optional.of("waiting"));
    }
}
