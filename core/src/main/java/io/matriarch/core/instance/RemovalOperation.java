package io.matriarch.core.instance;

import io.matriarch.core.decision.Absence;
import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.decision.Requested;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.Removal;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/** The removal of a whole cluster. It cannot be undone, only cut short. */
public record RemovalOperation(DecisionContext context, Removal removal) implements Operation {

    private static final Duration EXPECTED = Duration.ofMinutes(5);

    @Override
    public OperationId id() {
        return removal.operation();
    }

    @Override
    public String kind() {
        return "remove-cluster";
    }

    @Override
    public String title() {
        return "the removal of " + context.state().name();
    }

    @Override
    public Admission.Stage stage() {
        return Admission.Stage.CLUSTER_REMOVAL;
    }

    @Override
    public String whyNotReady(Requested requested) {
        return "it is being removed";
    }

    @Override
    public Progress progress() {
        var unreachable = context.members(id -> !context.observed().node(id).isAttached());
        var waitsFor = "every agent to stop PostgreSQL" + (removal.deleteData() ? " and delete its data" : "");
        var failures = context.state().instances().keySet().stream()
                .flatMap(member -> outcome(member)
                        .flatMap(AgentReport.Outcome::failure)
                        .map(why -> "; the deletion failed on %s: %s".formatted(member, why))
                        .stream())
                .collect(Collectors.joining());
        return new Progress(
                removal.deleteData() ? "deleting" : "stopping",
                removal.startedAt(),
                waitsFor + (unreachable.isEmpty() ? "" : "; unreachable: " + MemberNames.names(unreachable)) + failures,
                removal.startedAt().plus(EXPECTED),
                Progress.OVERDUE);
    }

    /** Only once every other host has deleted its data. */
    @Override
    public Optional<String> blockedBy() {
        var left = context.members(
                id -> outcome(id).filter(done -> done.failure().isEmpty()).isEmpty());
        return removal.deleteData()
                        && !left.isEmpty()
                        && left.stream().allMatch(id -> outcome(id).isPresent() || Absence.isLost(context, id))
                ? Optional.of("the data of %s cannot be deleted".formatted(MemberNames.names(left)))
                : Optional.empty();
    }

    private Optional<AgentReport.Outcome> outcome(InstanceId member) {
        return context.observed().node(member).report().flatMap(report -> report.outcomeOf(id()));
    }

    @Override
    public Optional<Ending> abort() {
        return removal.deleteData()
                ? Optional.of(OperationEndings.removalKeepingData(
                        context,
                        "nothing more; the cluster is removed, and data that are not deleted yet stay on the hosts"))
                : Optional.empty();
    }

    @Override
    public Optional<Ending> force() {
        return Optional.of(Ending.atOnce(
                        "the control of servers that have not stopped yet; the cluster is removed at once",
                        new ClusterRemoved(id(), false, Optional.of(true), context.now())))
                .filter(_ -> !removal.deleteData());
    }

    @Override
    public Optional<Ending> answer(ClusterCommand command) {
        return command instanceof ClusterCommand.RemoveCluster(var deleteData) && !deleteData
                ? abort()
                : Optional.empty();
    }
}
