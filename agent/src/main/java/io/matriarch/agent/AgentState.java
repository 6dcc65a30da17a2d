package io.matriarch.agent;

import io.matriarch.agent.deadman.Vigil;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.ArchiveReport;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.IntegrityReport;
import io.matriarch.protocol.internal.condition.Condition;
import io.matriarch.protocol.spec.BackupType;
import io.matriarch.protocol.spec.Restoration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Everything that {@link AgentDecider} remembers from one input to the next. Times are monotonic nanoseconds.
 *
 * @param pledge what belongs in the agent state file
 * @param saved what that file is known to hold
 * @param channels the connected orchestrators
 * @param holding the lease on the leader key
 * @param acknowledging the synchronous standby set, in quorum mode
 * @param canary the heartbeat writes
 * @param lag in async mode, how far a primary is ahead of its standbys
 * @param probe whether the host of a silent primary answers
 * @param isolation whether a primary reaches any other host, and its early freeze
 * @param accord the failsafe requests and acknowledgements
 * @param server what is known of PostgreSQL
 * @param duty the work under way on PostgreSQL
 * @param repair the progress of a rejoin, and the backoff after failures
 * @param errands the requested tasks that have not ended, oldest first
 * @param archive backups and the WAL archive
 * @param watch the timers for polling, saving and reporting
 * @param obstacle why the assignment is not reached yet
 * @param conditions the health conditions of the sidecars and other side features
 * @param deadlineNanos the write deadline of the last {@link Action.MoveDeadline}
 * @param guardedNanos the deadline that the watchdog has acknowledged; for a server that was found running, at first
 *     the one that it was sent
 * @param quiet the time after the last step in which only a poll is due
 * @param lastId the last id that was given to an action
 * @param seed for the next random number
 */
@Withers
public record AgentState(
        AgentConfig config,
        Pledge pledge,
        Pledge saved,
        List<Long> channels,
        Holding holding,
        Acknowledging acknowledging,
        Canary canary,
        ReplicationLag lag,
        PrimaryProbe probe,
        Isolation isolation,
        Accord accord,
        ServerView server,
        Duty duty,
        Repair repair,
        List<Errand> errands,
        Archive archive,
        Watch watch,
        Optional<String> obstacle,
        List<Condition> conditions,
        Optional<Long> deadlineNanos,
        Optional<Long> guardedNanos,
        Quiet quiet,
        long lastId,
        long seed)
        implements AgentStateBuilder.With {

    public AgentState {
        channels = List.copyOf(channels);
        errands = List.copyOf(errands);
        conditions = List.copyOf(conditions);
    }

    /**
     * The state of an agent that has just started.
     *
     * @param onDisk the content of the agent state file
     * @param vigil the previous agent's last order to the watchdog
     * @param seed any number that differs between agents
     */
    public static AgentState initial(AgentConfig config, Pledge onDisk, Vigil vigil, long seed, long nowNanos) {
        return new AgentState(
                config,
                onDisk,
                onDisk,
                List.of(),
                Holding.found(onDisk, vigil, nowNanos),
                Acknowledging.UNKNOWN,
                Canary.silent(nowNanos),
                ReplicationLag.unknown(nowNanos),
                PrimaryProbe.none(nowNanos),
                Isolation.none(nowNanos),
                Accord.found(onDisk, nowNanos),
                ServerView.unseen(nowNanos).withDeadline(WriteDeadline.found(onDisk, vigil, nowNanos)),
                Duty.none(nowNanos),
                Repair.none(nowNanos),
                List.of(),
                Archive.unseen(nowNanos),
                Watch.fresh(nowNanos),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                new Quiet(nowNanos, nowNanos),
                0,
                seed);
    }

    /** This state after the next poll has begun. */
    AgentState looking(long id, long nowNanos) {
        return with().watch(watch.looking(id, nowNanos))
                .quiet(new Quiet(quiet.untilNanos(), quiet.untilNanos()))
                .lastId(id)
                .build();
    }

    /** Whether this stopped primary has seen, on another member, a successor that its assignment does not know. */
    public boolean isReplaced() {
        return server.storage().wal().unknownSuccessor(pledge).isPresent();
    }

    public Optional<AgentReport> lastReport() {
        return watch.told();
    }

    /** The primary that accepts writes, or the standby leader, as far as this agent knows. */
    public Optional<InstanceId> leader() {
        return pledge.assignment().flatMap(goal -> switch (goal) {
            case Assignment.Lead lead ->
                lastReport()
                        .filter(report -> lead.upstream().isPresent() ? report.holdsAsStandby() : report.servesWrites())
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
    public Optional<Long> authorityUntilNanos() {
        var leased = holding.handle().filter(_ -> holding.confirmed()).map(_ -> holding.untilNanos());
        var vouched = pledge.isToLead() ? canary.vouchesUntil(pledge.accepted()) : Optional.<Long>empty();
        return vouched.filter(until -> leased.isEmpty() || until - leased.get() > 0)
                .or(() -> leased);
    }

    /**
     * Whether the server accepts writes under an extension by other members, although its lease could not be renewed.
     */
    public boolean isWithoutLeaseAt(long nowNanos) {
        return server.seen().isWritable()
                && !holding.isValidAt(nowNanos)
                && authorityUntilNanos().filter(until -> nowNanos - until < 0).isPresent();
    }

}
