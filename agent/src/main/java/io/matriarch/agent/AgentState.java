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
 * All that {@link AgentDecider} knows from one input to the next. Times are monotonic nanoseconds.
 *
 * @param pledge what was promised
 * @param saved as much of it as is on disk
 * @param channels the orchestrators that are attached
 * @param holding the hold on the leader key
 * @param acknowledging in quorum mode, whose acknowledgements count
 * @param canary whether commits get through
 * @param lag in async mode, how far a primary is ahead of its standbys
 * @param probe whether the host of a silent primary answers
 * @param isolation whether a primary reaches anything, and its early freeze
 * @param accord what members have agreed on while etcd cannot be asked
 * @param server what is known of PostgreSQL
 * @param duty what is being done to it
 * @param repair how far making it a standby has got
 * @param errands works that were asked for and are not done, oldest first
 * @param archive backups and the archive of WAL
 * @param watch observing, saving and reporting
 * @param obstacle why the goal is not reached
 * @param troubles the sentences of {@code conditions}
 * @param conditions what is wrong with the programs around the server
 * @param deadlineNanos until when the server may accept writes, as last told by {@link Action.MoveDeadline}
 * @param guardedNanos until when the deadman lets it live: what it has acknowledged, and at first what it was told
 * @param quiet the time that was still to come after the last step in which only a look is due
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
        List<String> troubles,
        List<Condition> conditions,
        Optional<Long> deadlineNanos,
        Optional<Long> guardedNanos,
        Quiet quiet,
        long lastId,
        long seed)
        implements AgentStateBuilder.With {

    private static final Duration SOON_BACK = Duration.ofSeconds(10);

    /** A former primary replays WAL before it serves its readers again. They are released before a usual timeout of 30 s. */
    private static final Duration LONGEST_HELD_START = Duration.ofSeconds(25);

    public AgentState {
        channels = List.copyOf(channels);
        errands = List.copyOf(errands);
        troubles = List.copyOf(troubles);
        conditions = List.copyOf(conditions);
    }

    /**
     * An agent that has just started and has seen nothing.
     *
     * @param onDisk the pledge it found
     * @param vigil what its predecessor's deadman says
     * @param seed any number; another for each agent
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
                ServerView.unseen(nowNanos).with(d -> d.deadline = WriteDeadline.found(onDisk, vigil, nowNanos)),
                Duty.none(nowNanos),
                Repair.none(nowNanos),
                List.of(),
                Archive.unseen(nowNanos),
                Watch.fresh(nowNanos),
                Optional.empty(),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                new Quiet(nowNanos, nowNanos),
                0,
                seed);
    }

    /** The same, and the next look has begun. */
    AgentState looking(long id, long nowNanos) {
        return with().watch(watch.looking(id, nowNanos))
                .quiet(new Quiet(quiet.untilNanos(), quiet.untilNanos()))
                .lastId(id)
                .build();
    }

    /** Until when nothing is due but a look, and when that is; both are the same when none is. */
    public record Quiet(long lookAtNanos, long untilNanos) {

        public boolean isForALook(long now) {
            return now - lookAtNanos >= 0 && now - untilNanos < 0;
        }
    }

    /** Whether another member has shown this stopped primary a successor of which its assignment knows nothing. */
    public boolean isReplaced() {
        return server.storage().wal().unknownSuccessor(pledge).isPresent();
    }

    /** The last report that was told. */
    public Optional<AgentReport> lastReport() {
        return watch.told();
    }

    /** Who leads, and accepts writes unless it leads a standby cluster, as far as is known here. */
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
     * When this instance last led and accepted writes, in monotonic nanoseconds; empty once another leads.
     *
     * @param before what that was a moment ago
     */
    Optional<Long> lastLed(Optional<Long> before, long nowNanos) {
        if (new SiteClients(this).areAccepted(nowNanos)
                || (holdsClients() && leader().equals(Optional.of(config.instance())))) {
            return Optional.of(nowNanos);
        }
        if (leader().isEmpty()) {
            return before;
        }
        return lastReport()
                .filter(AgentReport::servesWrites)
                .filter(report -> leader().get().equals(report.instance()))
                .map(_ -> nowNanos);
    }

    /** Whether the leader has stopped or is about to, as far as is known here, and nobody has taken its place yet. */
    boolean isBetweenLeaders() {
        return pledge.assignment()
                .filter(goal -> switch (goal) {
                    case Assignment.Lead lead ->
                        lead.upstream().isEmpty()
                                && lastReport()
                                        .filter(report -> report.postgres().mayBeWritable())
                                        .isEmpty();
                    case Assignment.Follow follow -> !follow.leaderReady();
                    case Assignment.Detach _ -> true;
                    case Assignment.Rest _ -> holdsClients();
                })
                .isPresent();
    }

    /**
     * Whether the server here is being stopped, ended a moment ago, or starts: most are back before a client would give up. Empty when nobody
     * knows.
     */
    Optional<Boolean> serverAwayAt(long nowNanos) {
        if (duty.isAt(ServerWork.Stop.class) || holdsClients()) {
            return Optional.of(true);
        }
        var soon = nowNanos - server.sinceNanos() < SOON_BACK.toNanos();
        return switch (server.seen().state()) {
            case RUNNING -> Optional.of(server.doomed());
            case STOPPING -> Optional.of(true);
            case STOPPED, CRASHED -> Optional.of(soon);
            case STARTING -> Optional.of(nowNanos - server.sinceNanos() < LONGEST_HELD_START.toNanos());
            case ABSENT, INITIALIZING, CLONING, REWINDING -> Optional.of(false);
            case UNKNOWN -> server.isDown() ? Optional.of(soon) : Optional.empty();
        };
    }

    /** Whether the instance is to rest. */
    boolean isToRest() {
        return pledge.assignment().filter(Assignment.Rest.class::isInstance).isPresent()
                && pledge.hold().isEmpty();
    }

    private boolean holdsClients() {
        return pledge.hold().filter(Assignment.Hold::clientsWait).isPresent();
    }

    /** Until when the server may accept writes, by the last keepalive or because others vouch for it; empty when neither is known. */
    public Optional<Long> authorityUntilNanos() {
        var leased = holding.handle().filter(_ -> holding.confirmed()).map(_ -> holding.untilNanos());
        var vouched = pledge.isToLead() ? canary.vouchesUntil(pledge.accepted()) : Optional.<Long>empty();
        return vouched.filter(until -> leased.isEmpty() || until - leased.get() > 0)
                .or(() -> leased);
    }

    /** Whether the server accepts writes although its lease has run out, as far as etcd could be asked. */
    public boolean isWithoutLeaseAt(long nowNanos) {
        return server.seen().isWritable()
                && !holding.isValidAt(nowNanos)
                && authorityUntilNanos().filter(until -> nowNanos - until < 0).isPresent();
    }

    /**
     * What is being done to the server: at most one work, beside it one that changes nothing, and a kill beside either.
     *
     * @param killNotBefore when a kill that failed may be tried again
     * @param reconfigure whether the server has yet to be told of a new configuration
     * @param count a change of {@code synchronous_standby_names}, which may run beside the work of {@link #isOnlyConfiguring}
     * @param countNotBefore when a primary may repeat such a change that has failed
     */
    record Duty(
            Optional<Busy> busy,
            Optional<Busy> side,
            Optional<Long> kill,
            long killNotBefore,
            boolean reconfigure,
            Optional<Busy> count,
            long countNotBefore) {

        static Duty none(long now) {
            return new Duty(Optional.empty(), Optional.empty(), Optional.empty(), now, false, Optional.empty(), now);
        }

        Duty begin(long id, ServerWork work) {
            var begun = Optional.of(new Busy(id, work, Optional.empty()));
            if (work instanceof ServerWork.Count) {
                return counting(begun, countNotBefore);
            }
            return work.runsBeside()
                    ? new Duty(busy, begun, kill, killNotBefore, reconfigure, count, countNotBefore)
                    : new Duty(begun, side, kill, killNotBefore, reconfigure, count, countNotBefore);
        }

        Duty progress(Progress progress) {
            var further = busy.map(b -> new Busy(b.id(), b.work(), Optional.of(progress)));
            return new Duty(further, side, kill, killNotBefore, reconfigure, count, countNotBefore);
        }

        Duty counting(Optional<Busy> next, long notBefore) {
            return new Duty(busy, side, kill, killNotBefore, reconfigure, next, notBefore);
        }

        Duty end(ServerWork work) {
            if (work instanceof ServerWork.Count) {
                return counting(Optional.empty(), countNotBefore);
            }
            return work.runsBeside()
                    ? new Duty(busy, Optional.empty(), kill, killNotBefore, reconfigure, count, countNotBefore)
                    : new Duty(Optional.empty(), side, kill, killNotBefore, reconfigure, count, countNotBefore);
        }

        /** What a leader was asked that may never answer is not waited for when another shall be followed. */
        Duty withoutQuestion() {
            return new Duty(
                    busy,
                    side.filter(b -> !(b.work() instanceof ServerWork.CheckFit)),
                    kill,
                    killNotBefore,
                    reconfigure,
                    count,
                    countNotBefore);
        }

        Duty killing(long id) {
            return new Duty(busy, side, Optional.of(id), killNotBefore, reconfigure, count, countNotBefore);
        }

        Duty killed(long notBefore) {
            return new Duty(busy, side, Optional.empty(), notBefore, reconfigure, count, countNotBefore);
        }

        Duty withReconfigure(boolean wanted) {
            return new Duty(busy, side, kill, killNotBefore, wanted, count, countNotBefore);
        }

        /** Whether the next work may begin. */
        boolean isIdle() {
            return busy.isEmpty() && kill.isEmpty() && count.isEmpty();
        }

        /** Such work leaves the server's role alone, and a user's lock or a baseline can make it take minutes. */
        boolean isOnlyConfiguring() {
            return (isAt(ServerWork.Converge.class) || isAt(ServerWork.Reconfigure.class))
                    && kill.isEmpty()
                    && count.isEmpty();
        }

        boolean mayCount() {
            return isIdle() || isOnlyConfiguring();
        }

        boolean isStarting() {
            return busy.filter(b -> b.work().startsProcess()).isPresent();
        }

        boolean isStopping() {
            return isAt(ServerWork.Stop.class) || kill.isPresent();
        }

        boolean isAt(Class<? extends ServerWork> work) {
            return busy.filter(b -> work.isInstance(b.work())).isPresent();
        }

        Optional<ServerWork> workOf(long id) {
            return busy.filter(b -> b.id() == id)
                    .or(() -> side.filter(b -> b.id() == id))
                    .or(() -> count.filter(b -> b.id() == id))
                    .map(Busy::work);
        }
    }

    /** The work under way. */
    record Busy(long id, ServerWork work, Optional<Progress> progress) {}

    /**
     * A work that was asked for.
     *
     * @param begun whether it has changed anything yet
     */
    record Errand(OperationId operation, ToAgent.Work work, boolean begun, long sinceNanos) {

        Errand begin() {
            return new Errand(operation, work, true, sinceNanos);
        }
    }

    /**
     * Backups and the archive of WAL.
     *
     * @param job the backup or restore that was asked for and has not ended
     * @param looking the look at the repository that is under way
     * @param lookedNanos when the last was begun
     * @param led whether the server was the leader's then
     * @param seen what it has shown
     */
    record Archive(
            Optional<Ordered> job,
            Optional<Long> looking,
            long lookedNanos,
            boolean led,
            Optional<ArchiveReport> seen,
            IntegrityReport integrity) {

        /** What is done with the repository. */
        sealed interface Job {
            record Backup(BackupType type, boolean takesOver) implements Job {}

            record Restore(Restoration restoration) implements Job {}

            /** The word for it. */
            default String word() {
                return switch (this) {
                    case Backup _ -> "backup";
                    case Restore _ -> "restore";
                };
            }
        }

        /** @param id of the action, once it was begun */
        record Ordered(OperationId operation, Job job, Optional<Long> id, Optional<Progress> progress) {

            Ordered begun(long action) {
                return new Ordered(operation, job, Optional.of(action), progress);
            }

            Ordered progressed(Progress further) {
                return new Ordered(operation, job, id, Optional.of(further));
            }

            boolean isAt(long action) {
                return id.filter(own -> own == action).isPresent();
            }
        }

        static Archive unseen(long now) {
            return new Archive(Optional.empty(), Optional.empty(), now, false, Optional.empty(), IntegrityReport.NONE);
        }

        Archive ordered(Ordered next) {
            return new Archive(Optional.of(next), looking, lookedNanos, led, seen, integrity);
        }

        /** The job has ended; what the repository holds is to be seen soon. */
        Archive over() {
            return new Archive(Optional.empty(), looking, lookedNanos, false, seen, integrity);
        }

        Archive looking(long id, boolean leads, long now) {
            return new Archive(job, Optional.of(id), now, leads, seen, integrity);
        }

        Archive seen(ArchiveReport report) {
            return new Archive(job, Optional.empty(), lookedNanos, led, Optional.of(report), integrity);
        }

        Archive with(IntegrityReport report) {
            return new Archive(job, looking, lookedNanos, led, seen, report);
        }

        /** There is no repository any more. */
        Archive forgotten() {
            return seen.isEmpty() ? this : new Archive(job, looking, lookedNanos, false, Optional.empty(), integrity);
        }
    }

    /** A pledge on its way to disk. */
    record Saving(long id, Pledge pledge, long sinceNanos) {}

    /** Whether a report was asked for: it tells what is seen from then on. */
    enum Wanted {
        NO,
        /** A look was begun since. */
        AFTER_THIS_LOOK,
        AFTER_THE_NEXT_LOOK
    }

    /**
     * Observing, saving and reporting.
     *
     * @param observing the look that is under way, and since when
     * @param observedNanos when the last look was begun
     * @param saving the save under way
     * @param sequence of the last report
     * @param told the last report
     * @param unheard since when etcd has not taken what is published; empty when it does
     * @param wanted whether a report was asked for
     */
    @Withers
    record Watch(
            Optional<Long> observing,
            long observedNanos,
            Optional<Saving> saving,
            long saveNotBefore,
            long sequence,
            Optional<AgentReport> told,
            long toldNanos,
            long publishedNanos,
            Optional<Long> unheard,
            Wanted wanted)
            implements AgentStateWatchBuilder.With {

        static Watch fresh(long now) {
            return new Watch(
                    Optional.empty(),
                    now,
                    Optional.empty(),
                    now,
                    0,
                    Optional.empty(),
                    now,
                    now,
                    Optional.empty(),
                    Wanted.NO);
        }

        Watch looking(long id, long now) {
            var next = wanted == Wanted.AFTER_THE_NEXT_LOOK ? Wanted.AFTER_THIS_LOOK : wanted;
            return with().observing(Optional.of(id))
                    .observedNanos(now)
                    .wanted(next)
                    .build();
        }

        Watch looked() {
            return withObserving(Optional.empty());
        }

        Watch saving(long id, Pledge pledge, long now) {
            return withSaving(Optional.of(new Saving(id, pledge, now)));
        }

        Watch saved(long notBefore) {
            return with().saving(Optional.empty()).saveNotBefore(notBefore).build();
        }

        Watch telling(AgentReport report, long now) {
            return with().sequence(report.sequence())
                    .told(Optional.of(report))
                    .toldNanos(now)
                    .wanted(Wanted.NO)
                    .build();
        }

        Watch want() {
            return withWanted(Wanted.AFTER_THE_NEXT_LOOK);
        }
    }
}
