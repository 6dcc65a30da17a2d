package io.matriarch.core.handover;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Exit;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.handover.HandoverKind;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.state.Handover;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** An adoption or a release. */
public record HandoverOperation(DecisionContext context, Handover handover) implements Operation {

    private static final Duration EXPECTED = Duration.ofMinutes(5);

    private static final String SLOTS_LEFT = "; any replication slots of the former members are left for you to drop";

    /** No Patroni runs on a host that answers, so it is safe to fail over. */
    private static final Set<HandoverStep> RESUMABLE = EnumSet.of(
            HandoverStep.MOVE_STANDBY, HandoverStep.MANAGE_PRIMARY, HandoverStep.DROP_SLOTS, HandoverStep.SUSPEND);

    /** The steps of an adoption before Patroni is stopped on any host. */
    public static final Set<HandoverStep> UNDOABLE = Collections.unmodifiableSet(
            EnumSet.of(HandoverStep.INSTALL, HandoverStep.PAUSE_PATRONI, HandoverStep.VERIFY, HandoverStep.PREPARE));

    public static Stream<HandoverOperation> in(DecisionContext context) {
        return context.state().handover().stream().map(handover -> new HandoverOperation(context, handover));
    }

    @Override
    public OperationId id() {
        return handover.operation();
    }

    @Override
    public String kind() {
        return handover.kind().word();
    }

    @Override
    public String title() {
        return "the %s of %s".formatted(kind(), context.state().name());
    }

    @Override
    public Admission.Stage stage() {
        return ClusterCondition.suspendsFailover(context.state())
                ? Admission.Stage.HANDOVER
                : Admission.Stage.ADOPTION_CLEANUP;
    }

    @Override
    public Progress progress() {
        var step = handover.step();
        var waitsFor = "the hosts: " + step.sentence()
                + handover.problem().map(" (%s)"::formatted).orElse("");
        if (step == HandoverStep.SUSPEND || step == HandoverStep.VERIFY) {
            return new Progress(
                    Progress.word(step),
                    handover.since(),
                    waitsFor,
                    context.deadline(handover.since(), HandoverRecovery.TIMEOUT),
                    "it is aborted");
        }
        return new Progress(
                Progress.word(step),
                handover.since(),
                waitsFor,
                handover.startedAt().plus(EXPECTED),
                Progress.OVERDUE);
    }

    @Override
    public Optional<String> blockedBy() {
        return context.hasLasted(handover.since(), HandoverRecovery.TIMEOUT)
                ? recovery().withoutPrimary().map(_ -> "the primary is unreachable or stopped")
                : Optional.empty();
    }

    @Override
    public Optional<Ending> abort() {
        var step = handover.step();
        if (stage() == Admission.Stage.ADOPTION_CLEANUP) {
            return Optional.of(Ending.atOnce(
                    "nothing; the cluster stays managed" + SLOTS_LEFT, ended(Ending.BY_OPERATOR + SLOTS_LEFT)));
        }
        if (step == HandoverStep.SUSPEND) {
            return resume();
        }
        if (UNDOABLE.contains(step)) {
            var undo = new HandoverProgressed(
                    id(), HandoverStep.UNDO, Optional.empty(), Optional.of(Ending.BY_OPERATOR), context.now());
            return Optional.of(Ending.through(id(), List.of(undo), Ending.NOTHING));
        }
        return release(new ClusterCommand.Release(handover.kind() == HandoverKind.FROM_PATRONI));
    }

    @Override
    public Optional<Ending> force() {
        return recovery().withoutPrimary().or(this::forget);
    }

    /** An operator may know of a lost primary first, and then asks for a promotion. A release would prevent that. */
    @Override
    public Optional<Ending> endedBy(ClusterCommand.Abort command) {
        var wouldRelease =
                handover.kind().adopts() && stage() == Admission.Stage.HANDOVER && !UNDOABLE.contains(handover.step());
        return command.force() && wouldRelease ? force() : Operation.super.endedBy(command);
    }

    @Override
    public List<Exit> otherExits() {
        return resume().filter(_ -> handover.kind().adopts() && stage() == Admission.Stage.HANDOVER).stream()
                .map(ending -> new Exit(
                        new ClusterCommand.Resume(),
                        "matriarch resume " + context.state().name(),
                        ending.loses()))
                .toList();
    }

    @Override
    public Optional<Ending> answer(ClusterCommand command) {
        if (command instanceof ClusterCommand.Release release) {
            return release(release);
        }
        if (command instanceof ClusterCommand.RemoveCluster(var deleteData)) {
            return forget().filter(_ -> !deleteData);
        }
        if (command instanceof ClusterCommand.Failover failover) {
            return recovery()
                    .withoutPrimary()
                    .filter(ending -> handover.kind().adopts() && LostHosts.isAskedFor(failover, ending));
        }
        return resume();
    }

    private Optional<Ending> release(ClusterCommand.Release release) {
        if (!handover.kind().adopts()
                || handover.step() == HandoverStep.UNDO
                || recovery().isPrimaryLost()) {
            return Optional.empty();
        }
        var operation = context.ids().next();
        var first = UNDOABLE.contains(handover.step()) ? HandoverStep.UNDO : HandoverStep.STOP_AGENTS;
        return Optional.of(Ending.through(
                operation,
                List.of(
                        ended("superseded by a release"),
                        new HandoverStarted(operation, kindOf(release), first, context.now())),
                "nothing; the cluster is released" + (release.toPatroni() ? " to Patroni" : "")));
    }

    private Optional<Ending> resume() {
        var left = "; Matriarch manages the cluster as it is" + (handover.kind().adopts() ? SLOTS_LEFT : "");
        return Optional.of(Ending.atOnce(
                        Ending.NOTHING + left,
                        ended("an operator resumed the cluster" + left),
                        new ClusterResumed(context.now())))
                .filter(_ -> RESUMABLE.contains(handover.step()));
    }

    private Optional<Ending> forget() {
        var hasAgents =
                !context.members(id -> Handover.supervises(context.state(), id)).isEmpty();
        var hasPatroni = handover.kind() == HandoverKind.FROM_PATRONI || handover.kind() == HandoverKind.TO_PATRONI;
        var left = (hasPatroni ? " while Patroni is paused or stopped" : "")
                + "; the hosts are left as they are, and PostgreSQL is not stopped";
        return Optional.of(Ending.atOnce(
                        "automatic failover" + left,
                        ended("an operator removed the cluster; there is no automatic failover" + left),
                        new ClusterRemoved(id(), false, context.now())))
                .filter(_ -> !hasAgents && handover.problem().isPresent());
    }

    private HandoverRecovery recovery() {
        return new HandoverRecovery(context, handover);
    }

    private ClusterEvent ended(String why) {
        return new HandoverEnded(id(), handover.kind(), Optional.of(why), context.now());
    }

    public static HandoverKind kindOf(ClusterCommand.Release command) {
        return command.toPatroni() ? HandoverKind.TO_PATRONI : HandoverKind.TO_REPLICATION;
    }
}
