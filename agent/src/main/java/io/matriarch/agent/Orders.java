package io.matriarch.agent;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.AgentReport.Ailment;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.site.SiteRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Handles the messages of orchestrators and deciding agents. */
final class Orders {

    private Orders() {}

    static void opened(Turn turn, long channel) {
        if (!turn.channels.contains(channel)) {
            turn.channels =
                    Stream.concat(turn.channels.stream(), Stream.of(channel)).toList();
        }
        ServerNews.deciderConnected(turn);
        turn.watch.told().ifPresent(report -> turn.send(channel, new FromAgent.Reported(report)));
    }

    static void closed(Turn turn, long channel) {
        turn.channels = turn.channels.stream().filter(open -> open != channel).toList();
    }

    static void take(Turn turn, long channel, ToAgent message) {
        if (channel != Input.DECIDER_CHANNEL) {
            Isolation.reached(turn);
        }
        switch (message) {
            // The shell has answered it, with its version and build.
            case ToAgent.Hello _ -> {}
            case ToAgent.Configure(var config) -> configure(turn, channel, config);
            case ToAgent.Assign(var assignment) -> assign(turn, channel, underItsName(turn, assignment));
            case ToAgent.Perform perform -> perform(turn, channel, perform);
            case ToAgent.Cancel(var operation) -> {
                Errands.cancel(turn, operation);
                turn.sideFeature("the backup orders", () -> Archiving.cancel(turn, operation));
            }
            case ToAgent.Consider(var appeal) -> Failsafe.asked(turn, appeal);
            case ToAgent.Confirm(var appeal, var by) -> Failsafe.confirmed(turn, appeal, by);
            // The shell has passed it to the REST client that waits for it.
            case ToAgent.Replied _ -> {}
            case ToAgent.Reload() -> ServerTasks.requestReconfigure(turn);
            // The shell hands it to the UpgradeWorker.
            case ToAgent.Upgrade _ -> {}
            // The shell hands them to the IntegrityLink.
            case ToAgent.Jobs _, ToAgent.ReadCatalog _, ToAgent.Reconnect _ -> {}
            // The shell hands it to the DrainWorker.
            case ToAgent.Drain _ -> {}
            case ToAgent.RequestReport() -> Reporting.requested(turn);
            case ToAgent.FindDrift(var question, var drops) ->
                turn.act(new Action.FindDrift(channel, question, drops.orElse(List.of())));
            // The shell has handed it to the server, which converges after it has been reconfigured.
            case ToAgent.StopConsumers _ -> {}
            case ToAgent.ChangeCatalog _ -> ServerTasks.requestReconfigure(turn);
            case ToAgent.Retire(var onlyIfIdle) -> {
                var idle = turn.holding.handle().isEmpty() && turn.duty.isIdle();
                if (!onlyIfIdle || idle) {
                    turn.act(new Action.Exit());
                }
            }
        }
    }

    private static void configure(Turn turn, long channel, AgentConfig config) {
        if (!config.instance().equals(turn.config.instance())) {
            reject(turn, channel, Optional.empty(), "this is the agent of " + turn.config.instance());
            return;
        }
        if (isSucceeded(turn.channels, channel)) {
            turn.act(new Action.HangUp(channel));
            return;
        }
        // A primary that gets the same configuration again checks its slots and Matriarch's own roles, but no user's
        // object.
        if (!ServerSettings.of(config).equals(turn.settings())
                || turn.server.seen().isWritable()) {
            ServerTasks.requestReconfigure(turn);
        }
        if (turn.config.keepsHandsOff() && !config.keepsHandsOff()) {
            HandsOff.end(turn);
        }
        if (!config.equals(turn.config)) {
            SiteLink.configured(turn, config);
            turn.config = config;
            turn.act(new Action.KeepConfig(config));
        }
    }

    /**
     * Whether another orchestrator has connected since this one, and has sent its own configuration. This message may
     * then be a delayed one from an orchestrator that is gone. One that still runs sends it again after reconnecting.
     */
    static boolean isSucceeded(List<Long> channels, long channel) {
        var later = channels.stream().dropWhile(open -> open != channel).skip(1);
        return later.anyMatch(open -> open != Input.DECIDER_CHANNEL);
    }

    private static Assignment underItsName(Turn turn, Assignment assignment) {
        return assignment instanceof Assignment.Follow follow
                ? turn.pledge.assignment().map(follow::after).orElse(follow)
                : assignment;
    }

    private static void assign(Turn turn, long channel, Assignment assignment) {
        if (assignment.epoch().isBefore(turn.pledge.accepted())) {
            turn.send(channel, new FromAgent.StaleEpoch(assignment.epoch(), turn.pledge.accepted()));
            return;
        }
        if (assignment.epoch().equals(turn.pledge.accepted())) {
            Isolation.confirmed(turn);
        }
        if (isOvertaken(turn, assignment) || isBack(turn, assignment)) {
            return;
        }
        if (isAnotherWay(turn, assignment)) {
            RepairProgress.reset(turn);
            ServerTasks.abandonFitCheck(turn);
            ServerNews.reassigned(turn);
        }
        if (turn.pledge.hold().isPresent() && !(assignment instanceof Assignment.Rest)) {
            ServerNews.changedByHand(turn);
        }
        ServerNews.assigned(turn);
        PersistentState.accept(turn, assignment);
    }

    /**
     * Whether {@code assignment} has another role, epoch or upstream than the current one, so that earlier failures no
     * longer count.
     */
    private static boolean isAnotherWay(Turn turn, Assignment assignment) {
        return turn.pledge
                .assignment()
                .map(present -> !way(present).equals(way(assignment)))
                .orElse(true);
    }

    private static List<Object> way(Assignment assignment) {
        return switch (assignment) {
            case Assignment.Lead goal ->
                List.of("lead", goal.epoch(), goal.upstream(), goal.site().map(SiteRecord::role));
            case Assignment.Follow goal -> List.of("follow", goal.epoch(), AgentDecider.serverOf(goal));
            case Assignment.Detach goal -> List.of("detach", goal.epoch());
            case Assignment.Rest goal -> List.of("rest", goal.epoch());
        };
    }

    /**
     * Whether this primary was taken as lost when the assignment was sent, but has restarted in place and accepts
     * writes. Its next report shows that, and the failover is then aborted.
     */
    private static boolean isBack(Turn turn, Assignment assignment) {
        return assignment instanceof Assignment.Follow follow
                && follow.unlessBack().orElse(false)
                && turn.pledge.accepted().isBefore(follow.epoch())
                && turn.server.seen().isWritable()
                && turn.holding.isValidAt(turn.now)
                && Reporting.ailment(turn).filter(Orders::isInTheWayOfWrites).isEmpty();
    }

    private static boolean isInTheWayOfWrites(Ailment ailment) {
        return ailment == Ailment.COMMITS_HANG || ailment == Ailment.COMMITS_WAIT || Shortages.stopsWrites(ailment);
    }

    /**
     * An epoch has three phases in a fixed order: members detach, learn the successor, and learn that it is ready. Only
     * a stop may come at any time. An assignment of an earlier phase was delayed in the network, and the newer one
     * would not be repeated.
     */
    private static boolean isOvertaken(Turn turn, Assignment assignment) {
        return turn.pledge
                .assignment()
                .filter(current -> current.epoch().equals(assignment.epoch()))
                .filter(_ -> !(assignment instanceof Assignment.Rest))
                .filter(current -> step(assignment) < step(current))
                .isPresent();
    }

    private static int step(Assignment assignment) {
        return switch (assignment) {
            case Assignment.Rest _, Assignment.Detach _ -> 0;
            case Assignment.Follow follow when !follow.leaderReady() -> 1;
            case Assignment.Follow _, Assignment.Lead _ -> 2;
        };
    }

    private static void perform(Turn turn, long channel, ToAgent.Perform perform) {
        var operation = perform.operation();
        var known = turn.pledge.hasDone(operation)
                || turn.errands.stream().anyMatch(errand -> errand.operation().equals(operation))
                || turn.archive
                        .job()
                        .filter(job -> job.operation().equals(operation))
                        .isPresent();
        if (known) {
            return;
        }
        if (perform.epoch().isBefore(turn.pledge.accepted())) {
            turn.send(channel, new FromAgent.StaleEpoch(perform.epoch(), turn.pledge.accepted()));
        } else if (turn.pledge.accepted().isBefore(perform.epoch())) {
            reject(
                    turn,
                    channel,
                    Optional.of(operation),
                    "the task is for epoch %s, but this agent is at epoch %s"
                            .formatted(perform.epoch(), turn.pledge.accepted()));
        } else if (Archiving.jobOf(perform).isPresent()) {
            turn.sideFeature(
                    "the backup orders",
                    () -> Archiving.order(
                            turn, operation, Archiving.jobOf(perform).get()));
        } else if (!Errands.offer(turn, operation, perform.work())) {
            reject(
                    turn,
                    channel,
                    Optional.of(operation),
                    "the task queue is full; retry when earlier tasks have finished");
        }
    }

    private static void reject(Turn turn, long channel, Optional<OperationId> operation, String reason) {
        turn.send(channel, new FromAgent.Rejected(operation, reason));
    }
}
