package io.matriarch.simulator.trial;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.StandbysRecorded;
import io.matriarch.simulator.history.TraceEvent.WriteAcknowledged;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Exercises commands on a healthy cluster after a trial: a switchover, the removal of a standby under load, its return
 * as one that is never promoted, and the removal of the cluster, whose name may then be reused. There are no faults, so
 * each step has a short timeout. These must be refused and journaled: a command that would destroy the primary's data,
 * a failover that loses too much, a concurrent operation, an ineligible candidate, and the deletion of safeguarded
 * data.
 */
final class TeardownScenario {

    private static final Duration ANSWER = SimulatedOperator.ANSWER;

    /** A server stops, and data are deleted. */
    private static final Duration STOP = Duration.ofSeconds(15);

    /** A switchover starts with a checkpoint. */
    private static final Duration HANDOVER = Duration.ofSeconds(40);

    /** Until the primary is ahead of all standbys. */
    private static final Duration BEHIND = Duration.ofSeconds(2);

    /** After so long it is known that a host is gone. */
    private static final Duration SILENCE = Duration.ofSeconds(5);

    /** As much as a bulk load writes. */
    private static final int MUCH_WAL_BYTES = 20 << 20;

    /** Longer than a removal waits for an unreachable host. */
    private static final Duration WITHOUT_ONE = Duration.ofSeconds(30);

    /** A clone, and catching up with the timeline. */
    private static final Duration COPY = Duration.ofSeconds(60);

    private final SimulatedOperator operator;
    private final World world;
    private final boolean withData;
    private long acknowledged;
    private @Nullable StandbyRecord counted;

    /** @param withData whether removals delete the data */
    TeardownScenario(AkkaRuntime runtime, World world, boolean withData) {
        this.operator = new SimulatedOperator(runtime, world);
        this.world = world;
        this.withData = withData;
        world.history.listen((_, traceEvent) -> hear(traceEvent));
    }

    private void hear(TraceEvent traceEvent) {
        if (traceEvent instanceof WriteAcknowledged write && !write.local()) {
            acknowledged++;
        } else if (traceEvent instanceof StandbysRecorded(var record, var _)) {
            counted = record;
        }
    }

    /** Runs the scenario, and returns its first failure. */
    Optional<String> complaint() {
        return leaderIsKept(leader())
                .or(() -> new InvalidCommands(operator, world).complaint())
                .or(() -> operator.declared().rpoBytes() > 0 ? nothingIsLostUnlessForced() : forceFailover())
                .or(this::switchOver)
                .or(() -> removeAll(standbys().getLast()));
    }

    private Optional<String> removeAll(Node standby) {
        return redeclareDuringRestart(standby)
                .or(() -> removeStandby(standby))
                .or(() -> addStandbyAgain(standby))
                .or(() -> withData ? removeClusterWithData() : removeClusterWithDeadHost(standby));
    }

    private Node leader() {
        return world.all().stream()
                .filter(node -> node.postgres().isWritable())
                .findFirst()
                .orElseThrow();
    }

    private List<Node> standbys() {
        return world.all().stream()
                .filter(node -> !node.postgres().isWritable())
                .toList();
    }

    private Optional<String> leaderIsKept(Node leader) {
        return operator.refused(new ClusterCommand.RemoveInstance(leader.instance(), withData))
                .or(() -> operator.refused(new ClusterCommand.Reinit(leader.instance())))
                .or(() -> operator.refused(new ClusterCommand.AddInstance(specOf(leader))))
                .or(() -> operator.refused(new ClusterCommand.AddInstance(besides(leader))));
    }

    /** Another instance on the same node. */
    private InstanceSpec besides(Node node) {
        var id = new InstanceId(world.spec.name(), world.spec.instances().size() + 1);
        return new InstanceSpec(id, specOf(node).address(), DeclaredRole.REPLICA);
    }

    /** Makes the standbys lag by more than {@code pg_rpo}. */
    private Optional<String> nothingIsLostUnlessForced() {
        var settings = operator.declared();
        var strict = settings.withRtoAndRpo(settings.rto(), 1);
        var behind = standbys();
        behind.forEach(standby -> standby.postgres().breakReplication(true));
        return operator.accepted(apply(strict))
                .or(() -> {
                    operator.runUntil(BEHIND, () -> false);
                    return operator.refused(new ClusterCommand.Failover(Optional.empty(), false));
                })
                .or(() -> checkListedLag(behind.getFirst()))
                .or(this::refuseSwitchoverToLaggingStandby)
                .or(() -> {
                    behind.forEach(standby -> standby.postgres().breakReplication(false));
                    // A switchover is refused until the reports show that the lag is gone.
                    operator.runUntil(BEHIND, () -> false);
                    return operator.settles();
                });
    }

    private Optional<String> checkListedLag(Node standby) {
        var least = lacks(standby);
        // By then the primary has reported its position again.
        operator.runUntil(BEHIND, () -> false);
        var listed = operator.list();
        return listed == null
                ? Optional.of("the cluster status is unavailable")
                : AnswerChecks.complaint(listed, standby.instance(), least, lacks(standby));
    }

    /** The primary would have to ship all that WAL while it is stopped. */
    private Optional<String> refuseSwitchoverToLaggingStandby() {
        leader().postgres().write(0, MUCH_WAL_BYTES, world.time.nowNanos(), _ -> {});
        operator.runUntil(BEHIND, () -> false);
        return operator.refused(new ClusterCommand.Switchover(Optional.empty()));
    }

    private long lacks(Node standby) {
        return leader().postgres().position().bytesAheadOf(standby.postgres().position());
    }

    /** Names a candidate that may lack commits, which a strict cluster accepts only with force. */
    private Optional<String> forceFailover() {
        var chosen = successor();
        var unforced = new ClusterCommand.Failover(Optional.of(chosen.instance()), false);
        if (!SyncPolicy.of(operator.declared()).strict()) {
            return operator.accepted(unforced).or(() -> leads(COPY, chosen));
        }
        return operator.refused(unforced)
                .or(() -> operator.accepted(new ClusterCommand.Failover(Optional.of(chosen.instance()), true)))
                .or(() -> leads(COPY, chosen));
    }

    /** A running restart has to finish despite the new declaration. */
    private Optional<String> redeclareDuringRestart(Node standby) {
        var restart = operator.give(new ClusterCommand.Restart(standby.instance()));
        var declaration = operator.give(new ClusterCommand.Apply(new ClusterSpec(
                world.spec.name(),
                operator.declared(),
                world.spec.instances().stream()
                        .map(spec ->
                                spec.id().equals(standby.instance()) ? SpecVariants.preferredByReaders(spec) : spec)
                        .toList())));
        return operator.accepted(restart)
                .or(() -> operator.accepted(declaration))
                .or(() -> operator.within(
                        STOP,
                        "%s was restarted".formatted(standby.instance()),
                        () -> operator.journalSince(restart).stream()
                                        .anyMatch(persisted -> persisted.event() instanceof InstanceTaskCompleted)
                                && world.isHealthy()));
    }

    /** The first promotable standby. */
    private Node successor() {
        return standbys().stream()
                .filter(node -> specOf(node).mayBePromoted())
                .findFirst()
                .orElseThrow();
    }

    private Optional<String> leads(Duration timeout, Node next) {
        return operator.within(
                timeout,
                "%s is primary".formatted(next.instance()),
                () -> next.postgres().isWritable() && world.isHealthy() && operator.isAtRest());
    }

    private Optional<String> switchOver() {
        var successor = successor();
        var handover = operator.give(new ClusterCommand.Switchover(Optional.of(successor.instance())));
        return operator.refused(new ClusterCommand.Restart(successor.instance()))
                .or(() -> operator.accepted(handover))
                .or(() -> leads(HANDOVER, successor))
                .or(this::writesGetThrough);
    }

    private Optional<String> removeStandby(Node standby) {
        var id = standby.instance();
        var superseded = operator.give(new ClusterCommand.Restart(id));
        var removal = operator.give(new ClusterCommand.RemoveInstance(id, withData));
        return operator.refused(new ClusterCommand.Restart(id))
                .or(() -> operator.accepted(superseded))
                .or(() -> operator.accepted(removal))
                .or(() -> operator.within(
                        STOP,
                        "%s was removed".formatted(id),
                        () -> operator.journal().anyMatch(event -> event instanceof InstanceRemoved)))
                .or(() -> isLeft(standby)
                        ? Optional.of("%s was removed, but its host is not in the expected state".formatted(id))
                        : Optional.empty())
                .or(() -> agentsHaveEnded(List.of(standby)))
                .or(() -> awaitSlotsDropped(standby))
                .or(() -> world.nodes.size() > 2 ? isDoneWithout(standby) : Optional.empty());
    }

    /** Whether it still runs, or its data was not kept or deleted as requested. */
    private boolean isLeft(Node node) {
        return node.postgres().isRunning() || node.postgres().hasData() == withData;
    }

    /** A removed member's agent would run unsupervised. */
    private Optional<String> agentsHaveEnded(Collection<Node> nodes) {
        return operator.within(
                ANSWER,
                "the agents of the removed instances have exited",
                () -> nodes.stream().allMatch(node -> node.agent().isEmpty()));
    }

    /** An unused slot would fill the disk. */
    private Optional<String> awaitSlotsDropped(Node gone) {
        return operator.within(
                ANSWER,
                "no instance has a replication slot for %s".formatted(gone.instance()),
                () -> world.all().stream()
                        .noneMatch(node -> node != gone
                                && node.postgres()
                                        .slots()
                                        .contains(gone.instance().slotName())));
    }

    private Optional<String> writesGetThrough() {
        var before = acknowledged;
        return operator.within(ANSWER, "a write succeeded", () -> acknowledged > before);
    }

    /** In quorum mode a failover would wait for a removed standby that stays in the synchronous set. */
    private Optional<String> isDoneWithout(Node standby) {
        return operator.within(
                        ANSWER,
                        "no write waits for %s".formatted(standby.instance()),
                        () -> counted == null
                                || counted.inForce().stream()
                                        .noneMatch(set -> set.standbys().contains(standby.instance())))
                .or(this::writesGetThrough);
    }

    private Optional<String> addStandbyAgain(Node standby) {
        var id = standby.instance();
        var next = withData ? SpecVariants.onlyReading(specOf(standby)) : SpecVariants.delayed(specOf(standby));
        return operator.accepted(new ClusterCommand.AddInstance(next))
                .or(() -> operator.within(COPY, "%s streams again".formatted(id), world::isHealthy))
                .or(() -> operator.within(
                        ANSWER,
                        "all agents know %s".formatted(next),
                        () -> world.all().stream()
                                .allMatch(node -> knows(
                                        node,
                                        Member.of(next)
                                                .withIncarnation(world.state().incarnation(id))))))
                .or(() -> operator.refused(new ClusterCommand.Switchover(Optional.of(id))))
                .or(() -> world.nodes.size() > 2 ? isDoneWithout(standby) : Optional.empty());
    }

    private static boolean knows(Node node, Member member) {
        return node.agent()
                .flatMap(agent -> Member.of(member.instance(), agent.config().members()))
                .filter(member::equals)
                .isPresent();
    }

    private InstanceSpec specOf(Node node) {
        return world.spec.instances().stream()
                .filter(instance -> instance.id().equals(node.instance()))
                .findFirst()
                .orElseThrow();
    }

    private Optional<String> removeClusterWithData() {
        return operator.accepted(guarded(true))
                .or(() -> operator.refused(new ClusterCommand.RemoveCluster(true)))
                .or(() -> operator.accepted(guarded(false)))
                .or(() -> operator.accepted(new ClusterCommand.RemoveCluster(true)))
                .or(() -> isGone(STOP, world.all()))
                .or(() -> operator.accepted(apply(world.inherited())))
                .or(() -> operator.within(COPY, "a new cluster with the same name was created", world::isHealthy));
    }

    private ClusterCommand guarded(boolean on) {
        return apply(operator.declared().withSafeguard(Optional.of(on)));
    }

    private ClusterCommand apply(ClusterSettings settings) {
        return new ClusterCommand.Apply(new ClusterSpec(world.spec.name(), settings, world.spec.instances()));
    }

    /** A dead host does not block a removal that keeps the data. */
    private Optional<String> removeClusterWithDeadHost(Node dead) {
        dead.crash(false);
        // By then the orchestrator knows that the host cannot delete anything.
        operator.runUntil(SILENCE, () -> false);
        return operator.refused(new ClusterCommand.RemoveInstance(dead.instance(), true))
                .or(() -> operator.accepted(new ClusterCommand.RemoveCluster(false)))
                .or(() -> isGone(WITHOUT_ONE, world.all()));
    }

    private Optional<String> isGone(Duration timeout, Collection<Node> nodes) {
        return operator.within(
                        timeout,
                        "the cluster was removed",
                        () -> operator.journal().anyMatch(event -> event instanceof ClusterRemoved))
                .or(() -> nodes.stream()
                        .filter(this::isLeft)
                        .findFirst()
                        .map(node -> "the cluster was removed, but %s is not in the expected state"
                                .formatted(node.instance())))
                .or(() -> agentsHaveEnded(nodes));
    }
}
