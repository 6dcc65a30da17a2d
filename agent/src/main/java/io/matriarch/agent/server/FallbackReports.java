package io.matriarch.agent.server;

import io.matriarch.agent.installation.Installation;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Processes;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.ResourceHeadroom;
import java.util.List;
import java.util.Optional;

/** Builds the report of a server that did not answer or does not run. Pure. */
public final class FallbackReports {

    /** SQLSTATE of a server that starts up or shuts down. */
    private static final String CANNOT_CONNECT_NOW = "57P03";

    private static final String TOO_MANY_CONNECTIONS = "53300";

    private FallbackReports() {}

    /**
     * For a server whose processes are alive.
     *
     * @param answered whether it has accepted a connection since it was started, or may have
     * @param onDisk its role according to its files
     */
    static PostgresReport unanswered(Sql.Answer<PostgresReport> answer, boolean answered, Installation.Role onDisk) {
        var state = unansweredState(answer, answered);
        var full = answer instanceof Sql.Answer.Rejected<PostgresReport>(var code, var _)
                && code.equals(TOO_MANY_CONNECTIONS);
        var report = report(
                state,
                Optional.of(onDisk.role()),
                Optional.empty(),
                onDisk.timeline(),
                Optional.empty(),
                state == ServerState.UNKNOWN || isRefusal(answer) ? Optional.of(answer.problem()) : Optional.empty());
        return full ? report.withSupplies(ResourceHeadroom.NO_CONNECTION_LEFT) : report;
    }

    private static boolean isRefusal(Sql.Answer<PostgresReport> answer) {
        return answer instanceof Sql.Answer.Rejected<PostgresReport>(var state, var _)
                && !state.equals(CANNOT_CONNECT_NOW);
    }

    private static ServerState unansweredState(Sql.Answer<PostgresReport> answer, boolean answered) {
        if (answer instanceof Sql.Answer.Rejected<PostgresReport>(var state, var why)
                && state.equals(CANNOT_CONNECT_NOW)) {
            return why.contains("shutting down") ? ServerState.STOPPING : ServerState.STARTING;
        }
        return answered ? ServerState.UNKNOWN : ServerState.STARTING;
    }

    /**
     * For a server of which no process is left.
     *
     * @param onPurpose whether the agent has stopped or fenced it
     * @param end of the WAL on disk, if that was determined
     */
    public static PostgresReport exited(DataDirectory directory, boolean onPurpose, Optional<Lsn> end) {
        return switch (directory) {
            case DataDirectory.Absent() -> PostgresReport.of(ServerState.ABSENT);
            case DataDirectory.Unusable(var why) ->
                report(
                        ServerState.STOPPED,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of("unusable data directory: " + why));
            case DataDirectory.Present present -> {
                var crashed = !onPurpose && !present.cleanlyShutDown();
                yield report(
                        crashed ? ServerState.CRASHED : ServerState.STOPPED,
                        Optional.empty(),
                        Optional.of(present.system()),
                        Optional.of(present.timeline()),
                        end,
                        crashed ? Optional.of("exited without a clean shutdown") : Optional.empty());
            }
        };
    }

    /** For a server whose postmaster is gone while other processes are left. */
    static PostgresReport orphaned(List<Processes.Stat> left) {
        return report(
                ServerState.UNKNOWN,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of((left.size() == 1 ? "1 process is" : left.size() + " processes are")
                        + " still running without a postmaster"));
    }

    private static PostgresReport report(
            ServerState state,
            Optional<ServerRole> role,
            Optional<SystemIdentifier> system,
            Optional<Timeline> timeline,
            Optional<Lsn> position,
            Optional<String> failure) {
        return new PostgresReport(
                state,
                role,
                system,
                timeline,
                position,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                failure);
    }
}
