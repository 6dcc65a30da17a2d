package io.matriarch.orchestrator.event;

import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.inventory.PlanStep;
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
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.evidence.PhaseDuration;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.logical.LinkFinding;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.Rebuild;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The text of each event: a sentence and, for a decision, lines with its evidence and candidates. */
public final class EventSentences {

    private EventSentences() {}

    /** The event in one sentence, without its time and number. */
    public static String sentence(ClusterEvent event) {
        return switch (event) {
            case ClusterRegistered e -> "cluster %s registered".formatted(e.cluster());
            case ClusterReconfigured e -> "cluster settings changed";
            case InstanceAdded e ->
                "%s added on %s as %s"
                        .formatted(
                                e.instance().id(),
                                e.instance().address(),
                                word(e.instance().role()));
            case InstanceRedeclared e ->
                "%s is now declared %s%s"
                        .formatted(
                                e.instance().id(),
                                PlanStep.use(e.instance()),
                                e.instance()
                                        .own()
                                        .map(own ->
                                                ", with instance-level %s".formatted(String.join(" and ", own.names())))
                                        .orElse(""));
            case InstanceRemoved e ->
                "%s removed from the cluster; its data %s".formatted(e.instance(), fate(e.dataDeleted()));
            case BootstrapStarted e ->
                "bootstrapping %s as the first leader, epoch %s".formatted(e.leader(), e.epoch());
            case BootstrapCompleted e ->
                "bootstrap completed: %s is the leader, epoch %s, timeline %s, system identifier %s"
                                .formatted(e.leader(), e.epoch(), e.timeline(), e.system())
                        + e.recovered()
                                .map(data -> "; its data are from " + data.sentence())
                                .orElse("");
            case InstanceJoined e -> "%s joined on timeline %s: %s".formatted(e.instance(), e.timeline(), e.how());
            case InstanceRebuildStarted e -> rebuild(e.instance(), e.rebuild());
            case InstanceRebuildRefused e -> rebuild(e.instance(), e.rebuild());
            case DiskStageReached e -> e.instance() + ": " + e.step().message();
            case SiteSwitchAdvanced e -> e.summary();
            case SiteSwitchEnded e -> e.summary();
            case SiteRoleChanged e ->
                "this site is %s in generation %d: %s"
                        .formatted(e.record().role().word(), e.record().generation(), e.reason());
            case JobStarted e -> IntegritySentences.of(e);
            case BranchOpened e -> IntegritySentences.of(e);
            case JobEnded e -> IntegritySentences.of(e);
            case HostSoftwareChanged e -> IntegritySentences.of(e);
            case HostWorkChanged e -> e.instance() + ", " + e.work().words();
            case PageDamageChanged e -> IntegritySentences.of(e);
            case SystemRestored e -> IntegritySentences.of(e);
            case CatalogChangeOrdered e -> CatalogSentences.of(e);
            case CatalogChanged e -> CatalogSentences.of(e);
            case CatalogChangeAbandoned e -> CatalogSentences.of(e);
            case EtcdMoveAdvanced e ->
                "%s waits for %s".formatted(e.move().title(), e.move().waitsFor());
            case ClockCorrected e ->
                "the orchestrator's clock was set %s by %s"
                        .formatted(e.by().isNegative() ? "back" : "forward", Amounts.duration(e.by().abs()));
            case TerminationDecided e
            when e.allowed() && e.transactions().isEmpty() -> "the drain is over, and the restart begins";
            case TerminationDecided e ->
                e.allowed()
                        ? "ending the transactions that have outlasted the drain: "
                                + String.join(", ", e.transactions())
                        : "the operation is aborted if a transaction outlasts the drain";
            case EtcdMoveEnded e -> e.summary();
            case CatalogRepaired e -> CatalogSentences.of(e);
            case ConsumerStopped e -> e.finding().ahead();
            case ConsumerUnverified e -> e.finding().unverified();
            case SessionEndOrdered e -> "ordered to " + e.order().words(e.instance());
            case ArchiveGapFound e -> e.gap().sentence();
            case InstanceHealthChanged e ->
                e.ailment()
                        .map(what -> "%s is unhealthy: %s".formatted(e.instance(), what))
                        .orElseGet(() -> "%s is healthy again".formatted(e.instance()));
            case InstanceLost e -> "%s is unavailable: %s".formatted(e.instance(), e.reason());
            case LeaderSuspected e ->
                "leader %s is suspected to have failed; last seen healthy %s earlier"
                        .formatted(e.leader(), between(e.lastWellAt(), e.at()));
            case LeaderRecovered e -> "leader %s is healthy again: %s".formatted(e.leader(), e.how());
            case LeaderRestartOrdered e -> "restarting leader %s in place: %s".formatted(e.leader(), e.reason());
            case FailoverDeferred e -> "failover from %s deferred (%s): %s".formatted(e.leader(), e.code(), e.reason());
            case FailoverRefused e -> "failover from %s refused (%s): %s".formatted(e.leader(), e.code(), e.reason());
            case RevocationStarted e ->
                "fencing primary %s by detaching its synchronous standbys, epoch %s (%s): %s"
                        .formatted(e.from(), e.epoch(), counted(e.standbys()), e.reason());
            case RevocationAbandoned e ->
                "fencing by detaching the synchronous standbys aborted: %s".formatted(e.reason());
            case StandbySetChosen e ->
                "synchronous standbys of epoch %s set to %s: %s".formatted(e.epoch(), e.standbys(), e.reason());
            case FailoverStarted e -> started(e);
            case PromotionStarted e ->
                "promoting standby %s, epoch %s, and detaching it from upstream %s: %s"
                        .formatted(e.leader(), e.epoch(), e.from(), e.reason());
            case FailoverCompleted e ->
                "failover completed: %s is the leader, epoch %s, timeline %s; %s"
                        .formatted(e.leader(), e.epoch(), e.timeline(), phases(e.phases()));
            case LeaderPromoted e ->
                "%s is promoted, epoch %s, timeline %s; waiting for the first acknowledged write"
                        .formatted(e.leader(), e.epoch(), e.timeline());
            case FailoverAbandoned e -> "failover to %s aborted: %s".formatted(e.candidate(), e.reason());
            case SwitchoverStarted e ->
                "switchover from %s to %s started, epoch %s%s"
                        .formatted(
                                e.from(),
                                e.to(),
                                e.epoch(),
                                e.reason().map(why -> ": " + why).orElse(""));
            case SwitchoverPrepared e ->
                "%s is being demoted%s"
                        .formatted(
                                e.from(),
                                e.drain()
                                        .map(wait -> ", after a drain of " + Amounts.seconds(wait))
                                        .orElse(""));
            case SwitchoverLeaderStopped e -> "%s has stopped; its WAL ends at %s".formatted(e.from(), e.endOfWal());
            case SwitchoverCompleted e ->
                "switchover completed: %s is the leader, epoch %s, timeline %s; %s"
                        .formatted(e.leader(), e.epoch(), e.timeline(), phases(e.phases()));
            case SwitchoverAbandoned e -> "switchover aborted: %s".formatted(e.reason());
            case InstanceTaskStarted e ->
                "%s of %s started%s%s"
                        .formatted(
                                e.kind().word(),
                                e.instance(),
                                e.restoration()
                                        .map(what -> ", to " + what.sentence()
                                                + ", in a separate data directory while the cluster stays online")
                                        .orElse(""),
                                e.reason().map(why -> ": " + why).orElse(""));
            case InstanceTaskCompleted e -> completed("task", e);
            case InstanceTaskFailed e -> failed("task", e);
            case RolloutStarted e -> MaintenanceSentences.started(e);
            case RolloutCompleted e -> MaintenanceSentences.completed(e);
            case RolloutAbandoned e -> MaintenanceSentences.aborted(e);
            case ScheduleCreated e ->
                "%s scheduled for %s (id %s)".formatted(e.what().words(), e.due(), e.schedule());
            case ScheduleTriggered e -> MaintenanceSentences.triggered(e);
            case ScheduleCancelled e ->
                "the scheduled %s is cancelled".formatted(e.what().words());
            case ScheduleSkipped e ->
                "the scheduled %s is skipped: %s".formatted(e.what().words(), e.reason());
            case InstanceReloadOrdered e -> "reloading the configuration of %s".formatted(e.instance());
            case ImportStarted e -> ImportSentences.started(e);
            case ImportAdvanced e -> e.summary();
            case ImportEnded e -> e.summary();
            case MajorUpgradeStarted e -> MajorUpgradeSentences.started(e);
            case MajorUpgradeStepEnded e -> MajorUpgradeSentences.stepEnded(e);
            case MajorUpgradeAdvanced e -> "major upgrade: " + e.summary();
            case MajorUpgradeEnded e -> e.summary();
            case PasswordRotationStarted e ->
                "rotating the passwords of %s%s"
                        .formatted(
                                listed(e.roles()),
                                e.note().map(note -> "; " + note).orElse(""));
            case PasswordsDistributed e ->
                "the agents of all running servers have the new replication password; changing the roles";
            case PasswordRotationCompleted e ->
                e.pending().isEmpty()
                        ? "password rotation completed"
                        : "password rotation completed; pending on %s until an orchestrator reaches the agent"
                                .formatted(listed(e.pending()));
            case PasswordRotationAbandoned e -> "password rotation aborted: %s".formatted(e.reason());
            case ClusterPaused e ->
                e.handsOff().isPresent()
                        ? "automatic failover paused; agents will not start or reconfigure anything"
                        : "automatic failover paused";
            case ClusterResumed e -> "automatic failover resumed";
            case AgentDecisionsImported e ->
                e.events() == 0
                        ? "with no orchestrator, the agent of %s held the decider key".formatted(e.decider())
                        : "with no orchestrator, the agent of %s decided the next %s"
                                .formatted(e.decider(), e.events() == 1 ? "event" : e.events() + " events");
            case CommandRefused e -> "%s refused (%s): %s".formatted(e.command(), e.code(), e.reason());
            case HandoverStarted e -> HandoverSentences.of(e);
            case HandoverProgressed e -> HandoverSentences.of(e);
            case HandoverEnded e -> HandoverSentences.of(e);
            case ClusterRemovalStarted e -> "removing the cluster; its data %s".formatted(fate(e.deleteData()));
            case ClusterRemoved e -> "cluster removed; its data %s".formatted(fate(e.dataDeleted()));
            case JournalOutdated e ->
                "the journal is older than the cluster; nothing is decided or sent to the agents until the cluster is adopted, which requires `matriarch apply`";
            case ClusterAdopted e -> adopted(e);
        };
    }

    private static String adopted(ClusterAdopted e) {
        return "cluster adopted as found: %s is the leader, epoch %s, timeline %s, system identifier %s%s%s"
                .formatted(
                        e.leader(),
                        e.epoch(),
                        e.timeline(),
                        e.system(),
                        e.standbys().isEmpty() ? "" : ", synchronous standbys " + e.standbys(),
                        e.paused() ? ", paused" : "");
    }

    /** What a decision rests on, a line for each fact and each candidate; none for other events. */
    public static List<String> details(ClusterEvent event) {
        return switch (event) {
            case LeaderSuspected e -> details(e.evidence(), List.of());
            case LeaderRestartOrdered e -> details(e.evidence(), e.candidates());
            case FailoverDeferred e -> details(e.evidence(), List.of());
            case FailoverRefused e -> details(e.evidence(), e.candidates());
            case RevocationStarted e -> details(e.evidence(), List.of());
            case FailoverStarted e -> details(e.evidence(), e.candidates());
            case SwitchoverStarted e -> details(List.of(), e.candidates());
            case MajorUpgradeStepEnded e -> MajorUpgradeSentences.details(e);
            case ImportStarted _ -> List.of();
            case ImportAdvanced e -> ImportSentences.details(e);
            case ImportEnded e ->
                e.findings().stream().flatMap(LinkFinding::lines).toList();
            case MajorUpgradeStarted _, MajorUpgradeAdvanced _, MajorUpgradeEnded _ -> List.of();
            case ClusterRegistered e -> List.of();
            case ClusterReconfigured e -> List.of();
            case InstanceAdded e -> List.of();
            case InstanceRedeclared e -> List.of();
            case InstanceRemoved e -> List.of();
            case BootstrapStarted e -> List.of();
            case BootstrapCompleted e -> List.of();
            case InstanceJoined e -> List.of();
            case InstanceLost e -> List.of();
            case InstanceHealthChanged e -> List.of();
            case InstanceRebuildStarted _, InstanceRebuildRefused _, DiskStageReached _ -> List.of();
            case SiteSwitchAdvanced _, SiteSwitchEnded _, SiteRoleChanged _ -> List.of();
            case HostSoftwareChanged _,
                    HostWorkChanged _,
                    JobStarted _,
                    PageDamageChanged _,
                    SystemRestored _,
                    ArchiveGapFound _ -> List.of();
            case EtcdMoveAdvanced _, EtcdMoveEnded _, TerminationDecided _, ClockCorrected _ -> List.of();
            case CatalogChangeOrdered _, CatalogChangeAbandoned _, CatalogRepaired _ -> List.of();
            case ConsumerStopped _, ConsumerUnverified _, SessionEndOrdered _ -> List.of();
            case CatalogChanged e -> CatalogSentences.details(e);
            case BranchOpened e -> IntegritySentences.details(e.result());
            case JobEnded e -> IntegritySentences.details(e.result());
            case LeaderRecovered e -> List.of();
            case FailoverCompleted e -> List.of();
            case LeaderPromoted e -> List.of();
            case FailoverAbandoned e -> List.of();
            case RevocationAbandoned e -> List.of();
            case StandbySetChosen e -> List.of();
            case SwitchoverPrepared e -> List.of();
            case SwitchoverLeaderStopped e -> List.of();
            case SwitchoverCompleted e -> List.of();
            case SwitchoverAbandoned e -> List.of();
            case InstanceTaskStarted e -> List.of();
            case InstanceTaskCompleted e -> List.of();
            case InstanceTaskFailed e -> List.of();
            case RolloutStarted e ->
                e.restart().map(MaintenanceSentences::steps).orElse(List.of());
            case ScheduleCreated _,
                    ScheduleTriggered _,
                    ScheduleCancelled _,
                    ScheduleSkipped _,
                    InstanceReloadOrdered _ -> List.of();
            case RolloutCompleted e -> List.of();
            case RolloutAbandoned e -> List.of();
            case PasswordRotationStarted e -> List.of();
            case PasswordsDistributed e -> List.of();
            case PasswordRotationCompleted e -> List.of();
            case PasswordRotationAbandoned e -> List.of();
            case PromotionStarted e -> List.of();
            case ClusterPaused e -> List.of();
            case ClusterResumed e -> List.of();
            case AgentDecisionsImported e -> List.of();
            case CommandRefused e -> List.of();
            case HandoverStarted e -> List.of();
            case HandoverProgressed e -> List.of();
            case HandoverEnded e -> List.of();
            case ClusterRemovalStarted e -> List.of();
            case ClusterRemoved e -> List.of();
            case JournalOutdated e -> details(e.evidence(), List.of());
            case ClusterAdopted e -> details(e.evidence(), List.of());
        };
    }

    /** {@code detect 0.21 s, fence 9.87 s, promote 0.06 s, in all 10.14 s}. */
    public static String phases(List<PhaseDuration> phases) {
        if (phases.isEmpty()) {
            return "no phase was measured";
        }
        var all = phases.stream().map(PhaseDuration::duration).reduce(Duration.ZERO, Duration::plus);
        return phases.stream()
                .map(phase -> "%s %s".formatted(name(phase.phase()), Amounts.seconds(phase.duration())))
                .collect(Collectors.joining(", ", "", ", total " + Amounts.seconds(all)));
    }

    /** The journal has one time for all that precedes the shutdown. Most of it can be the wait for a transaction. */
    private static String name(PhaseDuration.Phase phase) {
        return phase == PhaseDuration.Phase.CHECKPOINT ? "checkpoint and drain" : word(phase);
    }

    static String completed(String task, InstanceTaskCompleted e) {
        return "%s of %s completed".formatted(task, e.instance());
    }

    static String failed(String task, InstanceTaskFailed e) {
        return "%s of %s failed: %s".formatted(task, e.instance(), e.reason());
    }

    private static String counted(StandbyRecord standbys) {
        return String.join(
                ", previously ",
                standbys.inForce().reversed().stream()
                        .map(set -> set + " must acknowledge commits")
                        .toList());
    }

    private static String started(FailoverStarted e) {
        if (e.restored().isPresent()) {
            return "promoting %s from restored data, epoch %s: %s".formatted(e.to(), e.epoch(), e.reason());
        }
        var loss = e.possibleLoss()
                .map(possible -> "; possible loss: " + words(possible))
                .orElse("");
        if (Reconfirmation.isBegunBy(e)) {
            return "%s stays the leader, and takes epoch %s: %s%s".formatted(e.to(), e.epoch(), e.reason(), loss);
        }
        var from = e.from().map(leader -> "from %s ".formatted(leader)).orElse("");
        return "failover %sto %s started, epoch %s: %s%s".formatted(from, e.to(), e.epoch(), e.reason(), loss);
    }

    /** {@code none}, a size, or a size with its upper bound. */
    public static String words(PossibleLoss loss) {
        return Amounts.loss(loss);
    }

    private static List<String> details(List<Evidence> evidence, List<CandidateVerdict> candidates) {
        var lines = new ArrayList<String>();
        evidence.forEach(fact -> lines.add("evidence: " + fact.sentence()));
        candidates.forEach(candidate -> lines.add(line(candidate)));
        return lines;
    }

    private static String line(CandidateVerdict candidate) {
        var known = new ArrayList<String>();
        candidate.received().ifPresent(lsn -> known.add("received " + lsn));
        candidate.timeline().ifPresent(timeline -> known.add("timeline " + timeline));
        candidate.lagBytes().ifPresent(lag -> known.add(Amounts.bytes(lag) + " behind"));
        return "%s %s: %s%s"
                .formatted(
                        word(candidate.verdict()),
                        candidate.instance(),
                        candidate.reason(),
                        known.isEmpty() ? "" : known.stream().collect(Collectors.joining(", ", " (", ")")));
    }

    private static String between(java.time.Instant from, java.time.Instant to) {
        return Amounts.seconds(Duration.between(from, to));
    }

    private static String fate(boolean deleted) {
        return deleted ? "is deleted" : "is kept on disk, unless an earlier --delete-data has deleted it";
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String listed(List<?> names) {
        return names.stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    private static String rebuild(InstanceId instance, Rebuild rebuild) {
        var discarded = rebuild.wal()
                        .map(DiscardedWal::words)
                        .orElse(rebuild.unreadable().isPresent() ? "no readable WAL" : "no WAL")
                + rebuild.unreadable().map("; %s"::formatted).orElse("");
        return switch (rebuild.method()) {
            case REWIND ->
                "rewinding %s to %s (%s): discards %s"
                        .formatted(instance, rebuild.source(), rebuild.reason(), discarded);
            case CLONE ->
                "cloning %s from %s (%s): discards %s"
                        .formatted(instance, rebuild.source(), rebuild.reason(), discarded);
            case KEEP ->
                instance + " "
                        + rebuild.wal()
                                .map(wal ->
                                        "keeps its data: %s lacks %s, which no decision gave up; `matriarch list` shows the choices"
                                                .formatted(rebuild.source(), wal.words()))
                                .orElse("keeps its data");
        };
    }
}
