package io.matriarch.agent.rules;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.state.BackupState;
import io.matriarch.agent.state.FailsafeState;
import io.matriarch.agent.state.HeartbeatState;
import io.matriarch.agent.state.IdlePeriod;
import io.matriarch.agent.state.LeaseState;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.RejoinState;
import io.matriarch.agent.state.ReplicationLag;
import io.matriarch.agent.state.ReportingState;
import io.matriarch.agent.state.RequestedTask;
import io.matriarch.agent.state.RunningWork;
import io.matriarch.agent.state.SyncStandbyState;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;

/**
 * Everything that {@link AgentDecider} remembers from one input to the next. Times are monotonic nanoseconds.
 *
 * @param persisted what belongs in the agent state file
 * @param saved what that file is known to hold
 * @param channels the connected orchestrators
 * @param lease the lease on the leader key
 * @param sync the synchronous standby set, in quorum mode
 * @param heartbeat the heartbeat writes
 * @param lag in async mode, how far a primary is ahead of its standbys
 * @param probe whether the host of a silent primary answers
 * @param isolation whether a primary reaches any other host, and its early freeze
 * @param failsafe the failsafe requests and acknowledgements
 * @param server what is known of PostgreSQL
 * @param work the work under way on PostgreSQL
 * @param rejoin the progress of a rejoin, and the backoff after failures
 * @param tasks the requested tasks that have not ended, oldest first
 * @param archive backups and the WAL archive
 * @param reporting the timers for polling, saving and reporting
 * @param obstacle why the assignment is not reached yet
 * @param conditions the health conditions of the sidecars and other side features
 * @param deadlineNanos the write deadline of the last {@code Action.MoveDeadline}
 * @param guardedNanos the deadline that the watchdog has acknowledged; for a server that was found running, at first
 *     the one that it was sent
 * @param idle the time after the last step in which only a poll is due
 * @param lastId the last id that was given to an action
 * @param seed for the next random number
 */
@Withers
public record AgentState(
        AgentConfig config,
        PersistedState persisted,
        PersistedState saved,
        List<Long> channels,
        LeaseState lease,
        SyncStandbyState sync,
        HeartbeatState heartbeat,
        ReplicationLag lag,
        PrimaryProbe probe,
        Isolation isolation,
        FailsafeState failsafe,
        ServerView server,
        RunningWork work,
        RejoinState rejoin,
        List<RequestedTask> tasks,
        BackupState archive,
        ReportingState reporting,
        Optional<String> obstacle,
        List<Condition> conditions,
        Optional<Long> deadlineNanos,
        Optional<Long> guardedNanos,
        IdlePeriod idle,
        long lastId,
        long seed)
        implements AgentStateBuilder.With {

    public AgentState {
        channels = List.copyOf(channels);
        tasks = List.copyOf(tasks);
        conditions = List.copyOf(conditions);
    }

    /**
     * The state of an agent that has just started.
     *
     * @param onDisk the content of the agent state file
     * @param watchdogDeadline the previous agent's last order to the watchdog
     * @param seed any number that differs between agents
     */
    public static AgentState initial(
            AgentConfig config, PersistedState onDisk, WatchdogDeadline watchdogDeadline, long seed, long nowNanos) {
        return new AgentState(
                config,
                onDisk,
                onDisk,
                List.of(),
                LeaseState.atStart(onDisk, watchdogDeadline, nowNanos),
                SyncStandbyState.UNKNOWN,
                HeartbeatState.silent(nowNanos),
                ReplicationLag.unknown(nowNanos),
                PrimaryProbe.none(nowNanos),
                Isolation.none(nowNanos),
                FailsafeState.atStart(onDisk, nowNanos),
                ServerView.unchecked(nowNanos).withDeadline(WriteDeadline.atStart(onDisk, watchdogDeadline, nowNanos)),
                RunningWork.none(nowNanos),
                RejoinState.none(nowNanos),
                List.of(),
                BackupState.unchecked(nowNanos),
                ReportingState.fresh(nowNanos),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                new IdlePeriod(nowNanos, nowNanos),
                0,
                seed);
    }

    /** This state after the next poll has begun. */
    AgentState polling(long id, long nowNanos) {
        return with().reporting(reporting.polling(id, nowNanos))
                .idle(new IdlePeriod(idle.untilNanos(), idle.untilNanos()))
                .lastId(id)
                .build();
    }

    /** Whether this stopped primary has seen, on another member, a successor that its assignment does not know. */
    public boolean isReplaced() {
        return server.storage().wal().unknownSuccessor(persisted).isPresent();
    }

    public Optional<AgentReport> lastReport() {
        return reporting.lastReport();
    }

    /** The primary that accepts writes, or the standby leader, as far as this agent knows. */
    public Optional<InstanceId> leader() {
        return persisted.assignment().flatMap(goal -> switch (goal) {
            case Assignment.Lead lead ->
                lastReport()
                        .filter(report ->
                                lead.upstream().isPresent() ? report.holdsKeyAsStandby() : report.servesWrites())
                        .map(AgentReport::instance);
            case Assignment.Follow follow ->
                follow.leaderReady() ? Optional.of(follow.leader()) : Optional.<InstanceId>empty();
            case Assignment.Detach _ -> Optional.<InstanceId>empty();
            case Assignment.Rest rest -> rest.hold().map(Assignment.Hold::leader);
        });
    }

    /**
     * The write deadline, by the last lease renewal or by an extension from other members; empty if there is neither.
     */
    public Optional<Long> writeDeadlineNanos() {
        var leased = lease.handle().filter(_ -> lease.confirmed()).map(_ -> lease.untilNanos());
        var extended = persisted.isToLead() ? heartbeat.extendedUntil(persisted.accepted()) : Optional.<Long>empty();
        return extended.filter(until -> leased.isEmpty() || until - leased.get() > 0)
                .or(() -> leased);
    }

    /**
     * Whether the server accepts writes under an extension by other members, although its lease could not be renewed.
     */
    public boolean isWithoutLeaseAt(long nowNanos) {
        return server.lastPoll().isWritable()
                && !lease.isValidAt(nowNanos)
                && writeDeadlineNanos().filter(until -> nowNanos - until < 0).isPresent();
    }
}
