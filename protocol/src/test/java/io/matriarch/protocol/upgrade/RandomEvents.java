package io.matriarch.protocol.upgrade;

import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.backup.ArchiveHealth;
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
import io.matriarch.protocol.handover.HandoverKind;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.host.HostJob;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.ClusterName;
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
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.LinkSource;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.ConsumerFinding;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.wal.Rebuild;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;

/** Events of a small cluster in any order, also in orders that never happen. Every permitted event is among them. */
public final class RandomEvents {

    public static final ClusterName CLUSTER = new ClusterName("herd");

    private RandomEvents() {}

    /** The particulars that an event draws; few of each, so that events meet. */
    public record Draw(int kind, int instance, int other, long epoch, int operation, int second) {

        InstanceId id() {
            return CLUSTER.instance(instance);
        }

        InstanceId otherId() {
            return CLUSTER.instance(other);
        }

        Epoch epochOf() {
            return new Epoch(epoch);
        }

        OperationId operationId() {
            return new OperationId("op-" + operation);
        }

        Instant at() {
            return Instant.EPOCH.plusSeconds(second);
        }

        Timeline timeline() {
            return new Timeline((int) epoch + 1);
        }
    }

    public static Arbitrary<List<ClusterEvent>> histories() {
        return events().list().ofMaxSize(40);
    }

    public static Arbitrary<ClusterEvent> events() {
        return events(Arbitraries.integers().between(0, KINDS - 1));
    }

    /** Ends of works on one instance. */
    public static Arbitrary<ClusterEvent> endsOfTasks() {
        return events(Arbitraries.of(21, 22));
    }

    /** Ends of failovers. */
    public static Arbitrary<FailoverCompleted> completedFailovers() {
        return events(Arbitraries.just(14)).map(FailoverCompleted.class::cast);
    }

    private static Arbitrary<ClusterEvent> events(Arbitrary<Integer> kinds) {
        return Combinators.combine(
                        kinds,
                        Arbitraries.integers().between(1, 3),
                        Arbitraries.integers().between(1, 3),
                        Arbitraries.longs().between(0, 9),
                        Arbitraries.integers().between(1, 4),
                        Arbitraries.integers().between(0, 1000))
                .as(Draw::new)
                .map(RandomEvents::event);
    }

    public static final int KINDS = ClusterEvent.class.getPermittedSubclasses().length;

    public static ClusterEvent event(Draw d) {
        return switch (d.kind()) {
            case 0 -> new ClusterRegistered(CLUSTER, ClusterSettings.defaults(), d.at());
            case 1 -> new ClusterReconfigured(ClusterSettings.defaults(), d.at());
            case 2 -> new InstanceAdded(spec(d), d.at());
            case 3 -> new InstanceRemoved(d.id(), false, d.at());
            case 4 -> new BootstrapStarted(d.operationId(), d.epochOf(), d.id(), d.at());
            case 5 ->
                new BootstrapCompleted(
                        d.operationId(),
                        d.epochOf(),
                        d.id(),
                        new SystemIdentifier("7"),
                        d.timeline(),
                        d.at(),
                        Optional.empty());
            case 6 -> new InstanceJoined(d.id(), d.timeline(), "streamed", Optional.empty(), Optional.empty(), d.at());
            case 7 -> new InstanceLost(d.id(), "silence", d.at());
            case 8 -> new LeaderSuspected(d.epochOf(), d.id(), d.at(), List.of(), d.at());
            case 9 -> new LeaderRecovered(d.epochOf(), d.id(), "answers", Optional.empty(), d.at());
            case 10 ->
                new LeaderRestartOrdered(d.operationId(), d.epochOf(), d.id(), List.of(), List.of(), "crashed", d.at());
            case 11 -> new FailoverDeferred(d.epochOf(), d.id(), "lease-held", "held", List.of(), d.at());
            case 12 -> new FailoverRefused(d.epochOf(), d.id(), "too-far", "behind", List.of(), List.of(), d.at());
            case 13 ->
                new FailoverStarted(
                                d.operationId(),
                                d.epochOf(),
                                Optional.of(d.otherId()),
                                d.id(),
                                "gone",
                                d.at(),
                                d.at(),
                                List.of(),
                                List.of(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                d.at())
                        .affirmedAt(Optional.of((long) d.second()));
            default -> rest(d);
        };
    }

    private static ClusterEvent rest(Draw d) {
        return switch (d.kind()) {
            case 14 -> new FailoverCompleted(d.operationId(), d.epochOf(), d.id(), d.timeline(), List.of(), d.at());
            case 15 -> new FailoverAbandoned(d.operationId(), d.epochOf(), d.id(), "late", d.at());
            case 16 -> new SwitchoverStarted(d.operationId(), d.epochOf(), d.otherId(), d.id(), List.of(), d.at());
            case 17 -> new SwitchoverLeaderStopped(d.operationId(), d.otherId(), new Lsn(d.second()), d.at());
            case 18 -> new SwitchoverCompleted(d.operationId(), d.epochOf(), d.id(), d.timeline(), List.of(), d.at());
            case 19 -> new SwitchoverAbandoned(d.operationId(), d.epochOf(), "late", d.at());
            case 20 ->
                new InstanceTaskStarted(
                        d.operationId(), d.id(), d.second() % 2 == 0 ? TaskKind.RESTART : TaskKind.REMOVE, d.at());
            case 21 -> new InstanceTaskCompleted(d.operationId(), d.id(), d.at());
            case 22 -> new InstanceTaskFailed(d.operationId(), d.id(), "no", d.at());
            case 23 -> new ClusterPaused(d.at());
            case 24 -> new ClusterResumed(d.at());
            case 25 -> new CommandRefused("pause", "nothing-to-do", "paused", d.at());
            case 26 -> new ClusterRemovalStarted(d.operationId(), false, d.at());
            case 27 -> new ClusterRemoved(d.operationId(), false, d.at());
            default -> ofQuorum(d);
        };
    }

    private static ClusterEvent ofQuorum(Draw d) {
        return switch (d.kind()) {
            case 28 ->
                new RevocationStarted(
                        d.operationId(),
                        d.epochOf(),
                        d.id(),
                        StandbyRecord.settled(d.epochOf(), standbys(d)),
                        d.second(),
                        "gone",
                        d.at(),
                        d.at(),
                        List.of(),
                        d.at());
            case 29 -> new RevocationAbandoned(d.operationId(), d.epochOf(), "late", d.at());
            case 30 -> new StandbySetChosen(d.epochOf(), standbys(d), "streams", d.at());
            case 31 -> new InstanceHealthChanged(d.id(), Optional.of("commits hang"), d.at());
            case 32 -> new SwitchoverPrepared(d.operationId(), d.otherId(), d.at());
            case 33 -> new RolloutStarted(d.operationId(), List.of("work_mem"), d.at());
            case 34 -> new RolloutCompleted(d.operationId(), List.of(d.id()), Optional.empty(), d.at());
            case 35 -> new RolloutAbandoned(d.operationId(), "late", Optional.empty(), d.at());
            case 36 -> new InstanceRedeclared(spec(d), d.at());
            case 37 ->
                new PromotionStarted(
                        d.operationId(),
                        new Epoch(d.epoch()),
                        d.id(),
                        new UpstreamSpec(new NodeAddress("10.9.9.9"), 5432),
                        "no upstream any more",
                        d.at());
            case 38 -> new LeaderPromoted(d.operationId(), d.epochOf(), d.id(), d.timeline(), d.at());
            case 39 -> new JournalOutdated(List.of(), d.at());
            case 40 ->
                new ClusterAdopted(
                        d.id(),
                        d.epochOf(),
                        d.epochOf(),
                        new SystemIdentifier("1"),
                        d.timeline(),
                        Optional.empty(),
                        StandbySet.NONE,
                        List.of(d.otherId()),
                        Optional.empty(),
                        false,
                        false,
                        List.of(),
                        Optional.of(d.at()),
                        List.of(),
                        d.at());
            case 41 -> new AgentDecisionsImported(d.id(), new LogPosition(d.second(), 1), 2, d.at(), d.at());
            case 54 ->
                new MajorUpgradeStarted(
                        d.operationId(),
                        new UpgradePlan(15, 18, d.id(), Optional.of(d.otherId()), false, false, Optional.empty()),
                        d.at());
            case 55 ->
                new MajorUpgradeStepEnded(
                        d.operationId(), d.id(), StepResult.done(UpgradeStep.CHECK, List.of()), d.at());
            case 56 ->
                new MajorUpgradeAdvanced(
                        d.operationId(),
                        List.of(UpgradePhase.values()).get(d.second() % UpgradePhase.values().length),
                        d.epochOf(),
                        new java.util.TreeSet<>(List.of(d.otherId())),
                        new java.util.TreeMap<>(),
                        "goes on",
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(
                                new MajorUpgradeAdvanced.Primary(d.id(), new SystemIdentifier("18"), 18, d.timeline())),
                        d.at(),
                        Optional.empty());
            case 57 -> new MajorUpgradeEnded(d.operationId(), true, "done", d.at());
            case 58 -> new InstanceRebuildStarted(d.id(), rebuild(Rebuild.Method.CLONE, d.epochOf()), d.at());
            case 59 -> new InstanceRebuildRefused(d.id(), rebuild(Rebuild.Method.KEEP, d.epochOf()), d.at());
            case 42 ->
                new PasswordRotationStarted(
                        d.operationId(), List.of(new RoleName("postgres")), Optional.empty(), d.at());
            case 43 -> new PasswordsDistributed(d.operationId(), d.at());
            case 44 -> new PasswordRotationCompleted(d.operationId(), List.of(d.id()), d.at());
            case 45 -> new PasswordRotationAbandoned(d.operationId(), "late", d.at());
            case 46 -> new ScheduleCreated(d.operationId(), Maintenance.Restart.of(d.id(), false), d.at(), d.at());
            case 47 ->
                new ScheduleTriggered(d.operationId(), Maintenance.Restart.of(d.id(), false), Optional.empty(), d.at());
            case 48 -> new ScheduleCancelled(d.operationId(), Maintenance.Restart.of(d.id(), false), d.at());
            case 49 -> new ScheduleSkipped(d.operationId(), Maintenance.Restart.of(d.id(), false), "late", d.at());
            case 50 -> new InstanceReloadOrdered(d.id(), d.at());
            case 51 -> new HandoverStarted(d.operationId(), HandoverKind.FROM_PATRONI, HandoverStep.INSTALL, d.at());
            case 52 ->
                new HandoverProgressed(
                        d.operationId(), HandoverStep.MOVE_STANDBY, Optional.of(d.id()), Optional.empty(), d.at());
            case 53 -> new HandoverEnded(d.operationId(), HandoverKind.FROM_PATRONI, Optional.empty(), d.at());
            default -> ofIntegrity(d);
        };
    }

    private static ClusterEvent ofIntegrity(Draw d) {
        var result = JobResult.failed(Duration.ZERO, "wrong key");
        return switch (d.kind()) {
            case 60 ->
                new JobStarted(d.operationId(), new SideJob.Drill(false, 1, List.of()), List.of(d.id()), "", d.at());
            case 61 -> new BranchOpened(d.operationId(), d.id(), 15_432, result, d.at(), d.at());
            case 62 -> new JobEnded(d.operationId(), d.id(), "drill", result, false, d.at());
            case 63 ->
                new ArchiveGapFound(d.id(), new ArchiveHealth.Gap("repo1", "000000010000000000000007", true), d.at());
            case 64 -> new PageDamageChanged(d.id(), Optional.of("checksum failure"), d.at());
            case 65 -> new SystemRestored(d.operationId(), d.id(), new SystemIdentifier("14"), 14, d.at());
            case 66 -> new DiskStageReached(d.id(), new DiskStep(DiskStep.Stage.FILLING, "low", d.at()), d.at());
            case 67 ->
                new SiteSwitchAdvanced(
                        new SiteSwitch(
                                d.operationId(),
                                oneOf(SiteSwitch.Phase.values(), d),
                                d.at(),
                                true,
                                d.epochOf(),
                                Optional.empty(),
                                Optional.empty()),
                        "next",
                        d.at());
            case 68 -> new SiteSwitchEnded(d.operationId(), true, "done", d.at());
            case 69 ->
                new SiteRoleChanged(
                        SiteRecord.of(d.other(), oneOf(SiteRole.values(), d)),
                        Optional.of(d.timeline()),
                        "switched",
                        d.at());
            case 70 ->
                new CatalogChangeOrdered(CatalogOrder.opened(d.at(), CatalogOrder.Cause.APPLY, List.of()), d.at());
            case 71 ->
                new CatalogChanged(
                        d.id(),
                        List.of(),
                        List.of(),
                        CatalogOrder.opened(d.at(), CatalogOrder.Cause.APPLY, List.of())
                                .leaving(List.of(), List.of()),
                        d.at());
            case 72 -> new CatalogChangeAbandoned("restored", List.of(), d.at());
            case 73 -> new CatalogRepaired(d.id(), new CatalogReport.Repair(d.at(), List.of("GRANT")), d.at());
            case 74 ->
                new EtcdMoveAdvanced(
                        new EtcdMove(
                                d.operationId(),
                                List.of("http://10.0.0.9:2379"),
                                EtcdMove.Phase.MOVING,
                                d.at(),
                                Optional.empty()),
                        d.at());
            case 78 ->
                new HostSoftwareChanged(
                        d.id(),
                        Software.of(List.of("collation|libc en_US.UTF-8|2.41|2.36|0a1b", "missing|extension citext")),
                        d.at());
            case 79 ->
                new HostWorkChanged(
                        d.id(),
                        new HostWork(
                                new HostOrder(
                                        new OperationId("patch"),
                                        Optional.of(new HostJob(true, true)),
                                        Optional.empty(),
                                        false),
                                HostWork.Phase.DRAINED,
                                d.at(),
                                Optional.of("etcd needs it"),
                                Optional.of("aborted")),
                        d.at());
            case 77 -> new ClockCorrected(Duration.ofHours(-1), Optional.empty(), d.at());
            case 76 -> new TerminationDecided(d.operationId(), false, List.of(), d.at());
            case 80 ->
                new ConsumerStopped(
                        d.id(),
                        new ConsumerFinding("feed", new Timeline(2), new Lsn(64), Optional.of(new Lsn(640))),
                        d.at());
            case 81 ->
                new ConsumerUnverified(
                        d.id(), new ConsumerFinding("audit", new Timeline(2), new Lsn(64), Optional.empty()), d.at());
            case 82 ->
                new SessionEndOrdered(
                        d.id(),
                        new SessionOrder(
                                SessionOrder.Action.TERMINATE,
                                4711,
                                d.at(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of("app"),
                                Optional.of("shop"),
                                Optional.empty()),
                        d.at());
            case 75 -> new EtcdMoveEnded(d.operationId(), true, "moved", d.at());
            default -> ofImport(d);
        };
    }

    private static ClusterEvent ofImport(Draw d) {
        var source = LinkSource.parse("postgresql://app@db.test/shop" + d.instance());
        return switch (d.kind()) {
            case 83 ->
                new ImportStarted(
                        d.operationId(),
                        new ImportPlan(source, "secret", 4, List.of(), List.of(), List.of(), false, false),
                        d.at());
            case 84 ->
                new ImportAdvanced(
                        d.operationId(),
                        d.operationId(),
                        List.of(LinkStep.values()).get(d.second() % LinkStep.values().length),
                        "goes on",
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        d.at());
            case 85 ->
                new ImportEnded(d.operationId(), d.operationId(), true, "done", List.of(), d.second() % 2 == 0, d.at());
            default -> throw new IllegalStateException("a new event: add it here");
        };
    }

    private static StandbySet standbys(Draw d) {
        return StandbySet.of(List.of(d.id(), d.otherId()));
    }

    private static InstanceSpec spec(Draw d) {
        return new InstanceSpec(d.id(), new NodeAddress("10.0.0." + d.instance()), DeclaredRole.REPLICA);
    }

    private static Rebuild rebuild(Rebuild.Method method, Epoch epoch) {
        return new Rebuild("id-" + epoch, method, epoch, "pg-test-1", "diverged", Optional.empty(), Optional.empty());
    }

    private static <T> T oneOf(T[] values, Draw d) {
        return values[d.second() % values.length];
    }
}
