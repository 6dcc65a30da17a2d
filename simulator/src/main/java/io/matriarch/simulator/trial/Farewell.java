package io.matriarch.simulator.trial;

import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.cluster.StandbyRecord;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterRemoved;
import io.matriarch.protocol.event.InstanceRemoved;
import io.matriarch.protocol.event.InstanceTaskCompleted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.sync.SyncPolicy;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.StandbysRecorded;
import io.matriarch.simulator.history.Happening.WriteAcknowledged;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.world.node.Node;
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
final class Farewell {

    private static final Duration ANSWER = Person.ANSWER;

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

    private final Person person;
    private final World world;
    private final boolean withData;
    private long acknowledged;
    private @Nullable StandbyRecord counted;

    /** @param withData whether removals delete the data */
    Farewell(AkkaRuntime runtime, World world, boolean withData) {
        this.person = new Person(runtime, world);
        this.world = world;
        this.withData = withData;
        world.history.listen((_, happening) -> hear(happening));
    }

    private void hear(Happening happening) {
        if (happening instanceof WriteAcknowledged write && !write.local()) {
            acknowledged++;
        } else if (happening instanceof StandbysRecorded(var record, var _)) {
            counted = record;
        }
    }

    /** Runs the scenario, and returns its first failure. */
    Optional<String> complaint() {
        return leaderIsKept(leader())
                .or(() -> new Slips(person, world).complaint())
                .or(() -> person.declared().rpoBytes() > 0 ? nothingIsLostUnlessForced() : whoIsForcedLeads())
                .or(this::leaderHandsOver)
                .or(() -> allGo(standbys().getLast()));
    }

    private Optional<String> allGo(Node standby) {
        return standbyIsDeclaredAnewAtWork(standby)
                .or(() -> standbyGoes(standby))
                .or(() -> standbyComesAgain(standby))
                .or(() -> withData ? clusterGoesWithItsData() : clusterGoesWithout(standby));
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
        return person.refused(new ClusterCommand.RemoveInstance(leader.instance(), withData))
                .or(() -> person.refused(new ClusterCommand.Reinit(leader.instance())))
                .or(() -> person.refused(new ClusterCommand.AddInstance(specOf(leader))))
                .or(() -> person.refused(new ClusterCommand.AddInstance(besides(leader))));
    }

    /** Another instance on the same node. */
    private InstanceSpec besides(Node node) {
        var id = new InstanceId(world.spec.name(), world.spec.instances().size() + 1);
        return new InstanceSpec(id, specOf(node).address(), DeclaredRole.REPLICA);
    }

    /** Makes the standbys lag by more than {@code pg_rpo}. */
    private Optional<String> nothingIsLostUnlessForced() {
        var settings = person.declared();
        var strict = settings.withBounds(settings.rto(), 1);
        var behind = standbys();
        behind.forEach(standby -> standby.postgres().breakReplication(true));
        return person.accepted(apply(strict))
                .or(() -> {
                    person.runUntil(BEHIND, () -> false);
                    return person.refused(new ClusterCommand.Failover(Optional.empty(), false));
                })
                .or(() -> whoIsBehindIsListedSo(behind.getFirst()))
                .or(this::nobodyWaitsForLaggards)
                .or(() -> {
                    behind.forEach(standby -> standby.postgres().breakReplication(false));
                    // A switchover is refused until the reports show that the lag is gone.
                    person.runUntil(BEHIND, () -> false);
                    return person.settles();
                });
    }

    private Optional<String> whoIsBehindIsListedSo(Node standby) {
        var least = lacks(standby);
        // By then the primary has reported its position again.
        person.runUntil(BEHIND, () -> false);
        var listed = person.looks();
        return listed == null
                ? Optional.of("the cluster status is unavailable")
                : Answers.complaint(listed, standby.instance(), least, lacks(standby));
    }

    /** The primary would have to ship all that WAL while it is stopped. */
    private Optional<String> nobodyWaitsForLaggards() {
        leader().postgres().write(0, MUCH_WAL_BYTES, world.time.nowNanos(), _ -> {});
        person.runUntil(BEHIND, () -> false);
        return person.refused(new ClusterCommand.Switchover(Optional.empty()));
    }

    private long lacks(Node standby) {
        return leader().postgres().position().bytesAheadOf(standby.postgres().position());
    }

    /** Names a candidate that may lack commits, which a strict cluster accepts only with force. */
    private Optional<String> whoIsForcedLeads() {
        var chosen = heir();
        var unforced = new ClusterCommand.Failover(Optional.of(chosen.instance()), false);
        if (!SyncPolicy.of(person.declared()).strict()) {
            return person.accepted(unforced).or(() -> leads(COPY, chosen));
        }
        return person.refused(unforced)
                .or(() -> person.accepted(new ClusterCommand.Failover(Optional.of(chosen.instance()), true)))
                .or(() -> leads(COPY, chosen));
    }

    /** A running restart has to finish despite the new declaration. */
    private Optional<String> standbyIsDeclaredAnewAtWork(Node standby) {
        var restart = person.give(new ClusterCommand.Restart(standby.instance()));
        var declaration = person.give(new ClusterCommand.Apply(new ClusterSpec(
                world.spec.name(),
                person.declared(),
                world.spec.instances().stream()
                        .map(spec -> spec.id().equals(standby.instance())
                                ? DeclaredOtherwise.preferredByReaders(spec)
                                : spec)
                        .toList())));
        return person.accepted(restart)
                .or(() -> person.accepted(declaration))
                .or(() -> person.within(
                        STOP,
                        "%s was restarted".formatted(standby.instance()),
                        () -> person.journalSince(restart).stream()
                                        .anyMatch(persisted -> persisted.event() instanceof InstanceTaskCompleted)
                                && world.isWhole()));
    }

    /** The first promotable standby. */
    private Node heir() {
        return standbys().stream()
                .filter(node -> specOf(node).mayLead())
                .findFirst()
                .orElseThrow();
    }

    private Optional<String> leads(Duration patience, Node next) {
        return person.within(
                patience,
                "%s is primary".formatted(next.instance()),
                () -> next.postgres().isWritable() && world.isWhole() && person.isAtRest());
    }

    private Optional<String> leaderHandsOver() {
        var heir = heir();
        var handover = person.give(new ClusterCommand.Switchover(Optional.of(heir.instance())));
        return person.refused(new ClusterCommand.Restart(heir.instance()))
                .or(() -> person.accepted(handover))
                .or(() -> leads(HANDOVER, heir))
                .or(this::writesGetThrough);
    }

    private Optional<String> standbyGoes(Node standby) {
        var id = standby.instance();
        var superseded = person.give(new ClusterCommand.Restart(id));
        var removal = person.give(new ClusterCommand.RemoveInstance(id, withData));
        return person.refused(new ClusterCommand.Restart(id))
                .or(() -> person.accepted(superseded))
                .or(() -> person.accepted(removal))
                .or(() -> person.within(
                        STOP,
                        "%s was removed".formatted(id),
                        () -> person.journal().anyMatch(event -> event instanceof InstanceRemoved)))
                .or(() -> isLeft(standby)
                        ? Optional.of("%s was removed, but its host is not in the expected state".formatted(id))
                        : Optional.empty())
                .or(() -> agentsHaveEnded(List.of(standby)))
                .or(() -> nobodyKeepsWalFor(standby))
                .or(() -> world.nodes.size() > 2 ? isDoneWithout(standby) : Optional.empty());
    }

    /** Whether it still runs, or its data was not kept or deleted as requested. */
    private boolean isLeft(Node node) {
        return node.postgres().isRunning() || node.postgres().hasData() == withData;
    }

    /** A removed member's agent would run unsupervised. */
    private Optional<String> agentsHaveEnded(Collection<Node> nodes) {
        return person.within(
                ANSWER,
                "the agents of the removed instances have exited",
                () -> nodes.stream().allMatch(node -> node.agent().isEmpty()));
    }

    /** An unused slot would fill the disk. */
    private Optional<String> nobodyKeepsWalFor(Node gone) {
        return person.within(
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
        return person.within(ANSWER, "a write succeeded", () -> acknowledged > before);
    }

    /** In quorum mode a failover would wait for a removed standby that stays in the synchronous set. */
    private Optional<String> isDoneWithout(Node standby) {
        return person.within(
                        ANSWER,
                        "no write waits for %s".formatted(standby.instance()),
                        () -> counted == null
                                || counted.inForce().stream()
                                        .noneMatch(set -> set.standbys().contains(standby.instance())))
                .or(this::writesGetThrough);
    }

    private Optional<String> standbyComesAgain(Node standby) {
        var id = standby.instance();
        var next =
                withData ? DeclaredOtherwise.onlyReading(specOf(standby)) : DeclaredOtherwise.delayed(specOf(standby));
        return person.accepted(new ClusterCommand.AddInstance(next))
                .or(() -> person.within(COPY, "%s streams again".formatted(id), world::isWhole))
                .or(() -> person.within(
                        ANSWER,
                        "all agents know %s".formatted(next),
                        () -> world.all().stream()
                                .allMatch(node -> knows(
                                        node, Member.of(next).in(world.state().incarnation(id))))))
                .or(() -> person.refused(new ClusterCommand.Switchover(Optional.of(id))))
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

    private Optional<String> clusterGoesWithItsData() {
        return person.accepted(guarded(true))
                .or(() -> person.refused(new ClusterCommand.RemoveCluster(true)))
                .or(() -> person.accepted(guarded(false)))
                .or(() -> person.accepted(new ClusterCommand.RemoveCluster(true)))
                .or(() -> isGone(STOP, world.all()))
                .or(() -> person.accepted(apply(world.inherited())))
                .or(() -> person.within(COPY, "a new cluster with the same name was created", world::isWhole));
    }

    private ClusterCommand guarded(boolean on) {
        return apply(person.declared().withSafeguard(Optional.of(on)));
    }

    private ClusterCommand apply(ClusterSettings settings) {
        return new ClusterCommand.Apply(new ClusterSpec(world.spec.name(), settings, world.spec.instances()));
    }

    /** A dead host does not block a removal that keeps the data. */
    private Optional<String> clusterGoesWithout(Node dead) {
        dead.crash(false);
        // By then the orchestrator knows that the host cannot delete anything.
        person.runUntil(SILENCE, () -> false);
        return person.refused(new ClusterCommand.RemoveInstance(dead.instance(), true))
                .or(() -> person.accepted(new ClusterCommand.RemoveCluster(false)))
                .or(() -> isGone(WITHOUT_ONE, world.all()));
    }

    private Optional<String> isGone(Duration patience, Collection<Node> nodes) {
        return person.within(
                        patience,
                        "the cluster was removed",
                        () -> person.journal().anyMatch(event -> event instanceof ClusterRemoved))
                .or(() -> nodes.stream()
                        .filter(this::isLeft)
                        .findFirst()
                        .map(node -> "the cluster was removed, but %s is not in the expected state"
                                .formatted(node.instance())))
                .or(() -> agentsHaveEnded(nodes));
    }
}
