package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.Input;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.protocol.site.SiteRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Handles the messages of orchestrators and deciding agents. */
public final class MessageHandler {

    private MessageHandler() {}

    static void opened(StepContext step, long channel) {
        if (!step.channels.contains(channel)) {
            step.channels =
                    Stream.concat(step.channels.stream(), Stream.of(channel)).toList();
        }
        ServerViewUpdater.deciderConnected(step);
        step.reporting.lastReport().ifPresent(report -> step.send(channel, new FromAgent.Reported(report)));
    }

    static void closed(StepContext step, long channel) {
        step.channels = step.channels.stream().filter(open -> open != channel).toList();
    }

    static void handle(StepContext step, long channel, ToAgent message) {
        if (channel != Input.DECIDER_CHANNEL) {
            Isolation.reached(step);
        }
        switch (message) {
            // The shell has answered it, with its version and build.
            case ToAgent.Hello _ -> {}
            case ToAgent.Configure(var config) -> configure(step, channel, config);
            case ToAgent.Assign(var assignment) -> assign(step, channel, keepingStandbyName(step, assignment));
            case ToAgent.Perform perform -> perform(step, channel, perform);
            case ToAgent.Cancel(var operation) -> {
                TaskQueue.cancel(step, operation);
                step.sideFeature("the backup orders", () -> BackupRules.cancel(step, operation));
            }
            case ToAgent.Consider(var request) -> Failsafe.requested(step, request);
            case ToAgent.Confirm(var request, var by) -> Failsafe.confirmed(step, request, by);
            // The shell has passed it to the REST client that waits for it.
            case ToAgent.Replied _ -> {}
            case ToAgent.Reload() -> ServerTasks.requestReconfigure(step);
            // The shell hands it to the UpgradeWorker.
            case ToAgent.Upgrade _ -> {}
            // The shell hands it to the LinkWorker.
            case ToAgent.Links _ -> {}
            // The shell hands them to the IntegrityLink.
            case ToAgent.Jobs _, ToAgent.ReadCatalog _, ToAgent.Reconnect _ -> {}
            // The shell hands it to the DrainWorker.
            case ToAgent.Drain _ -> {}
            case ToAgent.RequestReport() -> Reporting.requested(step);
            case ToAgent.FindDrift(var question, var drops) ->
                step.act(new Action.FindDrift(channel, question, drops.orElse(List.of())));
            // The shell has handed it to the server, which converges after it has been reconfigured.
            case ToAgent.StopConsumers _ -> {}
            case ToAgent.ChangeCatalog _ -> ServerTasks.requestReconfigure(step);
            case ToAgent.Retire(var onlyIfIdle) -> {
                var idle = step.lease.handle().isEmpty() && step.work.isIdle();
                if (!onlyIfIdle || idle) {
                    step.act(new Action.Exit());
                }
            }
        }
    }

    private static void configure(StepContext step, long channel, AgentConfig config) {
        if (!config.instance().equals(step.config.instance())) {
            reject(step, channel, Optional.empty(), "this is the agent of " + step.config.instance());
            return;
        }
        if (isSucceeded(step.channels, channel)) {
            step.act(new Action.CloseChannel(channel));
            return;
        }
        // A primary that gets the same configuration again checks its slots and Matriarch's own roles, but no user's
        // object.
        if (!ServerSettings.of(config).equals(step.settings())
                || step.server.lastPoll().isWritable()) {
            ServerTasks.requestReconfigure(step);
        }
        if (step.config.keepsHandsOff() && !config.keepsHandsOff()) {
            HandsOff.end(step);
        }
        if (!config.equals(step.config)) {
            SiteLink.configured(step, config);
            step.config = config;
            step.act(new Action.SaveConfig(config));
        }
    }

    /**
     * Whether another orchestrator has connected since this one, and has sent its own configuration. This message may
     * then be a delayed one from an orchestrator that is gone. One that still runs sends it again after reconnecting.
     */
    public static boolean isSucceeded(List<Long> channels, long channel) {
        var later = channels.stream().dropWhile(open -> open != channel).skip(1);
        return later.anyMatch(open -> open != Input.DECIDER_CHANNEL);
    }

    private static Assignment keepingStandbyName(StepContext step, Assignment assignment) {
        return assignment instanceof Assignment.Follow follow
                ? step.persisted.assignment().map(follow::after).orElse(follow)
                : assignment;
    }

    private static void assign(StepContext step, long channel, Assignment assignment) {
        if (assignment.epoch().isBefore(step.persisted.accepted())) {
            step.send(channel, new FromAgent.StaleEpoch(assignment.epoch(), step.persisted.accepted()));
            return;
        }
        if (assignment.epoch().equals(step.persisted.accepted())) {
            Isolation.confirmed(step);
        }
        if (isOvertaken(step, assignment) || hasRecoveredAsPrimary(step, assignment)) {
            return;
        }
        if (changesTarget(step, assignment)) {
            RejoinProgress.reset(step);
            ServerTasks.abandonTimelineCheck(step);
            ServerViewUpdater.reassigned(step);
        }
        if (step.persisted.hold().isPresent() && !(assignment instanceof Assignment.Rest)) {
            ServerViewUpdater.changedByHand(step);
        }
        ServerViewUpdater.assigned(step);
        PersistedStateUpdater.accept(step, assignment);
    }

    /**
     * Whether {@code assignment} has another role, epoch or upstream than the current one, so that earlier failures no
     * longer count.
     */
    private static boolean changesTarget(StepContext step, Assignment assignment) {
        return step.persisted
                .assignment()
                .map(present -> !target(present).equals(target(assignment)))
                .orElse(true);
    }

    private static List<Object> target(Assignment assignment) {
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
    private static boolean hasRecoveredAsPrimary(StepContext step, Assignment assignment) {
        return assignment instanceof Assignment.Follow follow
                && follow.unlessBack().orElse(false)
                && step.persisted.accepted().isBefore(follow.epoch())
                && step.server.lastPoll().isWritable()
                && step.lease.isValidAt(step.now)
                && Reporting.healthCondition(step)
                        .filter(MessageHandler::blocksWrites)
                        .isEmpty();
    }

    private static boolean blocksWrites(HealthCondition ailment) {
        return ailment == HealthCondition.COMMITS_HANG
                || ailment == HealthCondition.COMMITS_WAIT
                || ResourceChecks.stopsWrites(ailment);
    }

    /**
     * An epoch has three phases in a fixed order: members detach, learn the successor, and learn that it is ready. Only
     * a stop may come at any time. An assignment of an earlier phase was delayed in the network, and the newer one
     * would not be repeated.
     */
    private static boolean isOvertaken(StepContext step, Assignment assignment) {
        return step.persisted
                .assignment()
                .filter(current -> current.epoch().equals(assignment.epoch()))
                .filter(_ -> !(assignment instanceof Assignment.Rest))
                .filter(current -> phase(assignment) < phase(current))
                .isPresent();
    }

    private static int phase(Assignment assignment) {
        return switch (assignment) {
            case Assignment.Rest _, Assignment.Detach _ -> 0;
            case Assignment.Follow follow when !follow.leaderReady() -> 1;
            case Assignment.Follow _, Assignment.Lead _ -> 2;
        };
    }

    private static void perform(StepContext step, long channel, ToAgent.Perform perform) {
        var operation = perform.operation();
        var known = step.persisted.hasDone(operation)
                || step.tasks.stream().anyMatch(task -> task.operation().equals(operation))
                || step.archive
                        .job()
                        .filter(job -> job.operation().equals(operation))
                        .isPresent();
        if (known) {
            return;
        }
        if (perform.epoch().isBefore(step.persisted.accepted())) {
            step.send(channel, new FromAgent.StaleEpoch(perform.epoch(), step.persisted.accepted()));
        } else if (step.persisted.accepted().isBefore(perform.epoch())) {
            reject(
                    step,
                    channel,
                    Optional.of(operation),
                    "the task is for epoch %s, but this agent is at epoch %s"
                            .formatted(perform.epoch(), step.persisted.accepted()));
        } else if (BackupRules.jobOf(perform).isPresent()) {
            step.sideFeature(
                    "the backup orders",
                    () -> BackupRules.order(
                            step, operation, BackupRules.jobOf(perform).get()));
        } else if (!TaskQueue.offer(step, operation, perform.work())) {
            reject(
                    step,
                    channel,
                    Optional.of(operation),
                    "the task queue is full; retry when earlier tasks have finished");
        }
    }

    private static void reject(StepContext step, long channel, Optional<OperationId> operation, String reason) {
        step.send(channel, new FromAgent.Rejected(operation, reason));
    }
}
