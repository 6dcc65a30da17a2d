package io.matriarch.agent;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.lease.LeaderLease.Acquisition;
import io.matriarch.lease.LeaderLease.Recording;
import io.matriarch.lease.LeaderLease.Release;
import io.matriarch.lease.LeaderLease.Renewal;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.id.Epoch;
import java.util.Locale;
import java.util.Optional;

/** What an agent does and becomes, in the words of its log: the story that an operator reads at night. */
final class AgentStory {

    private AgentStory() {}

    /** A work that begins. */
    static String of(ServerWork work) {
        return switch (work) {
            case ServerWork.Adopt _ -> "looking for a PostgreSQL that runs already";
            case ServerWork.Inspect _ -> "looking at the data directory";
            case ServerWork.Initialize _ -> "making a data directory";
            case ServerWork.StartPrimary _ -> "starting PostgreSQL as primary";
            case ServerWork.StartStandby(var leader) -> "starting PostgreSQL as a standby of " + leader.instance();
            case ServerWork.StartAlone _ -> "starting PostgreSQL as a standby of nobody";
            case ServerWork.Promote _ -> "promoting PostgreSQL";
            case ServerWork.Follow(var leader) -> "PostgreSQL is to stream from " + leader.instance();
            case ServerWork.Detach _ -> "PostgreSQL is to stream from nobody";
            case ServerWork.Count(var epoch, var standbys, var _)
            when epoch.equals(Epoch.NONE) && !standbys.isEmpty() ->
                "replication lag nears pg_rpo and etcd does not answer: commits wait for " + standbys;
            case ServerWork.Count(var epoch, var standbys, var first) ->
                "writes of epoch %s are to be acknowledged by %s".formatted(epoch, standbys);
            case ServerWork.Stop _ -> "stopping PostgreSQL";
            case ServerWork.Clone(var source, var leader) -> "copying " + source.instance();
            case ServerWork.Rewind(var leader) -> "rewinding to the history of " + leader.instance();
            case ServerWork.CheckFit(var leader) -> "comparing the history with that of " + leader.instance();
            case ServerWork.FindEndOfWal _ -> "looking for the end of the WAL";
            case ServerWork.Converge _ -> "bringing roles and databases to their declaration";
            case ServerWork.Checkpoint _ -> "writing a checkpoint";
            case ServerWork.TakeRestored _ -> "putting the restored data in the place of the others";
            case ServerWork.DiscardReplaced _ -> "deleting the data that were replaced";
            case ServerWork.DeleteData _ -> "deleting the data directory";
            case ServerWork.Reconfigure _ -> "taking over a new configuration";
        };
    }

    /** How a work has ended, where it did not end well. */
    static Optional<String> complaint(WorkResult result) {
        return switch (result) {
            case WorkResult.Plain(var outcome) -> complaint(outcome);
            case WorkResult.Counted(var outcome, var barrier) -> complaint(outcome);
            case WorkResult.Adopted _, WorkResult.Inspected _, WorkResult.Fitted _, WorkResult.EndOfWal _ ->
                Optional.empty();
        };
    }

    private static Optional<String> complaint(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done _ -> Optional.empty();
            case Outcome.Failed(var why) -> Optional.of("failed: " + why);
            case Outcome.TimedOut(var what) -> Optional.of("nobody knows whether it worked: " + what);
        };
    }

    /** What came of asking etcd. */
    static String of(LeaseCall call, LeaseAnswer answer) {
        return switch (call) {
                    case LeaseCall.Acquire(var epoch, var claim) -> "the leader key, for epoch %s: ".formatted(epoch);
                    case LeaseCall.RecordStandbys(var lease, var next, var seen) ->
                        "whose acknowledgements count in epoch %s: ".formatted(next.epoch());
                    case LeaseCall.RecordLag(var lease, var ahead) ->
                        ahead ? "replication lag may exceed pg_rpo: " : "replication lag is within pg_rpo: ";
                    case LeaseCall.Resume(var lease) -> "the lease of epoch %s, found here: ".formatted(lease.epoch());
                    case LeaseCall.Renew(var lease) -> "the lease of epoch %s: ".formatted(lease.epoch());
                    case LeaseCall.Affirm(var lease) -> "that epoch %s goes on: ".formatted(lease.epoch());
                    case LeaseCall.Release(var lease) ->
                        "giving the leader key of epoch %s back: ".formatted(lease.epoch());
                }
                + of(answer);
    }

    private static String of(LeaseAnswer answer) {
        return switch (answer) {
            case LeaseAnswer.Acquired(Acquisition.Taken taken) -> "taken";
            case LeaseAnswer.Acquired(Acquisition.OtherStandbys others) ->
                "not taken, the old leader has other standbys now";
            case LeaseAnswer.Acquired(Acquisition.HeldBy(var holder)) -> "not taken, %s holds it".formatted(holder);
            case LeaseAnswer.Acquired(Acquisition.StaleEpoch(var recorded)) ->
                "not taken, epoch %s is recorded".formatted(recorded);
            case LeaseAnswer.Acquired(Acquisition.Unknown(var why, var _)) -> unknown(why);
            case LeaseAnswer.Renewed(Renewal.Renewed renewed) -> "renewed";
            case LeaseAnswer.Renewed(Renewal.Lost(var why)) -> "lost: " + why;
            case LeaseAnswer.Renewed(Renewal.Forgotten(var why)) -> why;
            case LeaseAnswer.Renewed(Renewal.Unknown(var why)) -> unknown(why);
            case LeaseAnswer.Recorded(Recording.Recorded recorded) -> "recorded";
            case LeaseAnswer.Recorded(Recording.NotRecorded other) -> "not recorded, something else is";
            case LeaseAnswer.Recorded(Recording.Unknown(var why)) -> unknown(why);
            case LeaseAnswer.LagRecorded(var confirmed) -> confirmed ? "recorded in etcd" : "not confirmed by etcd";
            case LeaseAnswer.Released(Release.Released released) -> "done";
            case LeaseAnswer.Released(Release.Unknown(var why)) -> unknown(why);
        };
    }

    private static String unknown(String why) {
        return "etcd does not say (%s)".formatted(why);
    }

    /** What it tells orchestrators, without figures. */
    static String of(AgentReport report) {
        var server = report.postgres();
        var line = new StringBuilder("epoch ")
                .append(report.accepted())
                .append(": PostgreSQL ")
                .append(word(server.state()));
        server.role().ifPresent(role -> line.append(" as ").append(word(role)));
        server.timeline().ifPresent(timeline -> line.append(", timeline ").append(timeline));
        server.upstream().ifPresent(up -> line.append(up.streaming() ? ", streaming" : ", not streaming"));
        report.heldEpoch()
                .ifPresent(epoch -> line.append(", holds the key of epoch ").append(epoch));
        report.obstacle().ifPresent(why -> line.append("; ").append(why));
        return line.toString();
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
