package io.matriarch.protocol.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.value.Withers;
import io.matriarch.protocol.wal.QuarantinedWal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A PostgreSQL server.
 *
 * @param position the end of the WAL it has: flushed on a primary, received on a standby, the end of WAL on disk when
 *     stopped
 * @param replayed on a standby, how far it has replayed
 * @param upstream on a standby, its WAL receiver
 * @param standbys on a primary, the standbys that stream from it
 * @param failure why it does not run, when that is known
 * @param supplies its free connections and disk space
 * @param parameters on a running server, how its configuration compares with the declaration
 * @param replay on a running standby, the state of its replay
 * @param quarantined on a standby that runs, the WAL that it last put into quarantine, for a day
 */
@Withers
public record PostgresReport(
        ServerState state,
        Optional<ServerRole> role,
        Optional<SystemIdentifier> system,
        Optional<Timeline> timeline,
        Optional<Lsn> position,
        Optional<Lsn> replayed,
        Optional<Upstream> upstream,
        List<StandbyLink> standbys,
        Optional<Integer> version,
        Optional<String> failure,
        ResourceHeadroom supplies,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ParameterReport> parameters,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Replay> replay,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<QuarantinedWal> quarantined)
        implements PostgresReportBuilder.With {

    /** The {@link #crashCause} where the postmaster may have been killed. An apply worker then stops waiting for standbys, and goes on. */
    public static final String SUBSCRIPTIONS_AHEAD = "its subscriptions may have confirmed rows that no standby has";

    private static final String CRASHED_BECAUSE = "PostgreSQL exited unexpectedly; ";

    public PostgresReport {
        standbys = List.copyOf(standbys);
    }

    /** The same with the WAL that was last put into quarantine. */
    public PostgresReport with(QuarantinedWal recorded) {
        return withQuarantined(Optional.of(recorded));
    }

    /** Without resources, parameters and replay. */
    public PostgresReport(
            ServerState state,
            Optional<ServerRole> role,
            Optional<SystemIdentifier> system,
            Optional<Timeline> timeline,
            Optional<Lsn> position,
            Optional<Lsn> replayed,
            Optional<Upstream> upstream,
            List<StandbyLink> standbys,
            Optional<Integer> version,
            Optional<String> failure) {
        this(
                state,
                role,
                system,
                timeline,
                position,
                replayed,
                upstream,
                standbys,
                version,
                failure,
                ResourceHeadroom.UNKNOWN,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public PostgresReport with(ParameterReport others) {
        return withParameters(Optional.of(others));
    }

    /** Nothing is known, or there is no data directory. */
    public static PostgresReport of(ServerState state) {
        return new PostgresReport(
                state,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    /** The same with an unknown end of WAL. */
    public PostgresReport withoutPosition() {
        return withPosition(Optional.empty());
    }

    /** The same with WAL up to {@code end}. */
    public PostgresReport at(Lsn end) {
        return withPosition(Optional.of(end));
    }

    /** The users' replication slots that it reports. */
    public SlotReport userSlots() {
        return parameters.flatMap(ParameterReport::slots).orElse(SlotReport.NONE);
    }

    /** The same of a server that has crashed for that reason. */
    public PostgresReport crashedBecause(String cause) {
        return withError(CRASHED_BECAUSE + cause);
    }

    /** See {@link #crashedBecause}. */
    public Optional<String> crashCause() {
        return failure.filter(text -> text.startsWith(CRASHED_BECAUSE))
                .map(text -> text.substring(CRASHED_BECAUSE.length()));
    }

    /** The same with PostgreSQL's own error. */
    public PostgresReport withError(String error) {
        return withFailure(Optional.of(error));
    }

    /** The same for a server that has failed and does not answer. */
    public PostgresReport failed(String why) {
        return new PostgresReport(
                        ServerState.UNKNOWN,
                        role,
                        system,
                        timeline,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        version,
                        Optional.of(why))
                .withSupplies(supplies.disks());
    }

    /** Whether it accepts writes, as far as its agent knows. */
    public boolean isWritable() {
        return state == ServerState.RUNNING
                && role.filter(r -> r == ServerRole.PRIMARY).isPresent();
    }

    /** Whether it accepts writes, or did when it last answered and has been silent since. */
    public boolean mayBeWritable() {
        return isWritable()
                || (state == ServerState.UNKNOWN
                        && role.filter(r -> r == ServerRole.PRIMARY).isPresent());
    }

    /** Whether it is a standby whose replay has been paused. */
    public boolean isReplayPaused() {
        return replay.filter(Replay::paused).isPresent();
    }

    /** Whether it is a standby whose replay is paused, or waits for sessions in a recovery conflict. */
    public boolean replayIsBlocked() {
        return isReplayPaused() || startupIs(Startup.RECOVERY_CONFLICT);
    }

    /** Whether it is a standby whose startup process was seen doing that. */
    public boolean startupIs(Startup doing) {
        return replay.flatMap(Replay::startup).filter(doing::equals).isPresent();
    }

    /** Whether a parameter change waits for a restart. */
    public boolean waitsForRestart() {
        return parameters.filter(ParameterReport::awaitsRestart).isPresent();
    }

    /** Whether no process of it is left. */
    public boolean isStopped() {
        return switch (state) {
            case ABSENT, STOPPED, CRASHED -> true;
            case INITIALIZING, CLONING, REWINDING -> true;
            case STARTING, RUNNING, STOPPING, UNKNOWN -> false;
        };
    }

    /**
     * Whether the reports differ only in numbers that change all the time. The position of a stopped server is not such
     * a number.
     */
    public boolean differsOnlyInNumbers(PostgresReport other) {
        return state == other.state
                && role.equals(other.role)
                && system.equals(other.system)
                && timeline.equals(other.timeline)
                && (!isStopped() || position.equals(other.position))
                && differOnlyInNumbers(upstream, other.upstream)
                && differOnlyInNumbers(standbys, other.standbys)
                && version.equals(other.version)
                && failure.equals(other.failure)
                && parameters.equals(other.parameters)
                && isReplayPaused() == other.isReplayPaused();
    }

    private static boolean differOnlyInNumbers(Optional<Upstream> one, Optional<Upstream> other) {
        if (one.isEmpty() || other.isEmpty()) {
            return one.isEmpty() && other.isEmpty();
        }
        return one.get().streaming() == other.get().streaming()
                && one.get().address().equals(other.get().address());
    }

    private static boolean differOnlyInNumbers(List<StandbyLink> some, List<StandbyLink> others) {
        if (some.size() != others.size()) {
            return false;
        }
        for (var i = 0; i < some.size(); i++) {
            var one = some.get(i);
            var other = others.get(i);
            if (!one.applicationName().equals(other.applicationName())
                    || !one.state().equals(other.state())) {
                return false;
            }
        }
        return true;
    }

    /** What the server is doing. */
    public enum ServerState {
        /** Not checked yet, or the server does not answer. */
        UNKNOWN,
        /** There is no data directory. */
        ABSENT,
        /** initdb runs. */
        INITIALIZING,
        /** It is being cloned. */
        CLONING,
        /** pg_rewind runs. */
        REWINDING,
        /** Shut down; no process is left. */
        STOPPED,
        /** Exited unexpectedly; no process is left. */
        CRASHED,
        /** Started, and does not accept connections. */
        STARTING,
        /** Accepts connections. */
        RUNNING,
        /** Is shutting down. */
        STOPPING
    }

    /** What the server is while it runs. */
    public enum ServerRole {
        PRIMARY,
        STANDBY
    }

    /**
     * A standby's WAL receiver.
     *
     * @param streaming whether it is connected and streams
     * @param silence how long ago the last message came, when one came
     */
    public record Upstream(
            Optional<NodeAddress> address, boolean streaming, Optional<Duration> silence, Optional<Lsn> received) {}

    /**
     * How a standby replays.
     *
     * @param paused whether the replay has been paused
     * @param upstreamEnd the upstream's end of WAL, as the upstream last reported it
     * @param startup what its startup process was doing, when that is known
     */
    public record Replay(
            boolean paused,
            Optional<Lsn> upstreamEnd,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Startup> startup) {}

    /** What the startup process of a standby does, by its wait event. */
    public enum Startup {
        /** It applies WAL, or waits for {@code recovery_min_apply_delay}. */
        APPLYING,
        /** It waits for sessions with which the next record conflicts. */
        RECOVERY_CONFLICT,
        /** It has applied all WAL that is there. */
        WAITING_FOR_WAL
    }

    /**
     * A standby as its primary sees it ({@code pg_stat_replication}).
     *
     * @param applicationName the standby's instance name
     * @param state startup, catchup, streaming, backup or stopping
     */
    public record StandbyLink(
            String applicationName, String state, Optional<Lsn> sent, Optional<Lsn> flushed, Optional<Lsn> replayed) {}
}
