package io.matriarch.persistence.testing;

import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.backup.ArchiveHealth;
import io.matriarch.protocol.backup.DrillSpec;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.catalog.CatalogReport;
import io.matriarch.protocol.disk.DiskStep;
import io.matriarch.protocol.etcd.EtcdMove;
import io.matriarch.protocol.event.ActivityEvents.SessionEndOrdered;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeAbandoned;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeOrdered;
import io.matriarch.protocol.event.CatalogEvents.CatalogChanged;
import io.matriarch.protocol.event.CatalogEvents.CatalogRepaired;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.ConsumerEvents.ConsumerStopped;
import io.matriarch.protocol.event.ConsumerEvents.ConsumerUnverified;
import io.matriarch.protocol.event.EtcdEvents.EtcdMoveAdvanced;
import io.matriarch.protocol.event.EtcdEvents.EtcdMoveEnded;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.event.HostEvents.HostSoftwareChanged;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.event.ImportEvents.ImportAdvanced;
import io.matriarch.protocol.event.ImportEvents.ImportEnded;
import io.matriarch.protocol.event.ImportEvents.ImportStarted;
import io.matriarch.protocol.event.InstanceEvents.DiskStageReached;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildRefused;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceRedeclared;
import io.matriarch.protocol.event.InstanceEvents.InstanceReloadOrdered;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JobEvents.ArchiveGapFound;
import io.matriarch.protocol.event.JobEvents.BranchOpened;
import io.matriarch.protocol.event.JobEvents.JobEnded;
import io.matriarch.protocol.event.JobEvents.JobStarted;
import io.matriarch.protocol.event.JobEvents.PageDamageChanged;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.event.JournalEvents.ClockCorrected;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.JournalEvents.JournalOutdated;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.event.LifecycleEvents.CommandRefused;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutCompleted;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCancelled;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCreated;
import io.matriarch.protocol.event.RolloutEvents.ScheduleSkipped;
import io.matriarch.protocol.event.RolloutEvents.ScheduleTriggered;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationAbandoned;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationCompleted;
import io.matriarch.protocol.event.RotationEvents.PasswordRotationStarted;
import io.matriarch.protocol.event.RotationEvents.PasswordsDistributed;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchEnded;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.SwitchoverEvents.TerminationDecided;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.TaskEvents.SystemRestored;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.evidence.PhaseDuration.Phase;
import io.matriarch.protocol.handover.HandoverKind;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.host.HostJob;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.job.JobResult;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.leadership.LogPosition;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.LinkFinding;
import io.matriarch.protocol.logical.LinkSource;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.postgres.AccessRule;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.ServerVersion;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.ConsumerFinding;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartPlan;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.site.SiteToken;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceOverrides;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradePlan;
import io.matriarch.protocol.upgrade.UpgradeStep;
import io.matriarch.protocol.upgrade.UpgradedData;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.Rebuild;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** One event of every type, in an order that makes a story; and the state that it leads to. */
public final class SampleEvents {

    public static final ClusterName CLUSTER = new ClusterName("pg-test");
    public static final Instant START = Instant.parse("2026-03-01T04:05:06.789012Z");

    private static final InstanceId ONE = CLUSTER.instance(1);
    private static final InstanceId TWO = CLUSTER.instance(2);
    private static final InstanceId THREE = CLUSTER.instance(3);
    private static final Epoch FIRST = new Epoch(1);
    private static final Epoch SECOND = new Epoch(2);
    private static final Epoch THIRD = new Epoch(3);
    private static final Epoch FOURTH = new Epoch(4);
    private static final Epoch FIFTH = new Epoch(5);

    private SampleEvents() {}

    /** Every type of event at least once. */
    public static List<ClusterEvent> story() {
        return List.of(
                new ClusterRegistered(CLUSTER, settings(), at(0)),
                new InstanceAdded(spec(1, DeclaredRole.PRIMARY), at(1)),
                new InstanceAdded(spec(2, DeclaredRole.REPLICA), at(2)),
                new InstanceAdded(spec(3, DeclaredRole.OFFLINE), at(3)),
                new BootstrapStarted(operation(1), FIRST, ONE, at(4)),
                new BootstrapCompleted(
                        operation(1),
                        FIRST,
                        ONE,
                        new SystemIdentifier("7268616322854375442"),
                        new Timeline(1),
                        at(5),
                        Optional.empty()),
                new InstanceJoined(
                        TWO,
                        new Timeline(1),
                        "streams from pg-test-1 and has caught up",
                        Optional.empty(),
                        Optional.empty(),
                        at(6)),
                new InstanceLost(TWO, "it streams no more", at(7)),
                new InstanceHealthChanged(TWO, Optional.of("replay stands still"), at(8)),
                new InstanceRebuildRefused(InstanceId.parse("pg-test-9"), rebuild(Rebuild.Method.KEEP), at(8)),
                new InstanceRebuildStarted(InstanceId.parse("pg-test-9"), rebuild(Rebuild.Method.CLONE), at(8)),
                new DiskStageReached(
                        InstanceId.parse("pg-test-9"),
                        new DiskStep(DiskStep.Stage.WRITES_REFUSED, "writes are refused", at(8)),
                        at(8)),
                new ClusterReconfigured(ClusterSettings.defaults(), at(8)),
                new ClusterPaused(at(9)),
                new CommandRefused("switchover", "paused", "pg-test is paused", at(10)),
                new ClusterResumed(at(11)),
                new LeaderSuspected(FIRST, ONE, at(11), evidence(), at(12)),
                new FailoverDeferred(FIRST, ONE, "lease-held", "pg-test-1 holds the lease", evidence(), at(13)),
                new FailoverRefused(
                        FIRST, ONE, "beyond-rpo", "every candidate is too far behind", evidence(), verdicts(), at(14)),
                new LeaderRestartOrdered(
                        operation(2), FIRST, ONE, evidence(), verdicts(), "no standby has all of its WAL", at(15)),
                new LeaderRecovered(FIRST, ONE, "PostgreSQL accepts writes again", Optional.empty(), at(16)),
                new LeaderRecovered(FIRST, ONE, "well again", Optional.of(new Timeline(2)), at(16)),
                new FailoverStarted(
                        operation(3),
                        SECOND,
                        Optional.of(ONE),
                        TWO,
                        "PostgreSQL of pg-test-1 has stopped",
                        at(17),
                        at(18),
                        evidence(),
                        verdicts(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        at(19)),
                new FailoverAbandoned(operation(3), SECOND, TWO, "it was not promoted within 15 s", at(20)),
                new LeaderPromoted(operation(3), SECOND, TWO, new Timeline(2), at(21)),
                new FailoverCompleted(operation(3), SECOND, TWO, new Timeline(2), phases(), at(21)),
                new SwitchoverStarted(operation(4), THIRD, TWO, ONE, verdicts(), at(22)),
                new SwitchoverPrepared(operation(4), TWO, at(22)),
                new SwitchoverLeaderStopped(operation(4), TWO, Lsn.parse("16/B374D848"), at(23)),
                new SwitchoverAbandoned(operation(4), THIRD, "pg-test-1 did not answer", at(24)),
                new SwitchoverCompleted(operation(4), THIRD, ONE, new Timeline(3), phases(), at(25)),
                new StandbySetChosen(THIRD, StandbySet.of(List.of(TWO)), "pg-test-2 streams", at(25)),
                new RevocationStarted(
                        operation(8),
                        FOURTH,
                        ONE,
                        standbys(),
                        43,
                        "nobody hears pg-test-1",
                        at(24),
                        at(25),
                        weighed(),
                        at(25)),
                new RevocationAbandoned(operation(8), FOURTH, "2 have to pledge, and 1 can", at(25)),
                afterRevocation(),
                new InstanceTaskStarted(operation(5), THREE, TaskKind.REINIT, at(26)),
                new InstanceTaskFailed(operation(5), THREE, "pg_basebackup: no space left on device", at(27)),
                new InstanceTaskStarted(operation(6), THREE, TaskKind.REMOVE_WITH_DATA, at(28)),
                new InstanceTaskCompleted(operation(6), THREE, at(29)),
                new InstanceRedeclared(
                        new InstanceSpec(THREE, new NodeAddress("10.10.10.13"), DeclaredRole.REPLICA)
                                .withTags(Optional.of(new InstanceTags(
                                        true,
                                        50,
                                        Optional.of(new PatroniTags(true, false, true, false, Optional.of(TWO)))))),
                        at(30)),
                new InstanceRedeclared(
                        new InstanceSpec(
                                THREE,
                                new NodeAddress("10.10.10.13"),
                                DeclaredRole.REPLICA,
                                Optional.empty(),
                                Optional.of(ownSettings())),
                        at(30)),
                new InstanceRemoved(THREE, true, Optional.empty(), at(30)),
                new InstanceRemoved(THREE, false, at(30)),
                new RolloutStarted(operation(10), List.of("max_connections", "work_mem"), at(30)),
                new InstanceTaskStarted(operation(11), TWO, TaskKind.RESTART, at(30)).because("it waits for that"),
                new RolloutCompleted(operation(10), List.of(ONE, TWO), Optional.empty(), at(31)),
                new RolloutAbandoned(operation(10), "pg-test-2 did not come back", Optional.empty(), at(31)),
                new RolloutStarted(
                        operation(30),
                        List.of(),
                        Optional.of(new RestartPlan(
                                RestartScope.OUTDATED,
                                List.of(TWO),
                                Optional.of(ONE),
                                false,
                                ServerVersion.parse("17.10"),
                                List.of())),
                        at(31)),
                new RolloutAbandoned(
                        operation(30), "an operator has stopped it", Optional.of(RestartScope.OUTDATED), at(31)),
                new ScheduleCreated(
                        operation(31), new Maintenance.Switchover(Optional.of(ONE), Optional.empty()), at(90), at(31)),
                new ScheduleTriggered(
                        operation(31),
                        new Maintenance.RollingRestart(RestartScope.PENDING),
                        Optional.of(operation(32)),
                        at(31)),
                new ScheduleCancelled(operation(33), Maintenance.Restart.of(TWO, true), at(31)),
                new ScheduleSkipped(
                        operation(34),
                        new Maintenance.Restart(TWO, false, ServerVersion.parse("17.10"), Optional.of(false)),
                        "it is paused",
                        at(31)),
                new InstanceReloadOrdered(TWO, at(31)),
                new MajorUpgradeStarted(
                        operation(30),
                        new UpgradePlan(15, 18, ONE, Optional.of(THREE), false, true, Optional.empty()),
                        at(31)),
                new MajorUpgradeStepEnded(
                        operation(30),
                        ONE,
                        new StepResult(
                                UpgradeStep.UPGRADE,
                                Optional.of("no space"),
                                List.of("a note"),
                                List.of("feed (logical)"),
                                Optional.of(new UpgradedData(
                                        new SystemIdentifier("18"), Lsn.parse("0/3000028"), 4_096, "00ff"))),
                        at(31)),
                new MajorUpgradeAdvanced(
                        operation(30),
                        UpgradePhase.CLOSING,
                        FIRST,
                        new java.util.TreeSet<>(),
                        new TreeMap<>(),
                        "the check has failed",
                        Optional.of(Lsn.parse("0/30000A0")),
                        Optional.of("no space"),
                        Optional.empty(),
                        at(31),
                        Optional.empty()),
                new MajorUpgradeEnded(operation(30), false, "the upgrade was refused", at(31)),
                new ImportStarted(operation(32), importPlan(), at(31)),
                new ImportAdvanced(
                        operation(32),
                        operation(33),
                        LinkStep.REOPEN,
                        "import of shop: reopening the source",
                        List.of(LinkFinding.warning("public.cache is unlogged")),
                        Optional.of(new Import.Records(
                                List.of("GRANT CONNECT ON DATABASE shop TO PUBLIC"),
                                List.of("schema public"),
                                List.of("ALTER DATABASE shop RESET default_transaction_read_only"),
                                List.of("monitoring"),
                                Duration.ofSeconds(10))),
                        Optional.of("the primary was lost"),
                        at(31)),
                new ImportEnded(
                        operation(32),
                        operation(33),
                        false,
                        "import of shop: an operator ended it",
                        List.of(LinkFinding.obstacle(
                                "public.log has no key", "ALTER TABLE public.log REPLICA IDENTITY FULL")),
                        true,
                        at(31)),
                new PasswordRotationStarted(
                        operation(20),
                        List.of(new RoleName("postgres"), new RoleName("replicator")),
                        Optional.of("dbuser_monitor keeps its password"),
                        at(31)),
                new PasswordsDistributed(operation(20), at(31)),
                new PasswordRotationCompleted(operation(20), List.of(TWO), at(31)),
                new PasswordRotationAbandoned(operation(20), "no password was changed", at(31)),
                new PromotionStarted(
                        operation(11),
                        new Epoch(6),
                        ONE,
                        new UpstreamSpec(new NodeAddress("10.20.0.11"), 5432),
                        "pg_upstream is not declared any more",
                        at(32)),
                new JournalOutdated(
                        List.of(new Evidence.ConfigurationFound(ONE, at(30), List.of("paused"), at(31))), at(31)),
                adoption(),
                new AgentDecisionsImported(ONE, new LogPosition(17, 3), 4, at(32), at(31)),
                new HandoverStarted(operation(21), HandoverKind.FROM_PATRONI, HandoverStep.INSTALL, at(31)),
                new HandoverProgressed(
                        operation(21),
                        HandoverStep.MOVE_STANDBY,
                        Optional.of(TWO),
                        Optional.of("not streaming"),
                        at(31)),
                new HandoverEnded(
                        operation(21), HandoverKind.FROM_PATRONI, Optional.of("superseded by a release"), at(31)),
                new JobStarted(
                        operation(30),
                        new SideJob.Drill(
                                true, 2, List.of(new DrillSpec.Assertion(new DatabaseName("app"), "select true"))),
                        List.of(CLUSTER.instance(9)),
                        "restore the oldest backup",
                        at(31)),
                new BranchOpened(operation(31), CLUSTER.instance(9), 15_432, jobResult(), at(99), at(31)),
                new JobEnded(operation(30), CLUSTER.instance(9), "drill", jobResult(), false, at(31)),
                new ArchiveGapFound(
                        CLUSTER.instance(9), new ArchiveHealth.Gap("repo1", "000000010000000000000007", true), at(31)),
                new PageDamageChanged(CLUSTER.instance(9), Optional.of("checksum failure in database app"), at(31)),
                new HostSoftwareChanged(
                        CLUSTER.instance(9),
                        Software.of(List.of("collation|libc en_US.UTF-8|2.41|2.36|0a1b", "missing|extension citext")),
                        at(31)),
                new HostWorkChanged(
                        CLUSTER.instance(9),
                        new HostWork(
                                new HostOrder(
                                        new OperationId("patch"),
                                        Optional.of(new HostJob(true, true)),
                                        Optional.empty(),
                                        false),
                                HostWork.Phase.DRAINED,
                                at(31),
                                Optional.of("etcd needs it"),
                                Optional.of("aborted")),
                        at(31)),
                new CatalogChangeOrdered(catalogOrder(), at(31)),
                new CatalogChanged(
                        ONE,
                        List.of("role app: ALTER ROLE \"app\" PASSWORD ..."),
                        catalogOrder().drops(),
                        catalogOrder()
                                .leaving(List.of(), List.of(new CatalogOrder.Retry("roles", Optional.of("role app")))),
                        at(31)),
                new CatalogChangeAbandoned(
                        "the cluster is being restored", catalogOrder().drops(), at(31)),
                new EtcdMoveAdvanced(
                        new EtcdMove(
                                operation(40),
                                List.of("https://10.0.0.9:2379"),
                                EtcdMove.Phase.INVITING,
                                at(30),
                                Optional.of("etcd is unreachable")),
                        at(31)),
                new ClockCorrected(Duration.ofHours(-1), Optional.of(3), at(31)),
                new TerminationDecided(
                        operation(41), true, List.of("pid 4711 (psql, 10.0.0.7, since 12:00:01 UTC)"), at(31)),
                new EtcdMoveEnded(operation(40), false, "the move was cancelled", at(31)),
                new ConsumerStopped(
                        ONE,
                        new ConsumerFinding(
                                "feed", new Timeline(2), Lsn.parse("0/3000060"), Optional.of(Lsn.parse("0/3041000"))),
                        at(31)),
                new ConsumerUnverified(
                        ONE,
                        new ConsumerFinding("audit", new Timeline(2), Lsn.parse("0/3000060"), Optional.empty()),
                        at(31)),
                new SessionEndOrdered(
                        ONE,
                        new SessionOrder(
                                SessionOrder.Action.CANCEL,
                                4711,
                                at(20),
                                Optional.of(at(30)),
                                Optional.of(at(29)),
                                Optional.of("app"),
                                Optional.of("shop"),
                                Optional.of("10.0.0.7:40312")),
                        at(31)),
                new CatalogRepaired(
                        ONE, new CatalogReport.Repair(at(30), List.of("ALTER ROLE postgres LOGIN")), at(31)),
                new SystemRestored(operation(32), ONE, new SystemIdentifier("7268616322854375441"), 14, at(31)),
                new SiteRoleChanged(
                        new SiteRecord(1, SiteRole.DEMOTED, Optional.of(siteToken())),
                        Optional.of(new Timeline(8)),
                        "pg-test-1 has stopped",
                        at(31)),
                new SiteSwitchAdvanced(
                        new SiteSwitch(
                                operation(30),
                                SiteSwitch.Phase.WITHDRAWING,
                                at(31),
                                true,
                                new Epoch(9),
                                Optional.of(siteToken()),
                                Optional.of("pg-west was not promoted in time")),
                        "asking pg-west to refuse the token",
                        at(31)),
                new SiteSwitchEnded(operation(30), false, "the site switch was aborted", at(31)),
                new ClusterRemovalStarted(operation(7), false, at(31)),
                new ClusterRemoved(operation(7), false, at(32)));
    }

    private static ClusterAdopted adoption() {
        var epoch = new Epoch(7);
        var system = new SystemIdentifier("7268616322854375442");
        var timeline = new Timeline(6);
        return new ClusterAdopted(
                ONE,
                epoch,
                epoch.next(),
                system,
                timeline,
                Optional.of(new Timeline(8)),
                StandbySet.of(List.of(TWO)),
                List.of(TWO),
                Optional.empty(),
                true,
                false,
                List.of(operation(6)),
                Optional.of(at(31)),
                List.of(
                        new Evidence.EpochRecorded(epoch, Optional.of(ONE.value()), SECOND, at(31)),
                        new Evidence.InstanceFound(
                                ONE,
                                epoch,
                                "running as primary",
                                Optional.of(system),
                                Optional.of(timeline),
                                Optional.of(Lsn.parse("0/5000000")),
                                at(31)),
                        new Evidence.InventoryApplied(at(31))),
                at(31));
    }

    /** A failover of quorum mode, with all that a failover without it has not. */
    private static FailoverStarted afterRevocation() {
        return new FailoverStarted(
                        operation(9),
                        FIFTH,
                        Optional.of(ONE),
                        TWO,
                        "enough standbys have pledged",
                        at(24),
                        at(25),
                        List.of(new Evidence.Pledged(TWO, FIFTH, Lsn.parse("16/B374D848"), at(25))),
                        verdicts(),
                        Optional.of(StandbySet.of(List.of(THREE))),
                        Optional.of(43L),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        at(25))
                .withSharedWal(Optional.of(new SharedWal(FOURTH, new Timeline(3), Lsn.parse("16/B374D848"))))
                .affirmedAt(Optional.of(41L));
    }

    private static InstanceOverrides ownSettings() {
        var line = new AccessRule.Line("host", "all", "all", Optional.of("10.0.0.0/8"), "scram-sha-256");
        var rule = new AccessRule("for reports", AccessRule.Scope.EVERYWHERE, List.of(line));
        return new InstanceOverrides(
                Optional.of(new TreeMap<>(Map.of("work_mem", "1GB"))),
                Optional.of(new AccessSpec(List.of(rule), true)),
                Optional.of(AccessSpec.NONE));
    }

    /** A record of standbys on its way from one set to another. */
    private static StandbyRecord standbys() {
        return StandbyRecord.settled(THIRD, StandbySet.of(List.of(TWO)))
                .towards(StandbySet.of(List.of(TWO, THREE)), ONE);
    }

    /** A state with every part of it set: in the middle of a switchover, with a task, a suspicion and a standstill. */
    public static ClusterState richState() {
        var state = ClusterState.unknown(CLUSTER);
        for (var event : story().subList(0, 6)) {
            state = state.evolve(event);
        }
        return state.evolve(new InstanceTaskStarted(operation(5), THREE, TaskKind.RESTART, at(40)))
                .evolve(new LeaderSuspected(FIRST, ONE, at(41), evidence(), at(42)))
                .evolve(new SwitchoverStarted(operation(4), SECOND, ONE, TWO, verdicts(), at(43)))
                .evolve(new SwitchoverPrepared(operation(4), ONE, at(43)))
                .evolve(new SwitchoverLeaderStopped(operation(4), ONE, Lsn.parse("16/B374D848"), at(44)))
                .evolve(new FailoverDeferred(FIRST, ONE, "lease-held", "pg-test-1 holds the lease", List.of(), at(45)))
                .evolve(new StandbySetChosen(FIRST, StandbySet.of(List.of(TWO)), "pg-test-2 streams", at(46)))
                .evolve(new ClusterPaused(at(46)));
    }

    private static ImportPlan importPlan() {
        return new ImportPlan(
                LinkSource.parse("postgresql://app@db.test:6432/shop?sslmode=verify-full&sslrootcert=/etc/ca.pem"),
                "import-op-31",
                4,
                List.of("app"),
                List.of("public.log"),
                List.of("audit"),
                true,
                false);
    }

    /** A state in the middle of a revocation. */
    public static ClusterState stateOfRevocation() {
        return richState()
                .evolve(new RevocationStarted(
                        operation(8),
                        FOURTH,
                        ONE,
                        standbys(),
                        43,
                        "nobody hears pg-test-1",
                        at(47),
                        at(48),
                        evidence(),
                        at(49)));
    }

    /** The {@code number}th operation. */
    public static OperationId operation(int number) {
        return new OperationId("op-" + number);
    }

    /** {@code seconds} after the start of the story. */
    public static Instant at(int seconds) {
        return START.plusSeconds(seconds);
    }

    private static InstanceSpec spec(int seq, DeclaredRole role) {
        return new InstanceSpec(CLUSTER.instance(seq), new NodeAddress("10.10.10.1" + seq), role);
    }

    private static ClusterSettings settings() {
        var owner = new RoleName("dbuser_test");
        return new ClusterSettings(
                Duration.ofSeconds(30),
                1_048_576,
                "/pg/",
                5432,
                8008,
                Optional.of(15),
                true,
                "UTF8",
                "C",
                new TreeMap<>(Map.of("work_mem", "16MB", "max_connections", "200")),
                List.of(new RoleSpec(
                        owner, 1, true, false, false, false, true, false, false, -1, List.of(), Optional.empty())),
                List.of(new DatabaseSpec(
                        new DatabaseName("test"),
                        Optional.of(owner),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        -1,
                        false,
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty())),
                List.of("http://10.10.10.2:2379"));
    }

    private static List<Evidence> evidence() {
        return List.of(
                new Evidence.PostgresStopped(ONE, Optional.of(Lsn.parse("16/B374D848")), at(12)),
                new Evidence.PostgresStopped(ONE, Optional.empty(), at(12)),
                new Evidence.PostgresUnhealthy(ONE, "it is in recovery", at(12)),
                new Evidence.AgentUnreachable(ONE, Duration.ofMillis(1_500), at(12)),
                new Evidence.LeaderKeyAbsent(42, at(12)),
                new Evidence.LeaderKeyHeld("pg-test-1", 42, at(12)),
                new Evidence.LeaderKeyUnknown(Duration.ofSeconds(3), at(12)),
                new Evidence.StandbyReceives(TWO, Lsn.parse("16/B374D848"), at(12)),
                new Evidence.StandbyCutOff(TWO, Lsn.parse("0/0"), at(12)),
                new Evidence.FencedOverSsh(ONE, at(12)),
                new Evidence.OrderedByOperator(true, at(12)));
    }

    private static List<Evidence> weighed() {
        return List.of(
                new Evidence.Weighed(new Evidence.AgentUnreachable(ONE, Duration.ofMillis(1_500), at(12)), 2),
                new Evidence.Weighed(new Evidence.StandbyUnheard(TWO, Lsn.parse("16/B374D848"), at(12)), 1),
                new Evidence.Weighed(new Evidence.LeaderKeyHeld("pg-test-1", 42, at(12)), 0));
    }

    private static List<CandidateVerdict> verdicts() {
        return List.of(
                new CandidateVerdict(
                        TWO,
                        Verdict.CHOSEN,
                        "most advanced",
                        Optional.of(Lsn.parse("16/B374D848")),
                        Optional.of(new Timeline(1)),
                        Optional.of(0L)),
                new CandidateVerdict(
                        THREE,
                        Verdict.REJECTED,
                        "declared offline",
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
    }

    private static List<PhaseDuration> phases() {
        return List.of(
                new PhaseDuration(Phase.DETECT, Duration.ofMillis(250)),
                new PhaseDuration(Phase.FENCE, Duration.ofMillis(10_000)),
                new PhaseDuration(Phase.PROMOTE, Duration.ofNanos(57_123_456)));
    }

    private static Rebuild rebuild(Rebuild.Method method) {
        var wal = new DiscardedWal(
                new Timeline(1),
                Lsn.parse("0/3000100"),
                Lsn.parse("0/3000900"),
                Optional.of(2L),
                Optional.of(Lsn.parse("0/3000800")),
                true);
        return new Rebuild(
                "1f",
                method,
                new Epoch(2),
                "pg-test-1",
                "its timeline has diverged",
                Optional.of(wal),
                Optional.of("WAL is unreadable"));
    }

    private static CatalogOrder catalogOrder() {
        var schema = new CatalogObject(
                CatalogObject.Kind.SCHEMA, "old", Optional.of(new DatabaseName("app")), Optional.of(16_384L));
        return CatalogOrder.opened(at(31), CatalogOrder.Cause.APPLY, List.of(schema));
    }

    private static JobResult jobResult() {
        return new JobResult(
                Duration.ofSeconds(9),
                Optional.of(new JobResult.Restored(
                        "20260301-010000F", 4096, 512, Duration.ofSeconds(2), Duration.ofSeconds(3), Optional.empty())),
                List.of("assertion 1 in database app is not true"),
                Optional.empty(),
                Optional.empty());
    }

    private static SiteToken siteToken() {
        return new SiteToken(
                operation(30),
                1,
                new ClusterName("pg-west"),
                new SystemIdentifier("7268616322854375442"),
                new Timeline(6),
                Lsn.parse("16/B374D848"),
                new Timeline(8));
    }
}
