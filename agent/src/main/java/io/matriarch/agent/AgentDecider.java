package io.matriarch.agent;

import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.internal.host.MemberStatus;
import java.util.Optional;
import java.util.Set;

/**
 * What an agent does next: a pure function of its state, one input and the time. It runs inside the agent and,
 * unchanged, inside the simulator.
 *
 * <p>The invariants:
 *
 * <ul>
 * <li>A1: a server that may accept writes is frozen or killed at its write deadline, whatever else is under way
 *     ({@link WriteDeadline}, {@link LeaseKeeping#fence}). It counts as stopped only when no process is left, and
 *     only then is the leader key released.
 * <li>A2: nothing is done in an epoch before that epoch is on disk ({@link Turn#isPledged}).
 * <li>A3: no server is promoted or started as primary without the leader key of its epoch ({@link Turn#serve}).
 * <li>A4: the data that a clone replaced is deleted only once the replacement streams ({@link Following}).
 * </ul>
 */
public final class AgentDecider {

    private AgentDecider() {}

    /**
     * The step after {@code input}.
     *
     * @param nowNanos monotonic time; the same clock throughout the life of a state
     */
    public static Step step(AgentState state, Input input, long nowNanos) {
        return step(state, input, nowNanos, Set.of());
    }

    /** The same without the side features of these names ({@link Turn#sideFeature}). */
    static Step step(AgentState state, Input input, long nowNanos, Set<String> skipped) {
        return input instanceof Input.Tick && state.quiet().isForALook(nowNanos)
                ? Reporting.look(state, nowNanos)
                : wholeStep(state, input, nowNanos, skipped);
    }

    /** Runs every rule, without the shortcut for a tick that only polls. */
    static Step wholeStep(AgentState state, Input input, long nowNanos, Set<String> skipped) {
        var turn = new Turn(state, nowNanos, skipped);
        Singing.discardPause(turn, nowNanos - state.quiet().untilNanos());
        absorb(turn, input);
        Singing.noteProgress(turn);
        Acknowledgements.measureLag(turn);
        WriteDeadline.update(turn);
        Isolation.pursue(turn);
        ServerNews.updateDemotionDeadline(turn);
        LeaseKeeping.fence(turn);
        LeaseKeeping.keep(turn);
        RpoGuard.check(turn);
        PrimaryProbe.pursue(turn);
        Singing.sing(turn);
        Failsafe.pursue(turn);
        Reporting.save(turn);
        if (turn.isPledged()) {
            converge(turn);
            if (!turn.config.keepsHandsOff()) {
                Leading.pursueWhileConfiguring(turn);
                turn.sideFeature("the WAL check", () -> WalIntegrity.watch(turn));
                turn.sideFeature("the backups", () -> Archiving.pursue(turn));
            }
            WriteDeadline.update(turn);
            // A task that has ended in this step is saved at once.
            Reporting.save(turn);
        }
        Reporting.observe(turn);
        Reporting.report(turn);
        return turn.end();
    }

    private static void absorb(Turn turn, Input input) {
        switch (input) {
            case Input.ChannelOpened(var channel) -> Orders.opened(turn, channel);
            case Input.ChannelClosed(var channel) -> Orders.closed(turn, channel);
            case Input.Received(var channel, var message) -> Orders.take(turn, channel, message);
            case Input.PostmasterExited() -> ServerNews.exited(turn);
            case Input.ExitExplained(var cause) -> ServerNews.explained(turn, cause);
            case Input.LoginsFail failure -> ServerNews.loginsFail(turn, failure);
            case Input.Observed observed -> Reporting.observed(turn, observed);
            case Input.Sung sung -> Singing.sung(turn, sung);
            case Input.Probed probed -> PrimaryProbe.ended(turn, probed);
            case Input.MemberProbed probed -> Isolation.probed(turn, probed);
            case Input.Ended ended -> ServerTasks.ended(turn, ended);
            case Input.Progressed(var id, var progress) -> {
                ServerTasks.progressed(turn, id, progress);
                turn.sideFeature("the backup status", () -> Archiving.progressed(turn, id, progress));
            }
            case Input.Answered answered -> LeaseKeeping.answered(turn, answered);
            case Input.Saved saved -> Reporting.saved(turn, saved);
            case Input.DeadlineAcknowledged(var until) -> turn.acknowledged(until);
            case Input.Surrounded surrounded -> Reporting.sidecarsChecked(turn, surrounded.conditions());
            case Input.Supplied() -> ServerTasks.requestReconfigure(turn);
            case Input.Heard(var byEtcd) -> Reporting.publishEnded(turn, byEtcd);
            case Input.ArchiveSeen(var id, var report) ->
                turn.sideFeature("the backup status", () -> Archiving.seen(turn, id, report));
            case Input.IntegritySeen(var report) ->
                turn.sideFeature("the integrity checks", () -> Archiving.seen(turn, report));
            case Input.BackedUp(var id, var outcome) ->
                turn.sideFeature("the backup status", () -> Archiving.ended(turn, id, outcome));
            case Input.PeerSeen seen -> SiteLink.seen(turn, seen);
            case Input.Tick() -> {}
        }
    }

    /** One step towards the assignment; at most one main work runs at a time. */
    private static void converge(Turn turn) {
        if (!turn.duty.isIdle()) {
            return;
        }
        turn.clearObstacle();
        switch (turn.server.presence()) {
            case UNSEEN -> {
                turn.serve(new ServerWork.Adopt());
                return;
            }
            case UP -> {
                if (turn.server.directory().isEmpty()) {
                    turn.serve(new ServerWork.Inspect());
                    return;
                }
            }
            case DOWN -> {}
        }
        if (turn.isFrozen()) {
            turn.holding.refusal().ifPresent(turn::blockedBy);
            return;
        }
        if (turn.config.keepsHandsOff()) {
            HandsOff.pursue(turn);
            return;
        }
        if (ServerTasks.reconfigureIfRequested(turn) || Errands.advance(turn)) {
            return;
        }
        if (turn.pledge.assignment().isEmpty()) {
            describe(turn);
            return;
        }
        switch (turn.pledge.assignment().get()) {
            case Assignment.Lead goal ->
                followed(goal)
                        .ifPresentOrElse(_ -> StandbyLeading.pursue(turn, goal), () -> Leading.pursue(turn, goal));
            case Assignment.Follow _
            when Member.statusIn(turn.config).equals(Optional.of(MemberStatus.STOPPED)) -> rest(turn);
            case Assignment.Follow goal -> Following.pursue(turn, goal.system(), goal.leaderReady(), upstreamOf(goal));
            case Assignment.Detach _ -> Detaching.pursue(turn);
            case Assignment.Rest _ -> {
                turn.pledge.hold().ifPresent(_ -> turn.blockedBy("kept stopped by a major upgrade"));
                rest(turn);
            }
        }
    }

    private static void rest(Turn turn) {
        if (turn.server.isUp()) {
            turn.serve(turn.stop());
        } else {
            describe(turn);
        }
    }

    /** The upstream that an assignment names, if any. */
    static Optional<Upstream> followed(Assignment goal) {
        return switch (goal) {
            case Assignment.Lead lead -> lead.upstream().map(StandbyLeading::server);
            case Assignment.Follow follow -> Optional.of(upstreamOf(follow));
            case Assignment.Detach _, Assignment.Rest _ -> Optional.empty();
        };
    }

    /** The upstream of the current assignment. A standby site follows whichever server is the other site's primary. */
    static Optional<Upstream> upstream(Turn turn) {
        return turn.pledge
                .assignment()
                .flatMap(goal -> goal instanceof Assignment.Lead lead
                        ? lead.upstream().flatMap(declared -> SiteLink.upstream(turn, declared))
                        : followed(goal));
    }

    static Upstream upstreamOf(Assignment.Follow goal) {
        var server = serverOf(goal);
        // In quorum mode standbys connect to the successor before it is promoted.
        return goal.leaderReady() && !goal.quorum() && goal.relay().isEmpty() ? server.asPrimary() : server;
    }

    /** The same server, whether it is a primary or a standby. */
    static Upstream serverOf(Assignment.Follow goal) {
        return new Upstream(
                goal.relay()
                        .map(Assignment.Relay::instance)
                        .orElse(goal.leader())
                        .value(),
                goal.relay().map(Assignment.Relay::address).orElse(goal.leaderAddress()),
                goal.leaderPort(),
                goal.nameEpoch());
    }

    /**
     * Inspects the data directory of a stopped server, and finds the end of its WAL.
     *
     * @return whether both are known, or a server runs
     */
    static boolean describe(Turn turn) {
        if (!turn.server.isDown()) {
            return true;
        }
        if (turn.server.endWanted() && !turn.server.endSought()) {
            turn.serve(new ServerWork.FindEndOfWal());
            return false;
        }
        if (turn.server.directory().isEmpty()) {
            turn.serve(new ServerWork.Inspect());
            return false;
        }
        if (turn.server.data().isPresent() && !turn.server.endSought()) {
            turn.serve(new ServerWork.FindEndOfWal());
            return false;
        }
        return true;
    }
}
