package io.matriarch.core.journal;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.decision.Requested;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A journal that is older than its cluster is being brought up to date. */
public record OutdatedJournalOperation(DecisionContext context, String obstacle) implements Operation {

    private static final Duration EXPECTED = Duration.ofMinutes(2);
    private static final ClusterCommand.Failover FORCE = new ClusterCommand.Failover(Optional.empty(), true);
    private static final String UNREACHABLE_COMMITS =
            "any commit that no reachable member has, schedules, unfinished operations, and the rollback of an unconfirmed upgrade";

    /** An adoption takes an epoch above etcd's by itself. */
    public static Stream<OutdatedJournalOperation> in(DecisionContext context) {
        return ClusterCondition.suspendsFailover(context.state())
                ? Stream.empty()
                : JournalRecovery.obstacle(context.state(), context.observed(), context.now()).stream()
                        .map(why -> new OutdatedJournalOperation(context, why));
    }

    @Override
    public OperationId id() {
        return new OperationId(kind());
    }

    @Override
    public String kind() {
        return "outdated-journal";
    }

    @Override
    public String title() {
        return "the update of the journal";
    }

    @Override
    public Admission.Stage stage() {
        return Admission.Stage.OUTDATED_JOURNAL;
    }

    @Override
    public String whyNotReady(Requested requested) {
        return forced().filter(_ -> requested == Requested.FAILOVER)
                .map(adopted -> "%s. With --force and no --candidate, %s leads".formatted(obstacle, adopted.leader()))
                .orElse(obstacle);
    }

    @Override
    public Progress progress() {
        var since = context.observed().startedAt();
        return new Progress(
                "comparing",
                since,
                "the journal to catch up (%s)".formatted(obstacle),
                since.plus(EXPECTED),
                Progress.OVERDUE);
    }

    @Override
    public Optional<Ending> abort() {
        return Optional.empty();
    }

    @Override
    public Optional<Ending> force() {
        var running = context.members(id -> context.observed()
                .node(id)
                .postgres()
                .filter(server -> !server.isStopped())
                .isPresent());
        return running.isEmpty()
                ? Optional.of(OperationEndings.removalKeepingData(
                        context, "the cluster's registration; its data stay on the hosts"))
                : Optional.empty();
    }

    @Override
    public List<Exit> otherExits() {
        return List.of(new Exit(
                FORCE, "matriarch failover %s --force".formatted(context.state().name()), cost(forced())));
    }

    /** What {@code failover --force} without a candidate would record. */
    private Optional<ClusterAdopted> forced() {
        return JournalRecovery.force(context.asPreview(), FORCE) instanceof Decision.Accepted accepted
                ? adoptionAmong(accepted.events())
                : Optional.empty();
    }

    private static Optional<ClusterAdopted> adoptionAmong(List<ClusterEvent> events) {
        return events.stream()
                .filter(ClusterAdopted.class::isInstance)
                .map(ClusterAdopted.class::cast)
                .findFirst();
    }

    private String cost(Optional<ClusterAdopted> adoption) {
        var found = new FoundCluster(context.state(), context.observed(), context.now());
        return adoption.filter(found::isPromotedBy).isPresent()
                ? "its upstream, because it promotes this standby cluster; also " + UNREACHABLE_COMMITS
                : UNREACHABLE_COMMITS;
    }

    @Override
    public Optional<Ending> answer(ClusterCommand command) {
        if (command instanceof ClusterCommand.Failover consent && consent.force()) {
            return JournalRecovery.force(context, consent) instanceof Decision.Accepted(var operation, var events)
                    ? Optional.of(new Ending(operation, events, cost(adoptionAmong(events))))
                    : Optional.empty();
        }
        return command instanceof ClusterCommand.RemoveCluster(var deleteData) && !deleteData
                ? force()
                : Optional.empty();
    }
}
