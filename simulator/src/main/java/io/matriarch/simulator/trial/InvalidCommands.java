package io.matriarch.simulator.trial;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Mistaken commands to a healthy cluster, each of which has to be refused with the right code. */
final class InvalidCommands {

    private static final NodeAddress ELSEWHERE = new NodeAddress("10.99.99.99");

    private final SimulatedOperator operator;
    private final World world;

    /** @param why the expected refusal code */
    private record InvalidCommand(ClusterCommand command, String why) {}

    InvalidCommands(SimulatedOperator operator, World world) {
        this.operator = operator;
        this.world = world;
    }

    Optional<String> complaint() {
        return operator.settles()
                .or(() ->
                        all().stream().flatMap(slip -> complaint(slip).stream()).findFirst())
                .or(this::guardedDataGoes);
    }

    private List<InvalidCommand> all() {
        var leader = one(true);
        var standby = one(false);
        var nobody = new InstanceId(world.spec.name(), 99);
        return List.of(
                new InvalidCommand(new ClusterCommand.Restart(nobody), "no-such-instance"),
                new InvalidCommand(new ClusterCommand.RemoveInstance(nobody, true), "no-such-instance"),
                new InvalidCommand(new ClusterCommand.Switchover(Optional.of(nobody)), "no-such-instance"),
                new InvalidCommand(new ClusterCommand.Failover(Optional.of(nobody), true), "no-such-instance"),
                new InvalidCommand(new ClusterCommand.Switchover(Optional.of(leader)), "already-leader"),
                new InvalidCommand(new ClusterCommand.Resume(), "nothing-to-do"),
                new InvalidCommand(new ClusterCommand.Backup(BackupType.FULL), "not-ready"),
                new InvalidCommand(declaring(elsewhere(specOf(standby))), "contradicts-cluster"),
                new InvalidCommand(
                        declaring(as(DeclaredRole.OFFLINE, leader), as(DeclaredRole.PRIMARY, standby)),
                        "contradicts-cluster"),
                new InvalidCommand(
                        apply(asStandby(operator.declared()), world.spec.instances()), "contradicts-cluster"));
    }

    /** Any declaration can roll out pending parameters, which may change the primary. */
    private Optional<String> guardedDataGoes() {
        var before = operator.declared();
        return operator.accepted(apply(before.withSafeguard(Optional.of(true)), world.spec.instances()))
                .or(operator::settles)
                .or(() -> complaint(
                        new InvalidCommand(new ClusterCommand.RemoveInstance(one(false), true), "data-guarded")))
                .or(() -> operator.accepted(apply(before, world.spec.instances())))
                .or(operator::settles);
    }

    /** @param writable true for the primary, false for a standby */
    private InstanceId one(boolean writable) {
        return world.all().stream()
                .filter(node -> node.postgres().isWritable() == writable)
                .findFirst()
                .orElseThrow()
                .instance();
    }

    private Optional<String> complaint(InvalidCommand slip) {
        var answer = operator.answerTo(slip.command());
        return answer instanceof CommandAnswer.Refused(var refusal)
                        && refusal.code().equals(slip.why())
                ? Optional.empty()
                : Optional.of("%s should be refused (%s), but the response is %s"
                        .formatted(slip.command(), slip.why(), answer));
    }

    /**
     * Applies the inventory with these instances replaced. If one of them is the primary, the original one becomes a
     * replica.
     */
    private ClusterCommand declaring(InstanceSpec... otherwise) {
        var instances = new TreeMap<InstanceId, InstanceSpec>();
        var isAnother = Stream.of(otherwise).anyMatch(instance -> instance.role() == DeclaredRole.PRIMARY);
        for (var instance : world.spec.instances()) {
            var yields = isAnother && instance.role() == DeclaredRole.PRIMARY;
            instances.put(instance.id(), yields ? as(DeclaredRole.REPLICA, instance.id()) : instance);
        }
        Stream.of(otherwise).forEach(instance -> instances.put(instance.id(), instance));
        return apply(operator.declared(), List.copyOf(instances.values()));
    }

    private ClusterCommand apply(ClusterSettings settings, List<InstanceSpec> instances) {
        return new ClusterCommand.Apply(new ClusterSpec(world.spec.name(), settings, instances));
    }

    private static ClusterSettings asStandby(ClusterSettings settings) {
        return settings.withInterior(settings.databaseSettings().from(new UpstreamSpec(ELSEWHERE, 5432)));
    }

    private static InstanceSpec elsewhere(InstanceSpec instance) {
        return new InstanceSpec(instance.id(), ELSEWHERE, instance.role());
    }

    private InstanceSpec as(DeclaredRole role, InstanceId id) {
        return new InstanceSpec(id, specOf(id).address(), role);
    }

    private InstanceSpec specOf(InstanceId id) {
        return world.spec.instances().stream()
                .filter(instance -> instance.id().equals(id))
                .findFirst()
                .orElseThrow();
    }
}
