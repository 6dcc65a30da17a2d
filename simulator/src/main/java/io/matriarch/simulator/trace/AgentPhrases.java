package io.matriarch.simulator.trace;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.FailsafeRequest;
import java.util.Locale;
import java.util.Optional;

/** Phrases for agents' work, assignments and outcomes. */
final class AgentPhrases {

    private AgentPhrases() {}

    /** The start of a task; empty for routine checks and updates. */
    static Optional<String> beginning(ServerWork work) {
        return switch (work) {
            case ServerWork.Initialize _ -> Optional.of("creates a data directory");
            case ServerWork.StartPrimary _ -> Optional.of("starts PostgreSQL as primary");
            case ServerWork.StartStandby(var leader) ->
                Optional.of("starts PostgreSQL as a standby of " + leader.instance());
            case ServerWork.StartAlone _ -> Optional.of("starts PostgreSQL as a standby without an upstream");
            case ServerWork.Promote _ -> Optional.of("promotes PostgreSQL");
            case ServerWork.Follow(var leader) -> Optional.of("follows " + leader.instance());
            case ServerWork.Detach _ -> Optional.of("detaches PostgreSQL from its upstream");
            case ServerWork.Count count ->
                Optional.of(
                        "sets the synchronous standbys to %s in epoch %s".formatted(count.standbys(), count.epoch()));
            case ServerWork.Stop _ -> Optional.of("stops PostgreSQL");
            case ServerWork.Clone(var source, var _) -> Optional.of("takes a base backup of " + source.instance());
            case ServerWork.Rewind(var leader) -> Optional.of("runs pg_rewind against " + leader.instance());
            case ServerWork.DeleteData _ -> Optional.of("deletes its data directory");
            case ServerWork.TakeRestored _ -> Optional.of("switches to the restored data directory");
            case ServerWork.Adopt _,
                    ServerWork.Inspect _,
                    ServerWork.CheckFit _,
                    ServerWork.FindEndOfWal _,
                    ServerWork.OnStorage _,
                    ServerWork.Converge _,
                    ServerWork.Checkpoint _,
                    ServerWork.DiscardReplaced _,
                    ServerWork.Reconfigure _ -> Optional.empty();
        };
    }

    /** The end of a task, if its start was printed or it failed. */
    static Optional<String> ending(ServerWork work, WorkResult result) {
        var name = name(work);
        return switch (result) {
            case WorkResult.Plain(var outcome) -> ending(work, name, outcome);
            case WorkResult.Counted(var outcome, var barrier) -> ending(work, name, outcome);
            case WorkResult.EndOfWal(var position) ->
                Optional.of(position.map("its WAL on disk ends at %s"::formatted)
                        .orElse("the end of its WAL on disk is unknown"));
            case WorkResult.Adopted(var running, var _) ->
                running ? Optional.of("adopts the running PostgreSQL") : Optional.empty();
            case WorkResult.WalChecked(WalStorage.Check.Damaged(var damage)) ->
                Optional.of("finds " + damage.sentence());
            case WorkResult.WalChecked _,
                    WorkResult.Replayed _,
                    WorkResult.Assessed _,
                    WorkResult.Inspected _,
                    WorkResult.Fitted _ -> Optional.empty();
        };
    }

    private static Optional<String> ending(ServerWork work, String name, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done() -> beginning(work).map(_ -> name + " completed");
            case Outcome.Failed(var why) -> Optional.of("%s failed: %s".formatted(name, why));
            case Outcome.TimedOut(var what) -> Optional.of("%s timed out, outcome unknown: %s".formatted(name, what));
        };
    }

    private static String name(ServerWork work) {
        return switch (work) {
            case ServerWork.OnStorage _ -> "checking WAL";
            case ServerWork.Adopt _ -> "adopting PostgreSQL";
            case ServerWork.Inspect _ -> "inspecting the data directory";
            case ServerWork.Initialize _ -> "initdb";
            case ServerWork.StartPrimary _, ServerWork.StartStandby _, ServerWork.StartAlone _ -> "the start";
            case ServerWork.Promote _ -> "the promotion";
            case ServerWork.Follow _ -> "following";
            case ServerWork.Detach _ -> "detaching from the upstream";
            case ServerWork.Count _ -> "setting the synchronous standbys";
            case ServerWork.Stop _ -> "the stop";
            case ServerWork.Clone _ -> "the base backup";
            case ServerWork.Rewind _ -> "the rewind";
            case ServerWork.CheckFit _ -> "comparing timelines";
            case ServerWork.FindEndOfWal _ -> "finding the end of WAL";
            case ServerWork.Converge _ -> "updating slots and roles";
            case ServerWork.Checkpoint _ -> "the checkpoint";
            case ServerWork.DiscardReplaced _ -> "deleting the old data directory";
            case ServerWork.DeleteData _ -> "deleting the data directory";
            case ServerWork.TakeRestored _ -> "switching to the restored data directory";
            case ServerWork.Reconfigure _ -> "the configuration change";
        };
    }

    static String goal(Assignment goal) {
        return switch (goal) {
            case Assignment.Lead lead -> "be primary in epoch " + lead.epoch();
            case Assignment.Follow follow ->
                "follow %s in epoch %s%s"
                        .formatted(
                                follow.leader(),
                                follow.epoch(),
                                follow.leaderReady() ? "" : ", which is not ready yet");
            case Assignment.Detach detach -> "detach and accept epoch " + detach.epoch();
            case Assignment.Rest rest -> "stay stopped in epoch " + rest.epoch();
        };
    }

    /** A failsafe request or its acknowledgement. */
    static String appeal(FailsafeRequest request, InstanceId who) {
        if (!who.equals(request.leader())) {
            return "acknowledges the failsafe request: it will not acquire the leader key while %s is primary without etcd"
                    .formatted(request.leader());
        }
        return request.withdrawn()
                ? "withdraws its failsafe request"
                : "cannot reach etcd and sends a failsafe request to all members";
    }

    /** An orchestrator's message to an agent; empty for routine ones. */
    static Optional<String> telling(ToAgent message, InstanceId instance) {
        return switch (message) {
            case ToAgent.Assign(var goal) -> Optional.of("tells %s to %s".formatted(instance, goal(goal)));
            case ToAgent.Perform(var _, var epoch, var work, var _) ->
                Optional.of("tells %s, in epoch %s, to run the task: %s"
                        .formatted(
                                instance,
                                epoch,
                                work.name().toLowerCase(Locale.ROOT).replace('_', ' ')));
            case ToAgent.Retire _ -> Optional.of("tells the agent of %s to exit".formatted(instance));
            case ToAgent.Hello _,
                    ToAgent.Configure _,
                    ToAgent.RequestReport _,
                    ToAgent.Replied _,
                    ToAgent.Reload _,
                    ToAgent.Cancel _,
                    ToAgent.Upgrade _,
                    ToAgent.Links _,
                    ToAgent.FindDrift _,
                    ToAgent.ChangeCatalog _,
                    ToAgent.StopConsumers _,
                    ToAgent.Drain _,
                    ToAgent.ReadCatalog _,
                    ToAgent.Reconnect _,
                    ToAgent.Jobs _,
                    ToAgent.Consider _,
                    ToAgent.Confirm _ -> Optional.empty();
        };
    }

    static String fence(FenceOutcome outcome) {
        return switch (outcome) {
            case FenceOutcome.Fenced() -> "is fenced: all PostgreSQL processes are stopped";
            case FenceOutcome.Failed(var why) -> "could not be fenced: " + why;
            case FenceOutcome.Unreachable(var why) -> "could not be fenced, host unreachable: " + why;
            case FenceOutcome.TimedOut() -> "fencing timed out, outcome unknown";
        };
    }

    static String asked(ClusterCommand command) {
        return switch (command) {
            case ClusterCommand.Restart(var instance) -> "restart of " + instance;
            case ClusterCommand.Reinit(var instance) -> "reinit of " + instance;
            case ClusterCommand.Backup backup -> backup.type().word() + " backup";
            case ClusterCommand.Restore restore ->
                "restore to " + restore.restoration().sentence();
            case ClusterCommand.RemoveInstance(var instance, var _) -> "removal of " + instance;
            case ClusterCommand.Failover failover -> failover.force() ? "failover, forced" : "failover";
            case ClusterCommand.Apply _,
                    ClusterCommand.AddInstance _,
                    ClusterCommand.RemoveCluster _,
                    ClusterCommand.Adopt _,
                    ClusterCommand.Release _,
                    ClusterCommand.Switchover _,
                    ClusterCommand.Pause _,
                    ClusterCommand.CancelSchedule _,
                    ClusterCommand.AbortRestart _,
                    ClusterCommand.Abort _,
                    ClusterCommand.Unsupported _,
                    ClusterCommand.Maintain _,
                    ClusterCommand.UpgradeMajor _,
                    ClusterCommand.ImportDatabase _,
                    ClusterCommand.Rotate _,
                    ClusterCommand.EndSession _,
                    ClusterCommand.Host _,
                    ClusterCommand.Site _,
                    ClusterCommand.StartJob _,
                    ClusterCommand.Resume _ -> command.word();
        };
    }
}
