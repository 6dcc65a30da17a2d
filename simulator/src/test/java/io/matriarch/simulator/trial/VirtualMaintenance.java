package io.matriarch.simulator.trial;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.host.EtcdHosts;
import io.matriarch.core.host.FleetHost;
import io.matriarch.core.host.MaintenanceWaves;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** {@code HostCoordinator}, whose calls block, and the hosts' {@code maintain.sh}, on virtual time. */
final class VirtualMaintenance {
    private static final Duration COMMAND = Duration.ofSeconds(4);
    private static final Duration BOOT = Duration.ofSeconds(12);

    /** When each host began its reboot. */
    final Map<InstanceId, Instant> reboots = new TreeMap<>();

    private final Map<InstanceId, Instant> commands = new TreeMap<>();
    private final SharedHosts fleet;

    VirtualMaintenance(SharedHosts fleet) {
        this.fleet = fleet;
    }

    /** Returns false if hosts are still busy after {@code limit}. */
    boolean run(Duration limit) {
        var end = fleet.time.instant().plus(limit);
        while (advance()) {
            fleet.pass(Duration.ofSeconds(1));
            if (fleet.time.instant().isAfter(end)) {
                return false;
            }
        }
        return true;
    }

    private boolean advance() {
        var states = new ArrayList<ClusterState>();
        for (var world : fleet.clusters) {
            var view = fleet.operator(world).list();
            if (view == null) {
                return true;
            }
            states.add(view.state());
        }
        var hosts = FleetHost.of(states);
        var etcd = fleet.etcd();
        var waves = new MaintenanceWaves(hosts, List.of(etcd));
        for (var step : waves.next(fleet.time.instant())) {
            var due = switch (step) {
                case MaintenanceWaves.Step.Ask(var _, var request) -> Optional.of(request);
                case MaintenanceWaves.Step.Run(var host) ->
                    Optional.of(host.advance()).filter(_ -> hasRun(host));
                case MaintenanceWaves.Step.Proceed(var host) -> proceed(host, etcd, waves.away());
            };
            due.ifPresent(request -> ask(step.host().id(), request, false));
        }
        return hosts.stream().anyMatch(FleetHost::isBusy);
    }

    private Optional<HostRequest> proceed(FleetHost host, EtcdHosts etcd, List<String> away) {
        return switch (ask(host.id(), host.advance(), true)) {
            case null -> Optional.empty();
            case CommandAnswer.Refused(var refusal) -> MaintenanceWaves.heldUp(host, refusal.sentence());
            case CommandAnswer.Accepted _ -> {
                etcd.successorOf(host.address(), away).ifPresent(fleet::moveLeadership);
                yield Optional.of(host.advance());
            }
        };
    }

    private boolean hasRun(FleetHost host) {
        var node = fleet.host(host.id());
        var now = fleet.time.instant();
        if (!node.isUp()) {
            return false;
        }
        if (host.phase() == HostWork.Phase.PATCHING) {
            return now.isAfter(commands.computeIfAbsent(host.id(), _ -> now).plus(COMMAND));
        }
        if (reboots.putIfAbsent(host.id(), now) == null) {
            fleet.time.after(BOOT, fleet.takeDown(node));
        }
        return node.isUp();
    }

    @Nullable
    CommandAnswer ask(InstanceId id, HostRequest request, boolean dryRun) {
        return fleet.operator(fleet.clusterOf(id)).answerTo(new ClusterCommand.Host(id, request, dryRun));
    }
}
