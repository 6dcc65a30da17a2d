package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.agent.state.LeaseCall;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Recording;
import io.matriarch.etcd.lease.LeaderLease.Release;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.report.AgentReport;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** The log's wording for what the agent does and for its status. */
public final class LogMessages {

    private LogMessages() {}

    /** A work that begins. */
    public static String of(ServerWork work) {
        return switch (work) {
            case ServerWork.Adopt _ -> "checking for a running PostgreSQL";
            case ServerWork.Inspect _ -> "inspecting the data directory";
            case ServerWork.Initialize _ -> "initializing the data directory";
            case ServerWork.StartPrimary _ -> "starting PostgreSQL as primary";
            case ServerWork.StartStandby(var leader) -> "starting PostgreSQL as a standby of " + leader.instance();
            case ServerWork.StartAlone _ -> "starting PostgreSQL as a standby without an upstream";
            case ServerWork.Promote _ -> "promoting PostgreSQL";
            case ServerWork.Follow(var leader) -> "changing the upstream to " + leader.instance();
            case ServerWork.Detach _ -> "detaching from the upstream";
            case ServerWork.Count(var epoch, var standbys, var first)
            when epoch.equals(Epoch.NONE) && !standbys.isEmpty() ->
                first
                        ? "turning synchronous replication on, for a later promotion"
                        : "replication lag nears pg_rpo and etcd is unreachable: commits wait for " + standbys;
            case ServerWork.Count(var _, var standbys, var _)
            when standbys.isEmpty() -> "clearing synchronous_standby_names";
            case ServerWork.Count(var epoch, var standbys, var first) ->
                "setting synchronous_standby_names, epoch %s: %s".formatted(epoch, standbys);
            case ServerWork.Stop _ -> "stopping PostgreSQL";
            case ServerWork.Clone(var source, var leader) -> "cloning " + source.instance();
            case ServerWork.Rewind(var leader) -> "running pg_rewind against " + leader.instance();
            case ServerWork.CheckFit(var leader) -> "comparing the timeline history with that of " + leader.instance();
            case ServerWork.FindEndOfWal _ -> "finding the end of WAL";
            case ServerWork.AwaitReplay _ -> "waiting for WAL replay";
            case ServerWork.RepairWal _ -> "repairing WAL";
            case ServerWork.VerifyWal _ -> "verifying WAL";
            case ServerWork.AssessDiscard _ -> "determining what a rewind or clone would discard";
            case ServerWork.QuarantineWal _ -> "copying the diverged WAL to quarantine";
            case ServerWork.PublishGivenUp _, ServerWork.RelayGivenUp _ -> "publishing which WAL was given up";
            case ServerWork.Converge _ -> "applying the declared roles, databases and replication slots";
            case ServerWork.Checkpoint _ -> "running a checkpoint";
            case ServerWork.TakeRestored _ -> "replacing the data directory with the restored one";
            case ServerWork.DiscardReplaced _ -> "deleting the replaced data directory";
            case ServerWork.DeleteData _ -> "deleting the data directory";
            case ServerWork.Reconfigure _ -> "applying a new configuration";
        };
    }

    /** Why {@link LeaseRules#fence} has ordered a kill in the step that led to {@code state}. */
    public static String reasonToKill(AgentState state, long nowNanos) {
        Predicate<Long> passed = deadline -> nowNanos - deadline >= 0;
        var server = state.server();
        if (server.mustKill()) {
            return server.crashed() ? "it has crashed or accepts no logins" : "it has failed to start or to stop";
        }
        if (server.deadline().isFrozen()) {
            return "its lease is lost or was not renewed in time";
        }
        return server.demotesAt().filter(passed).isPresent()
                ? "it has been unavailable for too long"
                : "it must no longer accept writes";
    }

    /** Empty unless the work failed or timed out. */
    public static Optional<String> failure(WorkResult result) {
        return switch (result) {
            case WorkResult.Plain(var outcome) -> failure(outcome);
            case WorkResult.Counted(var outcome, var barrier) -> failure(outcome);
            case WorkResult.WalChecked(WalStorage.Check.Damaged(var damage)) -> Optional.of(damage.cause());
            case WorkResult.Replayed _,
                    WorkResult.WalChecked _,
                    WorkResult.Assessed _,
                    WorkResult.Adopted _,
                    WorkResult.Inspected _,
                    WorkResult.Fitted _,
                    WorkResult.EndOfWal _ -> Optional.empty();
        };
    }

    private static Optional<String> failure(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done _ -> Optional.empty();
            case Outcome.Failed(var why) -> Optional.of("failed: " + why);
            case Outcome.TimedOut(var what) -> Optional.of("timed out, outcome unknown: " + what);
        };
    }

    public static String of(Outcome outcome) {
        return failure(outcome).orElse("done");
    }

    /** A call to etcd and its result. */
    public static String of(LeaseCall call, LeaseAnswer answer) {
        return switch (call) {
                    case LeaseCall.Acquire(var epoch, var claim) -> "acquiring leader key, epoch %s: ".formatted(epoch);
                    case LeaseCall.RecordStandbys(var lease, var next, var seen) ->
                        "recording the synchronous standby set in etcd, epoch %s: ".formatted(next.epoch());
                    case LeaseCall.RecordLag(var lease, var ahead) ->
                        ahead ? "replication lag may exceed pg_rpo: " : "replication lag is within pg_rpo: ";
                    case LeaseCall.Resume(var lease) ->
                        "resuming the previous agent's lease, epoch %s: ".formatted(lease.epoch());
                    case LeaseCall.Renew(var lease) -> "renewing the lease, epoch %s: ".formatted(lease.epoch());
                    case LeaseCall.Affirm(var lease) ->
                        "confirming the leader key before restarting the primary, epoch %s: ".formatted(lease.epoch());
                    case LeaseCall.Release(var lease) -> "releasing leader key, epoch %s: ".formatted(lease.epoch());
                }
                + of(answer);
    }

    private static String of(LeaseAnswer answer) {
        return switch (answer) {
            case LeaseAnswer.Acquired(Acquisition.Taken taken) -> "acquired";
            case LeaseAnswer.Acquired(Acquisition.OtherStandbys others) ->
                "refused, the synchronous standby set of the old primary has changed";
            case LeaseAnswer.Acquired(Acquisition.HeldBy(var holder)) -> "refused, held by %s".formatted(holder);
            case LeaseAnswer.Acquired(Acquisition.StaleEpoch(var recorded)) ->
                "refused, etcd is at epoch %s".formatted(recorded);
            case LeaseAnswer.Acquired(Acquisition.Unknown(var why, var _)) -> unknown(why);
            case LeaseAnswer.Renewed(Renewal.Renewed renewed) -> "renewed";
            case LeaseAnswer.Renewed(Renewal.Lost(var why)) -> "lost: " + why;
            case LeaseAnswer.Renewed(Renewal.Forgotten(var why)) -> why;
            case LeaseAnswer.Renewed(Renewal.Unknown(var why)) -> unknown(why);
            case LeaseAnswer.Recorded(Recording.Recorded recorded) -> "recorded";
            case LeaseAnswer.Recorded(Recording.NotRecorded other) -> "refused, the record in etcd has changed";
            case LeaseAnswer.Recorded(Recording.Unknown(var why)) -> unknown(why);
            case LeaseAnswer.LagRecorded(var confirmed) -> confirmed ? "recorded in etcd" : "not confirmed by etcd";
            case LeaseAnswer.Released(Release.Released released) -> "done";
            case LeaseAnswer.Released(Release.Unknown(var why)) -> unknown(why);
        };
    }

    private static String unknown(String why) {
        return "no response from etcd, outcome unknown (%s)".formatted(why);
    }

    /** The status line: the report without its changing numbers. */
    public static String of(AgentReport report) {
        var server = report.postgres();
        var line = new StringBuilder("epoch ")
                .append(report.accepted())
                .append(": PostgreSQL ")
                .append(word(server.state()));
        server.role().ifPresent(role -> line.append(" as ").append(word(role)));
        server.timeline().ifPresent(timeline -> line.append(", timeline ").append(timeline));
        server.upstream().ifPresent(up -> line.append(up.streaming() ? ", streaming" : ", not streaming"));
        report.heldEpoch()
                .ifPresent(
                        epoch -> line.append(", holds the leader key of epoch ").append(epoch));
        report.obstacle().ifPresent(why -> line.append("; ").append(why));
        return line.toString();
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
