package io.matriarch.core.cluster;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Plan;
import io.matriarch.core.plan.Planner;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.logical.ImportRequest;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.util.List;
import java.util.Optional;

/**
 * The decision on an operator's command, with its plan. A dry run and the command itself get the same one.
 *
 * @param plan absent for a refusal, and if {@code failure} is present
 * @param failure an internal error in the planning, which must not keep an operator from a failover
 */
public record PlannedDecision(
        CommandRequest request, Decision decision, Optional<Plan> plan, Optional<RuntimeException> failure) {

    public static PlannedDecision of(DecisionContext context, CommandRequest request) {
        var decision = ClusterDecider.decide(context, request);
        if (!(decision instanceof Decision.Accepted accepted)) {
            return new PlannedDecision(request, decision, Optional.empty(), Optional.empty());
        }
        var agreed = request.options().agreed();
        try {
            var plan = Planner.of(ClusterDecider.RULES, context.asPreview(), request.command(), accepted.events());
            var checked = agreed.flatMap(plan::beyond)
                    .<Decision>map(Decision.Refused::new)
                    .orElse(decision);
            return new PlannedDecision(
                    request,
                    checked,
                    Optional.of(plan).filter(_ -> checked instanceof Decision.Accepted),
                    Optional.empty());
        } catch (RuntimeException bug) {
            var refusal = new Refusal.Contradiction(
                    List.of(
                            "an internal error keeps the plan from being made; see the server's log. With --yes the command runs without one"));
            var needsPlan = agreed.isPresent() || request.dryRun();
            return new PlannedDecision(
                    request, needsPlan ? new Decision.Refused(refusal) : decision, Optional.empty(), Optional.of(bug));
        }
    }

    /** Adds the plan to the answer of an accepted command. */
    public CommandAnswer.Accepted addedTo(CommandAnswer.Accepted answer) {
        return plan.map(made -> answer.planned(made, request.dryRun() || isRehearsal(request.command())))
                .orElse(answer);
    }

    /** The answer to a dry run in a cluster with that many events. */
    public CommandAnswer preview(long sequence) {
        var answer = CommandAnswer.preview(sequence, decision);
        return answer instanceof CommandAnswer.Accepted accepted ? addedTo(accepted) : answer;
    }

    /** It is recorded in the journal, and its answer is that of a dry run all the same. */
    private static boolean isRehearsal(ClusterCommand command) {
        return (command instanceof ClusterCommand.UpgradeMajor(UpgradeRequest.Start start, var _) && start.dryRun())
                || (command instanceof ClusterCommand.ImportDatabase(ImportRequest.Start(var plan)) && plan.dryRun());
    }
}
